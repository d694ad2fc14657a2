"""Commands, files and the clock of this machine."""

import subprocess
from datetime import datetime, timezone
from pathlib import Path


def run(*command: str, stdin: str = "") -> None:
    subprocess.run(command, input=stdin.encode(), check=True)


def write_if_changed(file: Path, data: bytes) -> None:
    """Writes in place, because a pod's bind mount would not follow a rename."""
    file.parent.mkdir(parents=True, exist_ok=True)
    if not file.exists() or file.read_bytes() != data:
        file.write_bytes(data)


def timestamp() -> str:
    return datetime.now(timezone.utc).strftime("%Y-%m-%dT%H:%M:%S.%fZ")
