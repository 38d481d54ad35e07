"""The connector partner_central beside its runs: what AWS changes without a word, what is gone, and the commands of an operator."""

import json

from lake import wait_until
from partner import FIXTURES
from partner_central_test import connect, differs, run, silver, standin

ALWAYS = 0.0001  # hours: each run compares the whole list with what is known


def stages(source):
    """AWS's stage of each opportunity that the partner has not closed."""
    closed = {key for key, row in source.truth("opportunity").items() if str(row["Stage"]).startswith(("Launched", "Closed"))}
    sides = source.truth("aws_opportunity_summary")
    return {key: (row["Body"].get("LifeCycle") or {}).get("Stage") for key, row in sides.items() if key not in closed}


def test_changes_on_the_side_of_aws_are_followed_without_a_full_run(acme):
    def known(table="partner_central_opportunity"):
        return dict(acme.sql(f"SELECT pc_opportunity_id, aws_stage FROM silver.{table}"))

    def has_all():
        have = known()
        return all(have[key] == stage for key, stage in stages(source).items())

    with standin(generate=60) as source:
        # Each comparison may read a tenth of its part of the day anew: all of them here.
        connect(acme, source, streams=["opportunity", "aws_opportunity_summary"], reconcile_hours=ALWAYS, reads_per_day=1_000_000_000)
        run(acme)
        wait_until("the opportunities have AWS's stage", has_all)
        before = stages(source)
        source.advance(3600, 30, kinds={"aws-side": 1})
        changed = {key for key, stage in stages(source).items() if stage != before[key]}
        assert len(changed) >= 5
        ended = {r["entity"]: r for r in run(acme)}
        assert ended["opportunity"]["read"] == 0, "their LastModifiedDate has not moved"
        told = ended["aws_opportunity_summary"]["ledger"][0]
        assert told["updated"] >= len(changed) and told["unchanged"] > 0 and told["inserted"] == 0, told
        assert told["updated"] + told["unchanged"] == ended["aws_opportunity_summary"]["read"]
        wait_until("the opportunities have AWS's new stage", has_all)

        # With a smaller day each comparison reads ten anew, and all have their turn.
        shown = acme.json("connector", "show", "--tenant", "acme", "pc")
        config = {**shown["config_json"], "reads_per_day": 25_000_000}
        acme.cli("connector", "update", "--tenant", "acme", "pc", "--config", json.dumps(config))
        source.advance(3600, 60, kinds={"aws-side": 1})
        read = [r["read"] for r in run(acme) if r["entity"] == "aws_opportunity_summary"]
        assert read == [10] and not has_all()
        acme.cli("run", "start", "--tenant", "acme", "pc", "--mode", "streaming")
        wait_until("all have had their turn", has_all, 180)


def test_what_is_gone_is_found_by_an_incremental_run_but_never_too_much_of_it(acme):
    with standin(generate=100) as source:
        connect(acme, source, streams=["opportunity", "solution"], reconcile_hours=ALWAYS)
        run(acme)
        many = len(source.truth("opportunity"))
        gone = source.advance(3600, 5, kinds={"delete": 1})["changes"]
        ended = {r["entity"]: r for r in run(acme)}
        assert ended["opportunity"]["scope"] == "incremental"
        assert ended["opportunity"]["ledger"][0]["deleted"] == len({i for c in gone for i in c["ids"]}) == many - len(silver(acme))
        assert differs(acme, source) == []

        # A third at once may be the source's mistake: it is told, and nothing is deleted.
        before = set(silver(acme))
        source.advance(3600, 40, kinds={"delete": 1})
        left = set(source.truth("opportunity"))
        assert len(before - left) > 0.2 * len(before)
        assert sum(r["read"] for r in run(acme) if r["entity"] == "opportunity") == 0
        assert set(silver(acme)) == before
        alerts = acme.json("quality", "alerts", "--tenant", "acme")
        refused = [a["message"] for a in alerts if a["kind"] == "absence_refused"]
        assert refused and f"{len(before - left)} of {len(before)} known keys" in refused[0] and "max_delete_percent" in refused[0], alerts

        # Somebody says that they are gone indeed.
        shown = acme.json("connector", "show", "--tenant", "acme", "pc")
        config = {**shown["config_json"], "max_delete_percent": 60}
        acme.cli("connector", "update", "--tenant", "acme", "pc", "--config", json.dumps(config))
        run(acme)
        assert set(silver(acme)) == left and differs(acme, source) == []


def test_discover_pause_resume_and_reset(acme):
    with standin(generate=40) as source:
        connect(acme, source, streams=["opportunity", "solution"])
        found = acme.json("connector", "discover", "--tenant", "acme", "pc")
        assert [s["name"] for s in found] == ["opportunity", "solution"] and all(s["description"] for s in found)

        acme.cli("run", "start", "--tenant", "acme", "pc", "--mode", "streaming")
        wait_until("all is read", lambda: differs(acme, source) == [])
        assert acme.json("connector", "pause", "--tenant", "acme", "pc")["status"] == "paused"
        refused = acme.cli("run", "start", "--tenant", "acme", "pc", check=False)
        assert refused.returncode and "connector resume pc" in refused.stderr, refused.stderr
        source.advance(60, 5, kinds={"stage": 1})
        changed = differs(acme, source)
        assert changed

        assert acme.json("connector", "resume", "--tenant", "acme", "pc")["status"] == "active"
        wait_until("the run that was open goes on", lambda: differs(acme, source) == [])
        for r in acme.json("run", "list", "--tenant", "acme"):
            if r["status"] == "running":
                acme.cli("run", "cancel", "--tenant", "acme", r["id"])

        # One stream begins anew, the other goes on from where it is.
        shown = acme.json("connector", "reset", "--tenant", "acme", "pc", "--stream", "opportunity")
        assert {s["stream"]: s["position"] is None for s in shown["shards"]} == {"opportunity": True, "solution": False}
        many = len(source.truth("opportunity"))
        ended = {r["entity"]: r for r in run(acme)}
        assert ended["opportunity"]["read"] == ended["opportunity"]["ledger"][0]["unchanged"] == many
        assert run(acme)[0]["read"] == 0
        wrong = acme.cli("connector", "reset", "--tenant", "acme", "pc", "--stream", "nothing", check=False)
        assert wrong.returncode and "nothing" in wrong.stderr


def test_two_catalogs_of_an_account_keep_their_engagements(acme):
    with standin(generate=250, recorded=FIXTURES) as source:
        streams = {"streams": ["engagement", "resource_association"], "reconcile_hours": ALWAYS}
        connect(acme, source, "pc", **streams)
        connect(acme, source, "sandbox", catalog="Sandbox", **streams)
        both = [set(source.truth("engagement", catalog)) for catalog in ("AWS", "Sandbox")]
        assert len(both[0]) >= 5 and both[1]
        pairs = {tuple(key.split("/")) for key in source.truth("resource_association")}
        for _ in range(3):
            for name in ("pc", "sandbox"):
                run(acme, name)
            assert {key for (key,) in acme.sql("SELECT engagement_id FROM silver.partner_central_engagement")} == both[0] | both[1]
            assert set(acme.sql("SELECT engagement_id, resource_id FROM silver.partner_central_association")) == pairs
        assert acme.json("quality", "alerts", "--tenant", "acme") == []
