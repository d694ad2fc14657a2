"""The parts of the script `infra`, which stands in for a kubelet and for kube-proxy."""
