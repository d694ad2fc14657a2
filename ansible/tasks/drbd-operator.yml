---
# Installs or upgrades our DRBD Operator at one site, unless another one is there. In: site, kubeconfigs.
- name: "Check for our DRBD Operator: {{ site.name }}"
  kubernetes.core.helm_info:
    binary_path: "{{ helm_path }}"
    kubeconfig: "{{ kubeconfigs[site.role] }}"
    release_name: drbd-operator
    release_namespace: "{{ namespaces[site.role] }}"
  register: operator_release

# The CRD is no evidence of an operator, because the drbd-agent chart installs it.
- name: "Check for another DRBD Operator: {{ site.name }}"
  ansible.builtin.command:
    argv:
      - kubectl
      - --kubeconfig={{ kubeconfigs[site.role] }}
      - get
      - deployments,daemonsets,storageclasses,drbdvolumes.drbd.io
      - --all-namespaces
      - --output=jsonpath={range .items[*]}{.kind}/{.metadata.name} {.status.phase}{"\n"}{end}
  register: operator_objects
  changed_when: false
  # Before the first installation, --check finds no CRD.
  failed_when: operator_objects.rc != 0 and not (ansible_check_mode and 'resource type' in operator_objects.stderr)
  check_mode: false

- name: "Record the other DRBD Operator: {{ site.name }}"
  ansible.builtin.set_fact:
    other_operator: "{{ [] if operator_release.status is defined else operator_objects.stdout_lines | select('match', evidence) | list }}"
  vars:
    evidence: '(Deployment|DaemonSet)/\S*drbd-operator|StorageClass/drbd-frontend |DRBDVolume/\S+ \S'

- name: "Report that existing storage is left unchanged: {{ site.name }}"
  ansible.builtin.debug:
    msg: "{{ site.name }} already has a DRBD Operator ({{ other_operator | first | split | first }}), so none is installed"
  when: other_operator | length > 0

- name: "Install the DRBD Operator: {{ site.name }}"
  when: other_operator | length == 0
  block:
    # The node pods configure DRBD on the host.
    - name: "Allow privileged pods: {{ site.name }}"
      kubernetes.core.k8s:
        kubeconfig: "{{ kubeconfigs[site.role] }}"
        definition:
          apiVersion: v1
          kind: Namespace
          metadata:
            name: "{{ namespaces[site.role] }}"
            labels: {pod-security.kubernetes.io/enforce: privileged}

    - name: "Install the chart drbd-operator: {{ site.name }}"
      kubernetes.core.helm:
        binary_path: "{{ helm_path }}"
        kubeconfig: "{{ kubeconfigs[site.role] }}"
        name: drbd-operator
        chart_ref: "{{ playbook_dir }}/../helm/drbd-operator"
        release_namespace: "{{ namespaces[site.role] }}"
        # Helm resets any value that an upgrade does not pass again.
        release_values: "{{ kept | combine(image_values, headers, drbd_operator_values, recursive=true) }}"
      vars:
        kept: "{{ operator_release.status['values'] | default({}, true) }}"
        headers: "{{ {'drbdModule': {'driverToolkit': linstor_driver_toolkit[site.name]}} if site.name in linstor_driver_toolkit else {} }}"
