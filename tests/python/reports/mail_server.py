"""An SMTP server on the loopback address, which aiosmtpd implements."""

import asyncio
import email
import email.policy
import io
import ssl
from email.message import EmailMessage
from typing import Self

import openpyxl
from aiosmtpd.controller import Controller
from aiosmtpd.smtp import SMTP, AuthResult, Envelope, LoginPassword, Session
from lake import free_ports, wait_until

USERNAME = "lake"
PASSWORD = "c0rrect horse"
SENDER = "Reports <reports@lake.example>"


class MailServer:
    """With a certificate, it requires encryption and authentication."""

    def __init__(self, security: str = "none", tls: ssl.SSLContext | None = None) -> None:
        self.security = security
        (self.port,) = free_ports(1)
        self.password = PASSWORD
        self.received: list[tuple[str, EmailMessage]] = []
        # The reply to each of these recipients.
        self.refusals: dict[str, str] = {}
        # Whether it keeps a message without confirming it.
        self.is_silent = False
        self.options = {
            "none": {},
            "starttls": {"tls_context": tls, "require_starttls": True, "auth_required": True},
            "tls": {"ssl_context": tls, "auth_require_tls": False},
        }[security]

    def __enter__(self) -> Self:
        self.controller = Controller(
            self, "127.0.0.1", self.port, authenticator=self.authenticate, **self.options
        )
        self.controller.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.controller.stop()

    def authenticate(
        self,
        _smtp: SMTP,
        _session: Session,
        _envelope: Envelope,
        _mechanism: str,
        login: LoginPassword,
    ) -> AuthResult:
        is_valid = login == (USERNAME.encode(), self.password.encode())
        return AuthResult(success=is_valid, handled=False)

    async def handle_RCPT(
        self, _smtp: SMTP, _session: Session, envelope: Envelope, address: str, _options: list[str]
    ) -> str:
        envelope.rcpt_tos.append(address)
        return self.refusals.get(address, "250 OK")

    async def handle_DATA(self, _smtp: SMTP, _session: Session, envelope: Envelope) -> str:
        (recipient,) = envelope.rcpt_tos
        message = email.message_from_bytes(envelope.content, policy=email.policy.strict)
        self.received.append((recipient, message))
        while self.is_silent:
            await asyncio.sleep(0.1)
        return "250 OK"

    def flags(self) -> list[str]:
        """Returns the options of `mail set`, without the credentials."""
        address = ["--host=127.0.0.1", f"--port={self.port}"]
        return [*address, f"--security={self.security}", f"--sender={SENDER}"]

    def take(self, count: int) -> dict[str, EmailMessage]:
        """Waits for one message to each of so many recipients, and forgets them."""
        wait_until(f"{count} messages arrive", lambda: len(self.received) >= count, 90)
        messages = dict(self.received)
        assert len(messages) == len(self.received) == count, self.received
        self.received.clear()
        return messages


def text_of(message: EmailMessage, kind: str = "plain") -> str:
    return str(message.get_body([kind]).get_content())


def sheets_of(message: EmailMessage) -> dict[str, list[tuple[object, ...]]]:
    (attachment,) = message.iter_attachments()
    assert attachment.get_filename().endswith(".xlsx")
    workbook = openpyxl.load_workbook(io.BytesIO(attachment.get_content()))
    return {sheet.title: list(sheet.values) for sheet in workbook}
