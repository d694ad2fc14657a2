apiVersion: v2
name: drbd-operator
description: Site Recovery DRBD Operator, which replicates ordinary PVCs. Install on each workload cluster.
type: application
version: 0.1.0
appVersion: 0.1.0-SNAPSHOT
kubeVersion: ">=1.28.0-0"
