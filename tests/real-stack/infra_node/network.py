"""A pod's network namespace, and the probes that reach into it."""

import socket
import subprocess
import urllib.request

from .cluster import Json
from .host import run

GATEWAY = "10.77.0.1"
PROBE_TIMEOUT_SECONDS = 2
WITHOUT_PROXY = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def create_network(name: str, address: str) -> None:
    """The namespace and its link to the stack's network both get this name."""
    # The link of a pod from before a power cut can outlive that pod for a moment.
    subprocess.run(["ip", "link", "del", name], stderr=subprocess.DEVNULL)
    run("ip", "netns", "add", name)
    run("ip", "link", "add", name, "up", "type", "veth", "peer", "eth0", "netns", name)
    run("ip", "route", "replace", address, "dev", name)
    settings = [
        "link set lo up",
        "link set eth0 up",
        f"addr add {address}/32 dev eth0",
        f"route add default via {GATEWAY} dev eth0 onlink",
    ]
    run("ip", "-netns", name, "-batch", "-", stdin="\n".join(settings) + "\n")


def delete_network(name: str) -> None:
    run("ip", "link", "del", name)
    run("ip", "netns", "del", name)


def passes_probe(container: Json, address: str) -> bool:
    """Only connects if the probe uses TLS, and passes if it is a command."""
    probe = container.get("readinessProbe") or container.get("startupProbe") or {}
    action = probe.get("httpGet") or probe.get("tcpSocket")
    if not action:
        return True
    named_ports = {port.get("name"): port["containerPort"] for port in container.get("ports", [])}
    port = named_ports.get(action["port"], action["port"])
    try:
        if action.get("scheme") == "HTTP":
            url = f"http://{address}:{port}{action['path']}"
            WITHOUT_PROXY.open(url, timeout=PROBE_TIMEOUT_SECONDS).close()
        else:
            socket.create_connection((address, port), PROBE_TIMEOUT_SECONDS).close()
    except OSError:
        return False
    return True
