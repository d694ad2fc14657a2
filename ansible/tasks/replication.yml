---
# Configures how the DRBD Operator replicates the deployment's disks. In: kubeconfigs.quorum.
- name: Apply the DRBDReplicationPolicy
  kubernetes.core.k8s:
    kubeconfig: "{{ kubeconfigs.quorum }}"
    definition:
      apiVersion: siterecovery.trilio.io/v1alpha1
      kind: DRBDReplicationPolicy
      metadata:
        name: "{{ deployment }}"
        namespace: "dr-{{ deployment }}"
      spec:
        storageClassMappings: "{{ storage_classes | dict2items(key_name='primaryStorageClass', value_name='drStorageClass') }}"
        primaryCluster: {name: "{{ primary_cluster }}", replicationEndpoint: "{{ primary_endpoint | default(omit, true) }}"}
        drCluster: {name: "{{ dr_cluster }}", replicationEndpoint: "{{ dr_endpoint | default(omit, true) }}"}
  register: applied
  # Before the first installation, --check finds neither the CRD nor the namespace.
  failed_when: applied is failed and not (ansible_check_mode and applied.msg is search('exact match|not found'))
  when: storage_classes | length > 0

- name: Show the next step
  ansible.builtin.debug:
    msg: >-
      Before you can protect VMs, create a DRBDReplicationPolicy in dr-{{ deployment }} on {{ quorum_cluster }}, or run this
      playbook again with storage_classes (see docs/install/drbd-operator.md)
  when: storage_classes | length == 0
