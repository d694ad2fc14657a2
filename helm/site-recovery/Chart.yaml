apiVersion: v2
name: site-recovery
description: Site Recovery control plane and onboarding API. Install on the quorum cluster.
type: application
version: 0.1.5
appVersion: 0.1.0-SNAPSHOT
kubeVersion: ">=1.28.0-0"
