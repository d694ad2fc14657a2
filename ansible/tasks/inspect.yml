---
# Checks one cluster without changing it. In: cluster, cluster_role. Out: findings, kubeconfigs, reachable, crds, storage.
- name: "Locate the kubeconfig: {{ cluster }}"
  ansible.builtin.set_fact:
    kubeconfigs: "{{ kubeconfigs | default({}) | combine({cluster_role: path}) }}"
    findings: "{{ findings | default([]) }}"
  vars:
    path: "{{ ('~/.kube/config-' ~ cluster) | expanduser }}"

- name: "Read the Kubernetes version: {{ cluster }}"
  ansible.builtin.command:
    argv: [kubectl, --kubeconfig, "{{ kubeconfigs[cluster_role] }}", --request-timeout=10s, get, --raw, /version]
  register: version
  changed_when: false
  failed_when: false
  check_mode: false

- name: "Report an unreachable cluster: {{ cluster }}"
  ansible.builtin.set_fact:
    findings: "{{ findings + [cluster ~ ' is unreachable with kubeconfig ' ~ kubeconfigs[cluster_role] ~ ': ' ~ reason] }}"
  vars:
    reason: "{{ version.stderr_lines | last | default('') }}"
  when: version.rc | default(1) != 0

- name: "Check the prerequisites: {{ cluster }}"
  when: version.rc | default(1) == 0
  block:
    - name: "Report an unsupported Kubernetes version: {{ cluster }}"
      ansible.builtin.set_fact:
        findings: "{{ findings + [cluster ~ ' runs Kubernetes 1.' ~ minor ~ '; Site Recovery requires 1.' ~ needed ~ ' or later there'] }}"
      vars:
        minor: "{{ (version.stdout | from_json).minor | regex_replace('[^0-9].*', '') }}"
        needed: "{{ 30 if cluster_role == 'quorum' else 28 }}"
      when: minor | int < needed | int

    # The charts would revoke these accounts' permissions, which would break a running deployment.
    - name: "List ClusterRoleBindings: {{ cluster }}"
      ansible.builtin.command:
        argv:
          - kubectl
          - --kubeconfig={{ kubeconfigs[cluster_role] }}
          - get
          - clusterrolebindings
          - --output=json
      register: bindings
      changed_when: false
      check_mode: false

    - name: "Report accounts that would lose their permissions: {{ cluster }}"
      ansible.builtin.set_fact:
        findings: "{{ findings + [say] }}"
      vars:
        say: >-
          ClusterRoleBinding {{ item.metadata.name }} on {{ cluster }} grants permissions to
          {{ item.subjects | map(attribute='name') | join(', ') }}, and the chart would revoke them.
          Recreate the binding under a different name and delete this one
        ours: "{{ accounts['quorum' if cluster_role == 'quorum' else 'site'] }}"
      loop: "{{ (bindings.stdout | from_json)['items'] | selectattr('metadata.name', 'in', ours) | list }}"
      loop_control: {label: "{{ item.metadata.name }}"}
      when: >-
        item.subjects | default([]) | map(attribute='name') | list != [ours[item.metadata.name]]
        or item.subjects[0].namespace | default('') != namespaces[cluster_role]

    - name: "List Helm releases: {{ cluster }}"
      ansible.builtin.command:
        argv: ["{{ helm_path }}", "--kubeconfig={{ kubeconfigs[cluster_role] }}", list, --all-namespaces, --output=json]
      register: releases
      changed_when: false
      check_mode: false
      when: helm_path | length > 0

    # Both releases would own the same objects, so uninstalling the old one would delete them.
    - name: "Report conflicting releases: {{ cluster }}"
      ansible.builtin.set_fact:
        findings: "{{ findings + [say] }}"
      vars:
        say: >-
          Chart {{ item.chart }} is already installed on {{ cluster }} as release {{ item.name }} in namespace
          {{ item.namespace }}. Upgrade that release with helm, or uninstall it first; groups and VMs are kept
        ours: "{{ 'site-recovery' if cluster_role == 'quorum' else 'drbd-agent' }}"
      loop: "{{ releases.stdout | default('[]', true) | from_json | selectattr('chart', 'match', ours ~ '-') | list }}"
      loop_control: {label: "{{ item.name }}"}
      when: item.namespace != namespaces[cluster_role] or item.name != ours

    - name: "List CRDs: {{ cluster }}"
      ansible.builtin.command:
        argv: [kubectl, --kubeconfig, "{{ kubeconfigs[cluster_role] }}", get, customresourcedefinitions, -o, name]
      register: kinds
      changed_when: false
      check_mode: false

    - name: "Record that the cluster is reachable: {{ cluster }}"
      ansible.builtin.set_fact:
        reachable: "{{ reachable | default([]) + [cluster_role] }}"
        crds: "{{ crds | default({}) | combine({cluster_role: kinds.stdout}) }}"

    - name: "Check OpenShift's monitoring: {{ cluster }}"
      ansible.builtin.include_tasks: openshift-monitoring.yml
      when: cluster_role == 'quorum' and '/clusterversions.config.openshift.io' in kinds.stdout

    - name: "Find existing LINSTOR storage: {{ cluster }}"
      ansible.builtin.include_tasks: linstor-survey.yml
      when: install_storage | bool and deployment_model == 'linstor'

    - name: "Check the workload cluster prerequisites: {{ cluster }}"
      when: cluster_role != 'quorum'
      block:
        - name: "Report that KubeVirt is missing: {{ cluster }}"
          ansible.builtin.set_fact:
            findings: "{{ findings + ['KubeVirt is not installed on ' ~ cluster ~ ': install KubeVirt or OpenShift Virtualization first'] }}"
          when: "'virtualmachines.kubevirt.io' not in kinds.stdout"

        - name: "List storage classes: {{ cluster }}"
          ansible.builtin.command:
            argv:
              - kubectl
              - --kubeconfig={{ kubeconfigs[cluster_role] }}
              - get
              - storageclasses
              - --output=jsonpath={range .items[*]}{.metadata.name} {.provisioner}{"\n"}{end}
          register: classes
          changed_when: false
          check_mode: false

        - name: "Record the LINSTOR storage classes: {{ cluster }}"
          ansible.builtin.set_fact:
            storage: "{{ classes.stdout_lines | select('search', ' linstor.csi.linbit.com$') | map('split') | map('first') | list }}"
          when: cluster_role == 'primary'

        - name: "Report missing storage classes: {{ cluster }}"
          ansible.builtin.set_fact:
            findings: "{{ findings + wanted | difference(names) | map('regex_replace', '^(.*)$', say) | list }}"
          vars:
            names: "{{ classes.stdout_lines | map('split') | map('first') | list }}"
            wanted: "{{ storage_classes.keys() | list if cluster_role == 'primary' else storage_classes.values() | list }}"
            say: 'Storage class \1 is listed in storage_classes but does not exist on {{ cluster }}'
          when: storage_classes is mapping and cluster_role in ['primary', 'dr']

        - name: "Check LINSTOR: {{ cluster }}"
          ansible.builtin.include_tasks: linstor.yml
          when: deployment_model == 'linstor'
