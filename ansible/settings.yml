---
# Settings for both playbooks. Override them with -e name=value or -e @your-file.yml.

# Clusters. The kubeconfig of a cluster is ~/.kube/config-<name>.
primary_cluster: ""
dr_cluster: ""
# Optional with drbd-operator. If empty, the control plane runs on the DR cluster.
quorum_cluster: ""
# linstor, or drbd-operator for VMs on disks of any storage class.
deployment_model: linstor

# Set to true to also install the storage: LINSTOR through Piraeus, or the DRBD Operator. Existing storage is never changed.
install_storage: false
# File or https URL of the manifest.yaml of a Piraeus release, 2.10 or later. Used on clusters without the Piraeus operator.
piraeus_manifest: ""
# two-sites, or tie-breaker for a third DRBD vote on the quorum cluster. See docs/install/linstor.md.
linstor_layout: two-sites
# The storage pool on every node of both sites: an entry of Piraeus' storagePools, without its name.
linstor_pool: {}
# CIDR ranges that may reach the LINSTOR controller: the addresses that the sites' nodes and pods connect from.
linstor_allowed_cidrs: []
# HOST:PORT at which the sites reach the LINSTOR controller. If empty, the address of its load balancer.
linstor_endpoint: ""
# Set to false to let pods read the metrics of a new LINSTOR controller on its port 3370, which has no login.
linstor_block_ports: true
# On OpenShift: the Driver Toolkit image for each cluster that runs DRBD, by cluster name, with either model. See docs/install/openshift.md.
linstor_driver_toolkit: {}

# The deployment to create and the namespaces it protects. If the list is empty, it covers all namespaces at both sites.
deployment: prod
deployment_namespaces: []
# With drbd-operator: a map from primary to DR storage classes, such as {fast: fast-dr}. If you leave it empty, create
# the DRBDReplicationPolicy yourself.
storage_classes: {}
# Only for another vendor's operator that needs them: each cluster's DRBD endpoint as HOST:PORT, with a port from 7000 to 7999.
primary_endpoint: ""
dr_endpoint: ""
# Who runs the DRBD commands of a recovery. Agent: the node agents, which then run as root with NET_ADMIN and SYS_ADMIN.
# Manual: an administrator. Empty: Agent for new installations; existing sites and deployments keep their setting.
drbd_actions: ""
# DRBD versions with a known loss of data on which the deployment may start all the same, such as ["9.3.3"].
accepted_drbd_versions: []
# CIDR ranges allowed for the sites' API servers. If empty, any address outside this cluster is allowed.
allowed_cidrs: []
# Set to true to issue new control plane tokens at both sites.
renew_credentials: false

# HOST:PORT at which the sites reach the included Kafka broker. If empty, the address that was set before, or else
# the broker's load balancer or node port.
kafka_address: ""
# Your own Kafka, outside both sites. If empty, an installation keeps its Kafka, and a new one gets the included broker.
kafka_bootstrap_servers: ""
# SASL_SSL with users and passwords, SSL with client certificates.
kafka_security_protocol: SASL_SSL
# SCRAM-SHA-512, SCRAM-SHA-256 or PLAIN.
kafka_sasl_mechanism: SCRAM-SHA-512
# Secret on the quorum cluster with the brokers' CA certificate (key ca.crt). It is copied to both sites.
kafka_ca_secret: ""

# The registry that you gave to bin/images.
image_registry: ""
# Name of an image pull Secret that exists in the platform's namespace on every cluster.
image_pull_secret: ""
# Set to false to leave out Site Manager, the web console.
install_console: true
# Host name for an Ingress of the console, and the Secret with its certificate. If empty, use kubectl port-forward.
console_host: ""
console_tls_secret: ""
platform_namespace: site-recovery
helm_binary: helm
# Additional chart values.
site_recovery_values: {}
drbd_agent_values: {}
drbd_operator_values: {}
site_manager_values: {}
# Seconds to wait for each component after its installation.
wait_seconds: 300

# The charts' ClusterRoleBindings, each with its only ServiceAccount.
accounts:
  quorum:
    siterecovery-control-plane-quorum: siterecovery-control-plane
    siterecovery-tenant-manager: siterecovery-tenant-manager
  site:
    siterecovery-control-plane-workload: siterecovery-control-plane
    siterecovery-drbd-agent: drbd-agent
