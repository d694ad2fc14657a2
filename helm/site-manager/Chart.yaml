apiVersion: v2
name: site-manager
description: Site Manager, the Site Recovery web console. Install on the quorum cluster.
type: application
version: 0.1.3
appVersion: 0.1.0-SNAPSHOT
kubeVersion: ">=1.28.0-0"
