"""Stands in for kube-proxy with NAT rules, and for the cluster's DNS with a hosts file."""

from collections.abc import Iterator

from .cluster import Cluster, Json
from .host import run, write_if_changed


class Services:
    def __init__(self, cluster: Cluster) -> None:
        self._cluster = cluster
        self._applied_table = ""

    def reconcile(self) -> None:
        slices = self._cluster.items("/apis/discovery.k8s.io/v1/endpointslices")
        hosts = ["127.0.0.1 localhost"]
        rules: list[str] = []
        for service in self._cluster.items("/api/v1/services"):
            address = service["spec"].get("clusterIP", "None")
            if address == "None":
                continue
            hosts.append(hosts_line(service))
            # The API server listens on its ClusterIP itself.
            if address != self._cluster.api_address:
                for endpoints in slices:
                    if belongs_to(endpoints, service):
                        rules.extend(self._rules(service, endpoints))
        write_if_changed(self._cluster.hosts_file, ("\n".join(hosts) + "\n").encode())
        table = nat_table(f"svc{self._cluster.number}", rules)
        if table != self._applied_table:
            run("nft", "-f", "-", stdin=table)
            self._applied_table = table

    def _rules(self, service: Json, endpoints: Json) -> Iterator[str]:
        """Sends everything to the first pod that is ready."""
        ready = [e for e in endpoints.get("endpoints") or [] if e["conditions"].get("ready")]
        if not ready:
            return
        target_ports = {port.get("name", ""): port["port"] for port in endpoints["ports"]}
        for port in service["spec"]["ports"]:
            if target_port := target_ports.get(port.get("name", "")):
                action = f"dnat to {ready[0]['addresses'][0]}:{target_port}"
                yield f"ip daddr {service['spec']['clusterIP']} tcp dport {port['port']} {action}"
                if node_port := port.get("nodePort"):
                    yield f"ip daddr {self._cluster.node_address} tcp dport {node_port} {action}"


def belongs_to(endpoints: Json, service: Json) -> bool:
    metadata = endpoints["metadata"]
    owner = (metadata["namespace"], metadata.get("labels", {}).get("kubernetes.io/service-name"))
    return owner == (service["metadata"]["namespace"], service["metadata"]["name"])


def hosts_line(service: Json) -> str:
    name = service["metadata"]["name"]
    full = f"{name}.{service['metadata']['namespace']}"
    return f"{service['spec']['clusterIP']} {name} {full} {full}.svc {full}.svc.cluster.local"


def nat_table(name: str, rules: list[str]) -> str:
    """Replaces the table in one transaction. It is added first, so that it can be deleted."""
    lines = [f"add table ip {name}", f"delete table ip {name}", f"table ip {name} {{"]
    for hook in ("prerouting", "output"):
        lines += [f"chain {hook} {{ type nat hook {hook} priority -100;", *rules, "}"]
    return "\n".join([*lines, "}", ""])
