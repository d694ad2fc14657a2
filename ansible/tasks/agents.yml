---
# Copies the node agents' Kafka credential and CA certificate to a site. In: site, kubeconfigs.
- name: "Read the brokers' CA certificate: {{ site.name }}"
  kubernetes.core.k8s_info:
    kubeconfig: "{{ kubeconfigs.quorum }}"
    kind: Secret
    name: "{{ kafka.caSecret }}"
    namespace: "{{ platform_namespace }}"
  register: authority
  when: kafka.caSecret | length > 0

- name: "Store the brokers' CA certificate: {{ site.name }}"
  kubernetes.core.k8s:
    kubeconfig: "{{ kubeconfigs[site.role] }}"
    definition:
      apiVersion: v1
      kind: Secret
      metadata:
        name: "{{ kafka.caSecret }}"
        namespace: "{{ namespaces[site.role] }}"
      data:
        ca.crt: "{{ authority.resources[0].data['ca.crt'] }}"
  register: copied
  # Before the first installation, --check finds no namespace.
  failed_when: copied is failed and not (ansible_check_mode and copied.msg is search('not found'))
  when: authority.resources | default([]) | length > 0

- name: "Read the cluster ID: {{ site.name }}"
  kubernetes.core.k8s_info:
    kubeconfig: "{{ kubeconfigs[site.role] }}"
    kind: Namespace
    name: kube-system
  register: system

- name: "Wait for the tenant-manager to create the agents' credential: {{ site.name }}"
  kubernetes.core.k8s_info:
    kubeconfig: "{{ kubeconfigs.quorum }}"
    kind: Secret
    name: "site-{{ system.resources[0].metadata.uid[:12] }}-agents"
    namespace: "{{ platform_namespace }}"
  register: credential
  until: credential.resources | length > 0 or ansible_check_mode
  retries: "{{ (wait_seconds | int / 5) | int }}"
  delay: 5
  failed_when: false
  no_log: true

- name: "Fail if the credential was not created: {{ site.name }}"
  ansible.builtin.fail:
    msg: >-
      The tenant-manager has not created a credential for the agents on {{ site.name }}. Check its logs:
      kubectl --kubeconfig {{ kubeconfigs.quorum }} -n {{ platform_namespace }} logs deployment/tenant-manager
  when: credential.resources | length == 0 and not ansible_check_mode

# A server can claim to be any cluster, and could forge the disk states of that cluster's tenants with its credential.
# The tenant-manager records a cluster on the deployment's Namespace only when it has verified that claim.
- name: "Wait for the tenant-manager to verify the cluster: {{ site.name }}"
  kubernetes.core.k8s_info:
    kubeconfig: "{{ kubeconfigs.quorum }}"
    kind: Namespace
    name: "dr-{{ deployment }}"
  register: home
  vars: &record
    record: "{{ home.resources[0].metadata.annotations['siterecovery.trilio.io/replaced-sites'] | default('{}') | string | from_yaml }}"
    is_verified: "{{ (record[site.role] | default(''))[:12] == system.resources[0].metadata.uid[:12] }}"
  until: is_verified | bool or ansible_check_mode
  retries: "{{ (wait_seconds | int / 5) | int }}"
  delay: 5
  failed_when: false

- name: "Fail if the cluster was not verified: {{ site.name }}"
  ansible.builtin.fail:
    msg: >-
      The tenant-manager has not verified that {{ site.name }} is the cluster that it claims to be, so its node agents get no
      credential. To find out why, run: bin/pgctl deployment preflight {{ deployment }}
  vars: *record
  when: not is_verified | bool and not ansible_check_mode

- name: "Read the included broker's address: {{ site.name }}"
  kubernetes.core.k8s_info:
    kubeconfig: "{{ kubeconfigs.quorum }}"
    kind: Secret
    name: broker-connection
    namespace: "{{ platform_namespace }}"
  register: broker
  when: not kafka.bootstrapServers

- name: "Store the agents' credential: {{ site.name }}"
  no_log: true
  kubernetes.core.k8s:
    kubeconfig: "{{ kubeconfigs[site.role] }}"
    definition:
      apiVersion: v1
      kind: Secret
      metadata:
        name: drbd-agent-kafka
        namespace: "{{ namespaces[site.role] }}"
      data: "{{ login | combine({'bootstrap.servers': addresses.external} if is_internal else {}) }}"
  vars:
    login: "{{ credential.resources[0].data }}"
    addresses: "{{ broker.resources[0].data | default({}) }}"
    is_internal: "{{ 'internal' in addresses and addresses.internal == login['bootstrap.servers'] }}"
  register: stored
  failed_when: stored is failed and not (ansible_check_mode and stored.msg is search('not found'))
  when: credential.resources | length > 0
