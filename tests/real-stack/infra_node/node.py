"""Keeps the node Ready, and runs the pods that are bound to it."""

import itertools
import time
from pathlib import Path

from .cluster import Cluster, Json
from .host import run, timestamp
from .pod import Pod, pod_path
from .services import Services

POLL_SECONDS = 2
HEARTBEAT_SECONDS = 15
CAPACITY = {"cpu": "8", "memory": "32Gi", "pods": "110"}


class Node:
    def __init__(self, cluster: Cluster) -> None:
        self._cluster = cluster
        self._services = Services(cluster)
        self._pods: dict[str, Pod] = {}
        self._pod_numbers = itertools.count(1)
        self._heartbeat_at = 0.0

    def run(self) -> None:
        # Only this process sees the mount, so a power cut removes the pods' networks.
        Path("/run/netns").mkdir(exist_ok=True)
        run("mount", "-t", "tmpfs", "netns", "/run/netns")
        while True:
            try:
                if time.time() - self._heartbeat_at > HEARTBEAT_SECONDS:
                    self._send_heartbeat()
                self._services.reconcile()
                self._reconcile_pods()
            except Exception as error:
                print(timestamp(), repr(error), flush=True)
            time.sleep(POLL_SECONDS)

    def _send_heartbeat(self) -> None:
        name = self._cluster.node_name
        labels = {
            "node-role.kubernetes.io/control-plane": "",
            "kubernetes.io/os": "linux",
            "kubernetes.io/hostname": name,
        }
        taints = [{"key": "stack.local/infra", "effect": "NoSchedule"}]
        node = {"metadata": {"name": name, "labels": labels}, "spec": {"taints": taints}}
        self._cluster.call("POST", "/api/v1/nodes", node)
        status = {
            "capacity": CAPACITY,
            "allocatable": CAPACITY,
            "addresses": [{"type": "InternalIP", "address": self._cluster.node_address}],
            "conditions": [{"type": "Ready", "status": "True", "lastHeartbeatTime": timestamp()}],
        }
        self._cluster.call("PATCH", f"/api/v1/nodes/{name}/status", {"status": status})
        self._heartbeat_at = time.time()

    def _reconcile_pods(self) -> None:
        path = f"/api/v1/pods?fieldSelector=spec.nodeName={self._cluster.node_name}"
        bound = self._cluster.items(path)
        wanted = {pod["metadata"]["uid"] for pod in bound if not is_deleted(pod)}
        for uid in self._pods.keys() - wanted:
            self._pods.pop(uid).stop()
        for pod in bound:
            # One pod that waits for a Secret must not hold up the others.
            try:
                self._reconcile_pod(pod)
            except Exception as error:
                print(timestamp(), pod["metadata"]["name"], repr(error), flush=True)

    def _reconcile_pod(self, pod: Json) -> None:
        if is_deleted(pod):
            self._cluster.call("DELETE", f"{pod_path(pod)}?gracePeriodSeconds=0")
            return
        uid = pod["metadata"]["uid"]
        if uid not in self._pods:
            self._pods[uid] = Pod(self._cluster, pod, next(self._pod_numbers))
        self._pods[uid].reconcile(pod)


def is_deleted(pod: Json) -> bool:
    return "deletionTimestamp" in pod["metadata"]
