---
# Installs or repairs the control plane. In: kubeconfigs.quorum, present_values.
- name: Install the control plane
  ansible.builtin.include_tasks: chart.yml
  vars:
    kubeconfig: "{{ kubeconfigs.quorum }}"
    release: site-recovery
    release_namespace: "{{ platform_namespace }}"
    chart: "{{ playbook_dir }}/../helm/site-recovery"
    release_values: "{{ present_values | default({}) | combine(values, model_values, site_recovery_values, recursive=true) }}"
    # The product documents select the pods by a different label in each model.
    model_values: "{{ {'controlPlane': {'appLabel': 'protection-controller'}} if deployment_model == 'drbd-operator' else {} }}"
    values:
      global: {imageRegistry: "{{ image_registry }}"}
      kafka:
        bootstrapServers: "{{ kafka_bootstrap_servers }}"
        securityProtocol: "{{ kafka_security_protocol }}"
        saslMechanism: "{{ kafka_sasl_mechanism }}"
        caSecret: "{{ kafka_ca_secret }}"

- name: Wait for the pods to become ready
  ansible.builtin.command:
    argv:
      - kubectl
      - --kubeconfig={{ kubeconfigs.quorum }}
      - --namespace={{ platform_namespace }}
      - rollout
      - status
      - deployment/{{ item }}
      - --timeout={{ wait_seconds }}s
  loop: [tenant-manager, control-plane]
  register: rollout
  changed_when: false
  failed_when: false
  when: not ansible_check_mode

- name: Fail if the pods are not ready
  ansible.builtin.fail:
    msg: >-
      The {{ item.item }} pods are not ready after {{ wait_seconds }} s. To find the cause, run:
      kubectl --kubeconfig {{ kubeconfigs.quorum }} -n {{ platform_namespace }} describe pods -l app.kubernetes.io/name={{ item.item }};
      kubectl --kubeconfig {{ kubeconfigs.quorum }} -n {{ platform_namespace }} logs deployment/{{ item.item }}.
      Then run this playbook again
  loop: "{{ rollout.results | rejectattr('rc', 'undefined') | rejectattr('rc', 'equalto', 0) | list }}"
  loop_control: {label: "{{ item.item }}"}
  when: not ansible_check_mode
