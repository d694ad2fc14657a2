---
# Checks the Kafka settings. The playbook does not install Kafka. In: kubeconfigs.quorum.
- name: Report a missing Kafka address
  ansible.builtin.set_fact:
    findings: "{{ findings + ['kafka_bootstrap_servers is missing: add -e kafka_bootstrap_servers=HOST:PORT for a Kafka cluster outside both sites'] }}"
  when: not kafka_bootstrap_servers

- name: Check for the Kafka user Secrets
  ansible.builtin.command:
    argv: [kubectl, --kubeconfig, "{{ kubeconfigs.quorum }}", --request-timeout=10s, -n, "{{ platform_namespace }}", get, secret, "{{ item }}-kafka", -o, name]
  register: users
  changed_when: false
  failed_when: false
  check_mode: false
  loop: [control-plane, tenant-manager]
  when: kubeconfigs.quorum is defined and kafka_security_protocol != 'PLAINTEXT'

- name: Report missing Secrets
  ansible.builtin.set_fact:
    findings: "{{ findings + [say] }}"
  vars:
    say: >-
      Secret {{ item.item }}-kafka is missing. Create it: kubectl --kubeconfig {{ kubeconfigs.quorum }} -n {{ platform_namespace }}
      create secret generic {{ item.item }}-kafka {{ entries }}
    entries: >-
      {{ '--from-file=user.crt --from-file=user.key' if kafka_security_protocol == 'SSL'
      else '--from-literal=user=' ~ item.item ~ ' --from-literal=password=…' }}
  loop: "{{ users.results | default([]) | selectattr('rc', 'defined') | rejectattr('rc', 'equalto', 0) | selectattr('stderr', 'search', 'NotFound') | list }}"
  loop_control: {label: "{{ item.item }}"}

- name: Check for the brokers' CA certificate
  ansible.builtin.command:
    argv: [kubectl, --kubeconfig, "{{ kubeconfigs.quorum }}", --request-timeout=10s,
           -n, "{{ platform_namespace }}", get, secret, "{{ kafka_ca_secret }}", -o, name]
  register: authority
  changed_when: false
  failed_when: false
  check_mode: false
  when: kubeconfigs.quorum is defined and kafka_ca_secret | length > 0

- name: Report a missing CA certificate
  ansible.builtin.set_fact:
    findings: "{{ findings + [say] }}"
  vars:
    say: >-
      Secret {{ kafka_ca_secret }} (kafka_ca_secret) is missing. Create it: kubectl --kubeconfig {{ kubeconfigs.quorum }}
      -n {{ platform_namespace }} create secret generic {{ kafka_ca_secret }} --from-file=ca.crt
  when: authority.rc | default(0) != 0 and 'NotFound' in authority.stderr
