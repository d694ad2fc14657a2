apiVersion: v2
name: site-recovery
description: Site Recovery control plane and onboarding API. Install on the quorum cluster.
type: application
# Both versions are generated from the revision in pom.xml.
version: 0.4.0
appVersion: 0.4.0
kubeVersion: ">=1.30.0-0"
