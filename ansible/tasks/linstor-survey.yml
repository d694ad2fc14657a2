---
# Finds the storage that exists on one cluster. In: cluster, cluster_role, kubeconfigs, kinds. Out: surveys.
- name: "List the storage objects: {{ cluster }}"
  ansible.builtin.command:
    argv:
      - kubectl
      - --kubeconfig={{ kubeconfigs[cluster_role] }}
      - get
      - "nodes,namespaces,storageclasses,csidrivers{{ ',linstorclusters.piraeus.io' if '/linstorclusters.piraeus.io' in kinds.stdout else '' }}"
      - --output=json
  register: listed
  changed_when: false
  check_mode: false

- name: "Record the existing storage: {{ cluster }}"
  ansible.builtin.set_fact:
    surveys: "{{ surveys | default([]) + [survey] }}"
  vars:
    objects: "{{ (listed.stdout | from_json)['items'] }}"
    found: "{{ objects | selectattr('kind', 'equalto', 'LinstorCluster') | list }}"
    # Only a LinstorCluster that this playbook created has the annotation.
    ours: "{{ found | map(attribute='metadata.annotations', default={}) | select('contains', 'siterecovery.trilio.io/linstor-layout') | length > 0 }}"
    patches: "{{ found | map(attribute='spec.patches', default=[]) | flatten }}"
    removals: "{{ patches | selectattr('patch', 'search', '[$]patch: delete') | map(attribute='target.kind', default='') | list }}"
    all_classes: "{{ objects | selectattr('kind', 'equalto', 'StorageClass') | list }}"
    our_classes: "{{ all_classes | selectattr('provisioner', 'equalto', 'linstor.csi.linbit.com') | list }}"
    drivers: "{{ objects | selectattr('kind', 'equalto', 'CSIDriver') | map(attribute='metadata.name') | list }}"
    survey:
      name: "{{ cluster }}"
      role: "{{ cluster_role }}"
      nodes: "{{ objects | selectattr('kind', 'equalto', 'Node') | map(attribute='metadata.name') | list }}"
      namespaces: "{{ objects | selectattr('kind', 'equalto', 'Namespace') | map(attribute='metadata.name') | list }}"
      other_classes: "{{ all_classes | difference(our_classes) | map(attribute='metadata.name') | list }}"
      has_class: "{{ our_classes | length > 0 }}"
      has_piraeus: "{{ '/linstorclusters.piraeus.io' in kinds.stdout }}"
      has_snapshots: "{{ '/volumesnapshotclasses.snapshot.storage.k8s.io' in kinds.stdout }}"
      is_openshift: "{{ '/clusterversions.config.openshift.io' in kinds.stdout }}"
      has_group_snapshots: "{{ '/volumegroupsnapshotclasses.groupsnapshot.storage.k8s.io' in kinds.stdout }}"
      configured: "{{ ours }}"
      plain: "{{ ours and found | selectattr('spec.apiTLS', 'defined') | length == 0 }}"
      # Only for the quorum cluster. An administrator may have changed it since the installation.
      layout: "{{ 'two-sites' if 'LinstorSatellite' in removals else 'tie-breaker' }}"
      foreign: "{{ not ours and (found | length > 0 or our_classes | length > 0 or 'linstor.csi.linbit.com' in drivers) }}"
