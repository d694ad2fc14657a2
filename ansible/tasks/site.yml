---
# Installs or repairs the components on a workload cluster. In: cluster, cluster_role, kubeconfigs, present_values.
- name: Install the node agents, CRDs and RBAC rules
  ansible.builtin.include_tasks: chart.yml
  vars:
    kubeconfig: "{{ kubeconfigs[cluster_role] }}"
    release: drbd-agent
    release_namespace: "{{ namespaces[cluster_role] }}"
    chart: "{{ playbook_dir }}/../helm/drbd-agent"
    release_values: "{{ kept | combine(image_values, values, drbd_agent_values, recursive=true) }}"
    kept: "{{ present_values | default({}) }}"
    # adopt.yml sets "present" before the values are used.
    acts_now: "{{ present.status is not defined or (present.status['values'] | default({}, true)).drbdActions | default(false) }}"
    values:
      drbdActions: "{{ (drbd_actions == 'Agent') if drbd_actions else (acts_now | bool) }}"
      clusterName: "{{ cluster }}"
      kafka: {caSecret: "{{ kafka.caSecret if kafka is defined else kafka_ca_secret or (kept.kafka | default({})).caSecret | default('') }}"}
      # Only one release can own a CRD. On a cluster with both charts, that is site-recovery.
      crds:
        install: "{{ (kept.crds | default({})).install | default(not (two_clusters and cluster_role == 'dr')) }}"
        drbdOperator: "{{ deployment_model == 'drbd-operator' or (kept.crds | default({})).drbdOperator | default(false) }}"
