# The stack, for bin/scenarios --clusters. The script 'scenarios' writes it to $STACK.
deployment: prod
namespace: ${NAMESPACE}
kubeconfigs:
  primary: cluster1/admin.kubeconfig
  dr: cluster2/admin.kubeconfig
  quorum: cluster3/admin.kubeconfig
commands:
  siteOff: |
    "$SCRIPTS/node" "$CLUSTER-node1" off
    "$SCRIPTS/cluster" "${CLUSTER#cluster}" off
  siteOn: |
    "$SCRIPTS/cluster" "${CLUSTER#cluster}" on
    "$SCRIPTS/node" "$CLUSTER-node1" on
  nodeOff: |
    "$SCRIPTS/node" "$NODE" off
  nodeOn: |
    "$SCRIPTS/node" "$NODE" on
  cutLink: |
    "$SCRIPTS/link" cut
  restoreLink: |
    "$SCRIPTS/link" mend
  isolateSite: |
    "$SCRIPTS/link" isolate "${CLUSTER#cluster}"
  reconnectSite: |
    "$SCRIPTS/link" mend
  drbdStatus: |
    bash -c '. "$SCRIPTS/lib.sh" && on "$NODE" drbdsetup status --json'
  compareReplicas: |
    "$SCRIPTS/compare-guest" "${CLUSTER#cluster}" "$VM" $PVCS
# The import of two disks and a first boot count as one wait, and the boot alone can take 10 minutes.
timeoutSeconds: 1800
vms:
  - name: linux
    storageClass: linstor-geo
    layout: two-sites
    # This is what CDI chooses for LINSTOR.
    accessMode: ReadWriteMany
    linuxImage: http://10.77.0.1:8000/linux.qcow2
