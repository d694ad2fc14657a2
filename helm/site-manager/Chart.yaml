apiVersion: v2
name: site-manager
description: Site Manager, the Site Recovery web console. Install on the quorum cluster.
type: application
# Both versions are generated from the revision in pom.xml.
version: 0.4.0
appVersion: 0.4.0
kubeVersion: ">=1.28.0-0"
