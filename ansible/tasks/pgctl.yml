---
# Registers the clusters with pgctl, unless it is configured for others. It writes pgctl's files itself, so that the
# playbook needs no JDK. In: clusters, kubeconfigs. Out: notices.
- name: Register the clusters with pgctl
  vars:
    folder: "{{ lookup('ansible.builtin.env', 'PGCTL_HOME') or '~/.kube/pgctl' | expanduser }}"
    used: "{{ clusters[1:] if two_clusters else clusters }}"
    wanted: "{{ used | map(attribute='role') | map('upper') | zip(used | map(attribute='name')) | map('join', '_CLUSTER=') | list }}"
    lines: "{{ lookup('ansible.builtin.file', folder ~ '/config').splitlines() if (folder ~ '/config') is file else [] }}"
    foreign: "{{ lines | select('search', '^[^#]*_CLUSTER *= *[^ #]') | difference(wanted) }}"
  block:
    - name: Leave another configuration of pgctl alone
      ansible.builtin.set_fact:
        notices: "{{ notices | default([]) + [say] }}"
      vars:
        say: >-
          pgctl is configured for other clusters, which was not changed. To switch, run: bin/pgctl init
          {% for one in used %}--{{ one.role }} {{ one.name }} {% endfor %}
      when: foreign | length > 0

    - name: Write pgctl's configuration
      ansible.builtin.lineinfile:
        path: "{{ folder }}/config"
        regexp: "^{{ item | split('=') | first }}="
        line: "{{ item }}"
        create: true
        mode: "0600"
      loop: "{{ wanted | difference(lines) }}"
      when: foreign | length == 0

    # pgctl reads the file .origin to notice that its copy is outdated.
    - name: Copy the kubeconfigs
      ansible.builtin.copy:
        dest: "{{ folder }}/{{ item[0].name }}.{{ item[1] }}"
        content: "{{ kubeconfigs[item[0].role] if item[1] == 'origin' else lookup('ansible.builtin.pipe', flatten) }}"
        mode: "0600"
      vars:
        flatten: kubectl config view --raw --flatten --kubeconfig {{ kubeconfigs[item[0].role] | quote }}
      loop: "{{ used | product(['origin', 'kubeconfig']) | list }}"
      no_log: true
      when: foreign | length == 0 and (folder ~ '/' ~ item[0].name ~ '.kubeconfig') is not file and not ansible_check_mode
