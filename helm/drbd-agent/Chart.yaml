apiVersion: v2
name: drbd-agent
description: Site Recovery node agent, CRDs and RBAC rules. Install on each workload cluster.
type: application
# Both versions are generated from the revision in pom.xml.
version: 0.4.0
appVersion: 0.4.0
kubeVersion: ">=1.28.0-0"
