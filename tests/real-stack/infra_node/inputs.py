"""What a pod receives from Kubernetes: its environment and the files of its volumes."""

import base64
import re
from pathlib import Path

from .cluster import Cluster, Json
from .host import write_if_changed

# Tokens are never renewed.
TOKEN_SECONDS = 10 * 24 * 3600


class Inputs:
    def __init__(self, cluster: Cluster, pod: Json, address: str) -> None:
        self._cluster = cluster
        self._pod = pod
        self._address = address
        self._namespace_path = f"/api/v1/namespaces/{pod['metadata']['namespace']}"
        self._token = ""

    def environment(self, container: Json, image: Json) -> dict[str, str]:
        variables: dict[str, str] = dict(entry.split("=", 1) for entry in image["Env"])
        variables["HOSTNAME"] = self._pod["metadata"]["name"]
        variables["HOME"] = "/tmp"
        variables["KUBERNETES_SERVICE_HOST"] = self._cluster.api_address
        variables["KUBERNETES_SERVICE_PORT"] = "443"
        for variable in container.get("env", []):
            if source := variable.get("valueFrom"):
                value = self._value_from(source)
            else:
                value = expand(variable.get("value", ""), variables)
            if value is not None:
                variables[variable["name"]] = value
        return variables

    def fill_volumes(self, folder: Path) -> None:
        """A volume of any kind that has no files, such as a PVC, becomes an empty folder."""
        for volume in self._pod["spec"].get("volumes", []):
            target = folder / volume["name"]
            target.mkdir(parents=True, exist_ok=True)
            target.chmod(0o777)
            for source in volume.get("projected", {}).get("sources", [volume]):
                for path, data in self._files(source).items():
                    write_if_changed(target / path, data)

    def _value_from(self, source: Json) -> str | None:
        if "fieldRef" in source:
            return self._field(source["fieldRef"]["fieldPath"])
        for field, kind in (("secretKeyRef", "secrets"), ("configMapKeyRef", "configmaps")):
            if reference := source.get(field):
                value = self._data(kind, reference).get(reference["key"])
                return None if value is None else value.decode()
        return None

    def _files(self, source: Json) -> dict[str, bytes]:
        for field, kind in (("secret", "secrets"), ("configMap", "configmaps")):
            if reference := source.get(field):
                data = self._data(kind, reference)
                items = reference.get("items") or [{"key": key, "path": key} for key in data]
                return {item["path"]: data[item["key"]] for item in items if item["key"] in data}
        if token := source.get("serviceAccountToken"):
            return {token["path"]: self._service_account_token().encode()}
        return {
            item["path"]: self._field(item["fieldRef"]["fieldPath"]).encode()
            for item in source.get("downwardAPI", {}).get("items", [])
        }

    def _data(self, kind: str, reference: Json) -> dict[str, bytes]:
        name = reference.get("secretName") or reference["name"]
        found = self._cluster.call("GET", f"{self._namespace_path}/{kind}/{name}")
        if found is None:
            if reference.get("optional"):
                return {}
            raise RuntimeError(f"waiting for {kind}/{name}")
        return {
            key: base64.b64decode(value) if kind == "secrets" else value.encode()
            for key, value in found.get("data", {}).items()
        }

    def _field(self, path: str) -> str:
        if entry := re.fullmatch(r"metadata\.(\w+)\['(.*)'\]", path):
            return str(self._pod["metadata"].get(entry[1], {}).get(entry[2], ""))
        part, key = path.split(".")
        if key in ("podIP", "podIPs"):
            return self._address
        if key == "hostIP":
            return self._cluster.node_address
        return str(self._pod[part].get(key, ""))

    def _service_account_token(self) -> str:
        if not self._token:
            account = f"serviceaccounts/{self._pod['spec']['serviceAccountName']}"
            request = {"spec": {"expirationSeconds": TOKEN_SECONDS}}
            answer = self._cluster.call("POST", f"{self._namespace_path}/{account}/token", request)
            if answer is None:
                raise RuntimeError(f"waiting for {account}")
            self._token = answer["status"]["token"]
        return self._token


def expand(text: str, variables: dict[str, str]) -> str:
    """Replaces $(NAME) and $$ as the kubelet does."""

    def replacement(found: re.Match[str]) -> str:
        return variables.get(found[1], found[0]) if found[1] else "$"

    return re.sub(r"\$\$|\$\((\w+)\)", replacement, text)
