"""A cluster's addresses and files, and the connection to its API server."""

import http.client
import json
import ssl
from pathlib import Path
from typing import Any

Json = dict[str, Any]

REQUEST_TIMEOUT_SECONDS = 30


class Cluster:
    def __init__(self, number: int, stack: Path) -> None:
        self.number = number
        self.stack = stack
        self.folder = stack / f"cluster{number}"
        self.hosts_file = self.folder / "hosts"
        self.api_address = f"10.8{number}.0.1"
        self.node_name = f"cluster{number}-infra"
        self.node_address = f"10.77.0.{number}0"
        tls = ssl.create_default_context(cafile=self.folder / "ca.crt")
        # The CA lacks extensions that Python demands since 3.13.
        tls.verify_flags &= ~ssl.VERIFY_X509_STRICT
        tls.load_cert_chain(self.folder / "admin.crt", self.folder / "admin.key")
        self._connection = http.client.HTTPSConnection(
            self.api_address, timeout=REQUEST_TIMEOUT_SECONDS, context=tls
        )

    def call(self, method: str, path: str, body: Json | None = None) -> Json | None:
        """Returns None if the object does not exist, or if the one to be created does."""
        media_type = "application/merge-patch+json" if method == "PATCH" else "application/json"
        content = json.dumps(body).encode() if body else None
        try:
            self._connection.request(method, path, content, {"Content-Type": media_type})
            response = self._connection.getresponse()
            data = response.read()
        except Exception:
            # The next request then opens a new connection.
            self._connection.close()
            raise
        if response.status in (404, 409):
            return None
        if response.status >= 300:
            raise RuntimeError(f"{method} {path}: {data[:300]!r}")
        answer: Json = json.loads(data)
        return answer

    def items(self, path: str) -> list[Json]:
        answer = self.call("GET", path)
        if answer is None:
            raise RuntimeError(f"GET {path}: not found")
        return list(answer["items"])
