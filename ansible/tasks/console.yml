---
# Installs Site Manager, which can then edit groups at both sites. In: clusters, kubeconfigs. Out: console.
#
# The product documents install the release site-manager after this playbook. That must keep working, so the playbook
# uses the name console, unless the user has installed site-manager before.
- name: Look for the console's release
  ansible.builtin.command:
    argv: ["{{ helm_path }}", list, "--kubeconfig={{ kubeconfigs.quorum }}", "--namespace={{ platform_namespace }}", --short]
  register: names
  changed_when: false
  check_mode: false

- name: Read the console's values
  ansible.builtin.include_tasks: values.yml
  vars:
    kubeconfig: "{{ kubeconfigs.quorum }}"
    release: "{{ 'site-manager' if 'site-manager' in names.stdout_lines and 'console' not in names.stdout_lines else 'console' }}"

- name: Read the sites' addresses and IDs
  ansible.builtin.command:
    argv: "{{ ['kubectl', '--kubeconfig', kubeconfigs[item[0]]] + item[1] }}"
  loop: "{{ ['primary', 'dr'] | product([server, id]) | list }}"
  loop_control: {label: "{{ item[0] }}"}
  vars:
    server: [config, view, --raw, --flatten, --minify, "--output=jsonpath={.clusters[0].cluster}"]
    id: [get, namespace/kube-system, "--output=jsonpath={.metadata.uid}"]
  register: identities
  changed_when: false
  check_mode: false

- name: Choose the console's values
  ansible.builtin.set_fact:
    console:
      release: "{{ installed.cmd[3] }}"
      settings: >-
        {{ {'name': installed.cmd[3]} | combine(kept, image_values, {'sites': others + sites}, ingress if console_host else {},
        site_manager_values, recursive=true) }}
  vars:
    kept: "{{ (installed.stdout | from_json or {}) if installed.rc == 0 else {} }}"
    answers: "{{ identities.results | map(attribute='stdout') | batch(2) | list }}"
    known: "{{ kept.sites | default([]) | map(attribute='clusterId') | list }}"
    others: "{{ kept.sites | default([]) }}"
    sites: >-
      {%- set found = [] %}
      {%- for text, uid in answers if uid not in known %}{% set cluster = text | from_json %}
      {%- set _ = found.append({'clusterId': uid, 'server': cluster.server} | combine(
      {'certificateAuthority': cluster['certificate-authority-data'] | b64decode} if 'certificate-authority-data' in cluster else {})) %}
      {%- endfor %}{{ found }}
    ingress: {ingress: {enabled: true, host: "{{ console_host }}", tlsSecret: "{{ console_tls_secret }}"}}

- name: Install the chart site-manager
  kubernetes.core.helm:
    binary_path: "{{ helm_path }}"
    kubeconfig: "{{ kubeconfigs.quorum }}"
    name: "{{ console.release }}"
    chart_ref: "{{ playbook_dir }}/../helm/site-manager"
    release_namespace: "{{ platform_namespace }}"
    release_values: "{{ console.settings }}"

- name: Wait for the console
  ansible.builtin.include_tasks: pods.yml
  vars:
    kubeconfig: "{{ kubeconfigs.quorum }}"
    release: "{{ console.release }}"
    release_namespace: "{{ platform_namespace }}"
  when: not ansible_check_mode
