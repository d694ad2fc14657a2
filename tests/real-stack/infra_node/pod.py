"""The life of one pod: init containers, restarts, readiness and status."""

import shutil
import subprocess
import time

from .cluster import Cluster, Json
from .container import Runtime
from .host import timestamp
from .inputs import Inputs
from .network import create_network, delete_network, passes_probe

REFILL_SECONDS = 20
RESTART_SECONDS = 10


def pod_path(pod: Json) -> str:
    return f"/api/v1/namespaces/{pod['metadata']['namespace']}/pods/{pod['metadata']['name']}"


def is_shown_ready(pod: Json) -> bool:
    conditions = pod["status"].get("conditions", [])
    return any(c["type"] == "Ready" and c["status"] == "True" for c in conditions)


class Pod:
    def __init__(self, cluster: Cluster, pod: Json, number: int) -> None:
        self._cluster = cluster
        self._pod = pod
        self._address = f"10.9{cluster.number}.100.{number}"
        self._network = f"p{cluster.number}-{number}"
        self._folder = cluster.folder / "pods" / self._network
        self._inputs = Inputs(cluster, pod, self._address)
        self._runtime = Runtime(cluster, pod, self._inputs, self._folder, self._network)
        self._processes: dict[str, subprocess.Popen[bytes]] = {}
        self._started_at: dict[str, float] = {}
        self._filled_at = 0.0
        self._reported_ready: bool | None = None
        shutil.rmtree(self._folder, ignore_errors=True)
        create_network(self._network, self._address)

    def reconcile(self, current: Json) -> None:
        self._pod["status"] = current["status"]
        if time.time() - self._filled_at > REFILL_SECONDS:
            self._inputs.fill_volumes(self._folder / "volumes")
            self._filled_at = time.time()
        spec = self._pod["spec"]
        for container in spec.get("initContainers", []):
            if not self._has_succeeded(container):
                self._keep_running(container)
                self._report(ready=False)
                return
        containers = spec["containers"]
        if spec["restartPolicy"] != "Always" and any(map(self._has_succeeded, containers)):
            self._patch_status({"phase": "Succeeded"})
            return
        running = [self._keep_running(container) for container in containers]
        self._report(ready=all(running) and all(map(self._is_ready, containers)))

    def stop(self) -> None:
        for process in self._processes.values():
            process.kill()
            process.wait()
        delete_network(self._network)

    def _has_succeeded(self, container: Json) -> bool:
        process = self._processes.get(container["name"])
        return process is not None and process.poll() == 0

    def _keep_running(self, container: Json) -> bool:
        """Returns whether the container was already running."""
        name = container["name"]
        if name in self._processes and self._processes[name].poll() is None:
            return True
        if time.time() - self._started_at.get(name, 0) > RESTART_SECONDS:
            self._processes[name] = self._runtime.start(container)
            self._started_at[name] = time.time()
        return False

    def _is_ready(self, container: Json) -> bool:
        # On a busy machine, further probes would time out and take healthy pods out of service.
        return self._reported_ready or passes_probe(container, self._address)

    def _report(self, ready: bool) -> None:
        # After a late heartbeat, Kubernetes marks the pod as not ready until its node objects.
        if ready == self._reported_ready == is_shown_ready(self._pod):
            return
        now = timestamp()
        conditions = [
            {"type": kind, "status": str(ready), "lastTransitionTime": now}
            for kind in ("Ready", "ContainersReady")
        ]
        containers = [
            {
                "name": container["name"],
                "image": container["image"],
                "imageID": "",
                "ready": ready,
                "restartCount": 0,
                "state": {"running": {"startedAt": now}},
            }
            for container in self._pod["spec"]["containers"]
        ]
        self._patch_status(
            {
                "phase": "Running",
                "podIP": self._address,
                "podIPs": [{"ip": self._address}],
                "hostIP": self._cluster.node_address,
                "conditions": conditions,
                "containerStatuses": containers,
            }
        )
        self._reported_ready = ready

    def _patch_status(self, status: Json) -> None:
        self._cluster.call("PATCH", f"{pod_path(self._pod)}/status", {"status": status})
