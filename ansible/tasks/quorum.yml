---
# Installs or repairs the control plane. In: kubeconfigs.quorum, kafka, kept_values, present_values.
- name: Install the control plane
  ansible.builtin.include_tasks: chart.yml
  vars:
    kubeconfig: "{{ kubeconfigs.quorum }}"
    release: site-recovery
    release_namespace: "{{ platform_namespace }}"
    chart: "{{ playbook_dir }}/../helm/site-recovery"
    release_values: "{{ present_values | default(kept_values) | combine(image_values, values, model_values, site_recovery_values, recursive=true) }}"
    # The product documents select the pods by a different label in each model.
    model_values: "{{ {'controlPlane': {'appLabel': 'protection-controller'}} if deployment_model == 'drbd-operator' else {} }}"
    values: "{{ {'kafka': kafka} | combine({'broker': {'address': kafka_address}} if kafka_address else {}) }}"

- name: Wait for the pods to become ready
  ansible.builtin.include_tasks: pods.yml
  vars:
    kubeconfig: "{{ kubeconfigs.quorum }}"
    release: site-recovery
    release_namespace: "{{ platform_namespace }}"
  when: not ansible_check_mode
