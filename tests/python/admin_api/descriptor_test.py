"""Every admin call follows the conventions. A new call is checked without being listed here."""

from .client import is_read, methods

UPDATES = ("Update", "Set", "Configure", "Change", "Pin")


def test_reads_are_marked_and_every_other_call_takes_a_request_id() -> None:
    for name, method in methods().items():
        if name.startswith(("Get", "List", "Describe", "Plan")):
            assert is_read(method), f"{name} needs idempotency_level = NO_SIDE_EFFECTS"
        if not is_read(method):
            assert "request_id" in method.input_type.fields_by_name, name


def test_every_update_takes_and_returns_an_etag() -> None:
    for name, method in methods().items():
        if name.startswith(UPDATES) or "replace" in method.input_type.fields_by_name:
            assert not is_read(method), name
            assert "etag" in method.input_type.fields_by_name, name
            assert "etag" in method.output_type.fields_by_name, name


def test_every_list_has_pages() -> None:
    for name, method in methods().items():
        if name.startswith("List"):
            assert {"page_size", "page_token"} <= set(method.input_type.fields_by_name), name
            assert "next_page_token" in method.output_type.fields_by_name, name
            assert method.output_type.fields_by_number[1].is_repeated, name
