---
# Earlier versions blocked LINSTOR's ports with an AdminNetworkPolicy whose peers go beyond the core of that API. For such
# a peer, Calico denies all egress of the selected pods. OpenShift supports them. In: crds, kubeconfigs.
- name: Read the AdminNetworkPolicy for LINSTOR's ports
  ansible.builtin.command:
    argv:
      - kubectl
      - --kubeconfig={{ kubeconfigs[item.key] }}
      - get
      - adminnetworkpolicies.policy.networking.k8s.io/site-recovery-linstor
      - --ignore-not-found
      - --output=jsonpath={.spec.egress[0].to}
  loop: "{{ crds | dict2items | selectattr('value', 'search', '/adminnetworkpolicies') | rejectattr('value', 'search', '/clusterversions') | list }}"
  loop_control: {label: "{{ item.key }}"}
  register: peers
  changed_when: false
  check_mode: false

- name: Keep only the peers that every network plugin supports
  ansible.builtin.command:
    argv:
      - kubectl
      - --kubeconfig={{ kubeconfigs[item.item.key] }}
      - patch
      - adminnetworkpolicies.policy.networking.k8s.io/site-recovery-linstor
      - --type=json
      - '--patch=[{"op": "replace", "path": "/spec/egress/0/to", "value": [{"namespaces": {}}]}]'
  loop: "{{ peers.results | default([]) | selectattr('stdout', 'search', 'nodes') | list }}"
  loop_control: {label: "{{ item.item.key }}"}
  changed_when: true
