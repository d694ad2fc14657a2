---
# Checks LINSTOR at one site. In: cluster, cluster_role, kubeconfigs, classes. Out: findings.
- name: "Report that LINSTOR is missing: {{ cluster }}"
  ansible.builtin.set_fact:
    findings: "{{ findings + [say] }}"
  vars:
    say: >-
      {{ cluster }} has no storage class with provisioner linstor.csi.linbit.com. Add -e install_storage=true to install
      LINSTOR (see docs/install/linstor.md), or -e deployment_model=drbd-operator if the DRBD Operator replicates its disks
  when: not install_storage | bool and 'linstor.csi.linbit.com' not in classes.stdout

- name: "Find the LINSTOR controller: {{ cluster }}"
  ansible.builtin.command:
    argv:
      - kubectl
      - --kubeconfig={{ kubeconfigs[cluster_role] }}
      - get
      - pods
      - --all-namespaces
      - --selector=app.kubernetes.io/component=linstor-controller
      - --output=name
  register: linstor_controller
  changed_when: false
  check_mode: false

- name: "Warn if the LINSTOR controller runs at this site: {{ cluster }}"
  ansible.builtin.debug:
    msg: >-
      WARNING: The LINSTOR controller runs on {{ cluster }}. If that site fails, VMs cannot attach their disks at the
      other site. Run the controller outside both sites (see docs/install/linstor.md)
  when: linstor_controller.stdout | length > 0

- name: "Find the LINSTOR satellites: {{ cluster }}"
  ansible.builtin.command:
    argv:
      - kubectl
      - --kubeconfig={{ kubeconfigs[cluster_role] }}
      - get
      - pods
      - --all-namespaces
      - --selector=app.kubernetes.io/component=linstor-satellite
      - --output=json
  register: linstor_satellites
  changed_when: false
  check_mode: false

- name: "Warn if the satellites do not tolerate the startup taint: {{ cluster }}"
  ansible.builtin.debug:
    msg: >-
      WARNING: The LINSTOR satellites on {{ cluster }} do not tolerate the taint siterecovery.trilio.io/not-ready, which the
      node agents set until DRBD is connected. Add it to spec.tolerations of the LinstorCluster (see docs/install/linstor.md)
  vars:
    satellites: "{{ (linstor_satellites.stdout | from_json)['items'] }}"
    tolerated: "{{ satellites | map(attribute='spec.tolerations', default=[]) | flatten | selectattr('operator', 'defined') | list }}"
    any_taint: "{{ tolerated | selectattr('key', 'undefined') | list }}"
    our_taint: "{{ tolerated | selectattr('key', 'defined') | selectattr('key', 'equalto', 'siterecovery.trilio.io/not-ready') | list }}"
  when: satellites | length > 0 and (any_taint + our_taint) | length == 0
