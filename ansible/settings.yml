---
# What both playbooks read. Change any of it with -e name=value, or with -e @your-file.yml.

# Clusters. The kubeconfig of a cluster is ~/.kube/config-<name>.
primary_cluster: ""
dr_cluster: ""
# With drbd-operator it may be left out: then the control plane runs on the DR cluster.
quorum_cluster: ""
# linstor; or drbd-operator, for VMs on disks of any storage class.
deployment_model: linstor

# The deployment that is ordered, and its namespaces; without any it has all of both sites.
deployment: prod
deployment_namespaces: []
# With drbd-operator: the storage class at the DR cluster for each one at the primary, {fast: fast-dr}, and where DRBD
# listens at each cluster, HOST:PORT with a port from 7000 to 7999. Without them, create the DRBDReplicationPolicy yourself.
storage_classes: {}
primary_endpoint: ""
dr_endpoint: ""
# Who runs the DRBD commands of a recovery. Agent: the node agents, which then run as root with NET_ADMIN and SYS_ADMIN.
# Manual: an administrator. Empty: Agent for what is newly installed; an existing site or deployment is not changed.
drbd_actions: ""
# Ranges where the API servers of the sites may be; without any: everywhere but this cluster.
allowed_cidrs: []
# true: makes new tokens for the control plane on both sites.
renew_credentials: false

# Kafka, which runs outside both sites.
kafka_bootstrap_servers: ""
# SASL_SSL with users and passwords, SSL with client certificates.
kafka_security_protocol: SASL_SSL
# SCRAM-SHA-512, SCRAM-SHA-256 or PLAIN.
kafka_sasl_mechanism: SCRAM-SHA-512
# The Secret with the brokers' certificate authority (key ca.crt), on the quorum cluster; the sites get a copy.
kafka_ca_secret: ""

image_registry: ""
platform_namespace: site-recovery
helm_binary: helm
# More values for the charts.
site_recovery_values: {}
drbd_agent_values: {}
# Seconds to wait for the tenant-manager, once all is installed.
wait_seconds: 300

# The charts' bindings, and the only account of each.
accounts:
  quorum:
    siterecovery-control-plane-quorum: siterecovery-control-plane
    siterecovery-tenant-manager: siterecovery-tenant-manager
  site:
    siterecovery-control-plane-workload: siterecovery-control-plane
    siterecovery-drbd-agent: drbd-agent
