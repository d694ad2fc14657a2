---
# Installs or upgrades one chart. In: kubeconfig, release, release_namespace, release_values.
- name: Prepare existing objects for Helm
  ansible.builtin.include_tasks: adopt.yml

- name: Install the chart {{ release }}
  kubernetes.core.helm:
    binary_path: "{{ helm_path }}"
    kubeconfig: "{{ kubeconfig }}"
    name: "{{ release }}"
    chart_ref: "{{ chart }}"
    release_namespace: "{{ release_namespace }}"
    create_namespace: true
    release_values: "{{ release_values }}"
