apiVersion: v2
name: drbd-agent
description: Site Recovery node agent, CRDs and RBAC rules. Install on each workload cluster.
type: application
version: 0.1.6
appVersion: 0.1.0-SNAPSHOT
kubeVersion: ">=1.28.0-0"
