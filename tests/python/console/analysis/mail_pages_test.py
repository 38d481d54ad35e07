"""An administrator sets up e-mail, and a viewer schedules a report, in a browser."""

import json
from pathlib import Path

from console_review import review
from console_setup import press
from console_site import Site, Visit
from playwright.sync_api import expect
from reports.mail_server import SENDER, MailServer, sheets_of, text_of

GOALS = {"title": "Goals", "blocks": [{"title": "Goal", "show": "figure", "sql": "SELECT 42 AS n"}]}


def test_a_viewer_schedules_a_report(site: Site, visit: Visit, tmp_path: Path) -> None:
    site.tenant("post")
    token = site.user("post", "viewer")
    (tmp_path / "goals.yaml").write_text(json.dumps(GOALS))
    report = json.loads(site.cli(token, "report", "save", tmp_path / "goals.yaml"))["id"]
    viewer = visit(token)
    viewer.goto(f"/reports/{report}")
    viewer.get_by_role("link", name="E-mail").click()
    expect(viewer.locator("main")).to_contain_text("A user with the role admin can do this")

    admin = visit(site.user("post", "admin"))
    admin.goto("/")
    admin.get_by_role("link", name="E-mail").click()
    with MailServer() as server:
        admin.get_by_label("SMTP host").fill("127.0.0.1")
        admin.get_by_label("Port", exact=True).fill(str(server.port))
        admin.get_by_label("Sender").fill(SENDER)
        press(admin, "Connect and save")
        expect(admin.get_by_role("alert")).to_contain_text("encryption")
        admin.get_by_label("Encryption").select_option("none")
        press(admin, "Connect and save")
        press(admin, "Send a test")
        admin.reload()
        assert list(server.take(1)) == ["admin@post.example"]

        viewer.reload()
        viewer.get_by_label("Day").select_option(label="Last day of every month")
        viewer.get_by_label("Time").fill("17:30")
        viewer.get_by_label("Recipients").fill("viewer@post.example, board@outside.example")
        press(viewer, "Save schedule")
        expect(viewer.get_by_role("alert")).to_contain_text("board@outside.example cannot receive")
        admin.get_by_label("Outside recipients").fill("@outside.example")
        press(admin, "Connect and save")
        press(viewer, "Save schedule")
        expect(viewer.locator("#results")).to_contain_text("last day of every month at 17:30 (UTC)")
        server.refusals["board@outside.example"] = "550 No such user"
        press(viewer, "Send now")
        viewer.reload()
        expect(viewer.locator("#results")).to_contain_text("reply 550")
        message = server.take(1)["viewer@post.example"]
        assert (
            f"{site.url}/reports/{report}" in text_of(message)
            and 42 in sheets_of(message)["Goal"][-1]
        )
        review(viewer, "report by e-mail")
        viewer.get_by_role("link", name="Back to the report").click()
        expect(viewer.get_by_role("link", name="E-mail failing")).to_be_visible()
        viewer.go_back()
        viewer.get_by_role("link", name="All your reports by e-mail").click()
        review(viewer, "own reports by e-mail")

        admin.goto("/")
        admin.get_by_role("link", name="See the reports by e-mail").click()
        expect(admin.locator("#mailings")).to_contain_text("board@outside.example: the mail server")
        review(admin, "mail server")
        expect(admin.get_by_role("button", name="Stop")).to_be_in_viewport(ratio=1)
        press(admin, "Stop")
        admin.goto("/")
        expect(admin.locator("main")).not_to_contain_text("e-mail was not sent")
        viewer.reload()
        expect(viewer.locator("main")).to_contain_text("No report is scheduled")
        assert server.received == []
