---
# Chooses the Kafka settings, and checks those of an existing Kafka. In: kubeconfigs.quorum. Out: kafka, kept_values.
- name: Read the installed settings
  ansible.builtin.include_tasks: values.yml
  vars:
    kubeconfig: "{{ kubeconfigs.quorum }}"
    release: site-recovery
  when: helm_path | length > 0 and 'quorum' in reachable | default([])

# The node agents have a copy of the address, so a forgotten setting must not move or replace the broker.
- name: Choose the Kafka settings
  ansible.builtin.set_fact:
    kafka: "{{ given | combine(own, site_recovery_values.kafka | default({})) }}"
    kept_values: "{{ present | dict2items | selectattr('key', 'equalto', 'broker') | items2dict }}"
  vars:
    present: "{{ (installed.stdout | from_json or {}) if installed.rc | default(1) == 0 else {} }}"
    kept: "{{ present.kafka | default({}) }}"
    own: "{{ kept if kept.bootstrapServers | default('') and not kafka_bootstrap_servers else {} }}"
    given:
      bootstrapServers: "{{ kafka_bootstrap_servers }}"
      securityProtocol: "{{ kafka_security_protocol }}"
      saslMechanism: "{{ kafka_sasl_mechanism }}"
      caSecret: "{{ kafka_ca_secret }}"

- name: Report settings that do not fit together
  ansible.builtin.set_fact:
    findings: "{{ findings + checks | selectattr('wrong') | map(attribute='say') | list }}"
  vars:
    checks:
      - wrong: >-
          {{ not kafka.bootstrapServers and [kafka.securityProtocol, kafka.saslMechanism, kafka.caSecret] != ['SASL_SSL', 'SCRAM-SHA-512', ''] }}
        say: >-
          kafka_bootstrap_servers is missing: add -e kafka_bootstrap_servers=HOST:PORT for your Kafka, or remove
          kafka_security_protocol, kafka_sasl_mechanism and kafka_ca_secret to use the included broker
      - wrong: "{{ kafka_address | string is not match('^$|^(\\[[0-9a-fA-F:]+\\]|[A-Za-z0-9.-]+):[1-9][0-9]{0,4}$') }}"
        say: "kafka_address={{ kafka_address }} is not valid: use HOST:PORT, for example kafka.example.com:9094"
      - wrong: "{{ kafka_address | string | length > 0 and kafka.bootstrapServers | length > 0 }}"
        say: "kafka_address applies only to the included broker, but this installation uses the Kafka at {{ kafka.bootstrapServers }}: remove kafka_address"

- name: Check for the Kafka user Secrets
  ansible.builtin.command:
    argv: [kubectl, --kubeconfig, "{{ kubeconfigs.quorum }}", --request-timeout=10s, -n, "{{ platform_namespace }}", get, secret, "{{ item }}-kafka", -o, name]
  register: users
  changed_when: false
  failed_when: false
  check_mode: false
  loop: [control-plane, tenant-manager]
  when: kubeconfigs.quorum is defined and kafka.bootstrapServers | length > 0 and kafka.securityProtocol != 'PLAINTEXT'

- name: Report missing Secrets
  ansible.builtin.set_fact:
    findings: "{{ findings + [say] }}"
  vars:
    say: >-
      Secret {{ item.item }}-kafka is missing. Create it: kubectl --kubeconfig {{ kubeconfigs.quorum }} -n {{ platform_namespace }}
      create secret generic {{ item.item }}-kafka {{ entries }}
    entries: >-
      {{ '--from-file=user.crt --from-file=user.key' if kafka.securityProtocol == 'SSL'
      else '--from-literal=user=' ~ item.item ~ ' --from-literal=password=…' }}
  loop: "{{ users.results | default([]) | selectattr('rc', 'defined') | rejectattr('rc', 'equalto', 0) | selectattr('stderr', 'search', 'NotFound') | list }}"
  loop_control: {label: "{{ item.item }}"}

- name: Check for the brokers' CA certificate
  ansible.builtin.command:
    argv: [kubectl, --kubeconfig, "{{ kubeconfigs.quorum }}", --request-timeout=10s,
           -n, "{{ platform_namespace }}", get, secret, "{{ kafka.caSecret }}", -o, name]
  register: authority
  changed_when: false
  failed_when: false
  check_mode: false
  when: kubeconfigs.quorum is defined and kafka.caSecret | length > 0

- name: Report a missing CA certificate
  ansible.builtin.set_fact:
    findings: "{{ findings + [say] }}"
  vars:
    say: >-
      Secret {{ kafka.caSecret }} (kafka_ca_secret) is missing. Create it: kubectl --kubeconfig {{ kubeconfigs.quorum }}
      -n {{ platform_namespace }} create secret generic {{ kafka.caSecret }} --from-file=ca.crt
  when: authority.rc | default(0) != 0 and 'NotFound' in authority.stderr
