---
# OpenShift has the Prometheus CRDs, but ignores our rules by default. In: cluster, kubeconfigs.quorum. Out: notices.
- name: "Read the monitoring configuration: {{ cluster }}"
  ansible.builtin.command:
    argv:
      - kubectl
      - --kubeconfig={{ kubeconfigs.quorum }}
      - --namespace=openshift-monitoring
      - get
      - configmap/cluster-monitoring-config
      - --ignore-not-found
      - --output=jsonpath={.data.config\.yaml}
  register: monitoring
  changed_when: false
  check_mode: false

- name: "Warn if no alert is evaluated: {{ cluster }}"
  ansible.builtin.set_fact:
    notices: "{{ notices | default([]) + [say] }}"
  vars:
    say: "WARNING: {{ cluster }} evaluates none of Site Recovery's alerts. Enable user workload monitoring; see docs/install/openshift.md"
  when: not (monitoring.stdout | from_yaml or {}).enableUserWorkload | default(false)
