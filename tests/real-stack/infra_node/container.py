"""Runs a container as a process with namespaces and a root of its own, but without cgroups."""

import json
import re
import shlex
import subprocess
from dataclasses import dataclass
from pathlib import Path

from .cluster import Cluster, Json
from .inputs import Inputs, expand

DEFAULT_USER = 65532
MAX_HOSTNAME_LENGTH = 63

Command = list[str | Path]


@dataclass(frozen=True)
class Runtime:
    """Starts the containers of one pod."""

    cluster: Cluster
    pod: Json
    inputs: Inputs
    folder: Path
    network: str

    def start(self, container: Json) -> subprocess.Popen[bytes]:
        image = self._image(container["image"])
        folder = self.folder / container["name"]
        root = folder / "root"
        commands = [
            *mount_image(image, folder, root),
            *self._mount_system_files(root),
            *self._mount_volumes(container, root),
            self._enter(container, image, root),
        ]
        script = "\n".join(shlex.join(map(str, command)) for command in commands)
        enter_network = ["nsenter", f"--net=/run/netns/{self.network}"]
        unshare = ["unshare", "--mount", "--uts", "--pid", "--fork", "--kill-child"]
        log_name = f"c{self.cluster.number}-{self.pod['metadata']['name']}-{container['name']}.log"
        with (self.cluster.stack / "log" / log_name).open("ab") as log:
            return subprocess.Popen(
                [*enter_network, *unshare, "sh", "-ec", script], stdout=log, stderr=log
            )

    def _image(self, reference: str) -> Json:
        """Finds what the script `image` has described, whatever the registry and the tag."""
        name = re.split("[:@]", reference.split("/")[-1])[0]
        image: Json = json.loads((self.cluster.stack / "images" / f"{name}.json").read_text())
        return image

    def _mount_system_files(self, root: Path) -> list[Command]:
        commands: list[Command] = [
            ["hostname", self.pod["metadata"]["name"][:MAX_HOSTNAME_LENGTH]],
            ["mkdir", "-p", root / "proc", root / "etc", root / "tmp"],
            ["chmod", "1777", root / "tmp"],
            ["mount", "-t", "proc", "proc", root / "proc"],
            ["truncate", "-s", "0", root / "etc/resolv.conf"],
            *bind_file(self.cluster.hosts_file, root / "etc/hosts"),
        ]
        for device in ("null", "zero", "random", "urandom"):
            commands += bind_file(Path("/dev", device), root / "dev" / device)
        return commands

    def _mount_volumes(self, container: Json, root: Path) -> list[Command]:
        commands: list[Command] = []
        # A mount must come after the one that contains it.
        for mount in sorted(container.get("volumeMounts", []), key=lambda m: len(m["mountPath"])):
            source = self.folder / "volumes" / mount["name"] / mount.get("subPath", "")
            # In an image, /var/run is an absolute link, which would lead out of the root here.
            target = root / re.sub("^/var/run", "/run", mount["mountPath"]).lstrip("/")
            commands += (bind_file if source.is_file() else bind_folder)(source, target)
        return commands

    def _enter(self, container: Json, image: Json, root: Path) -> Command:
        pod_user = self.pod["spec"].get("securityContext", {}).get("runAsUser", DEFAULT_USER)
        user = container.get("securityContext", {}).get("runAsUser", pod_user)
        variables = self.inputs.environment(container, image)
        words = (container.get("command") or image["Entrypoint"]) + container.get("args", [])
        command: Command = ["exec", "chroot", f"--userspec={user}:{user}", root]
        command += ["/usr/bin/env", "-i", *(f"{name}={value}" for name, value in variables.items())]
        command += [expand(word, variables) for word in words]
        return command


def mount_image(image: Json, folder: Path, root: Path) -> list[Command]:
    layers = ":".join(reversed(image["layers"]))
    options = f"lowerdir={layers},upperdir={folder}/upper,workdir={folder}/work"
    return [
        ["mkdir", "-p", folder / "upper", folder / "work", root],
        ["mount", "-t", "overlay", "overlay", "-o", options, root],
    ]


def bind_file(source: Path, target: Path) -> list[Command]:
    return [["mkdir", "-p", target.parent], ["touch", target], ["mount", "--bind", source, target]]


def bind_folder(source: Path, target: Path) -> list[Command]:
    return [["mkdir", "-p", source, target], ["mount", "--bind", source, target]]
