apiVersion: v2
name: drbd-operator
description: Site Recovery DRBD Operator, which replicates ordinary PVCs. Install on each workload cluster.
type: application
# Both versions are generated from the revision in pom.xml.
version: 0.4.0
appVersion: 0.4.0
kubeVersion: ">=1.28.0-0"
