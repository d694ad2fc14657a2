---
# Creates the missing objects of manifests in deploy/linstor, in their order. It never changes an object that exists.
# In: target, files, kubeconfigs, and optionally edits (by object name) and words (a text and its replacement). Out: created.
- name: "Create the missing LINSTOR objects: {{ target.name }}"
  ansible.builtin.command:
    argv: [kubectl, "--kubeconfig={{ kubeconfigs[target.role] }}", create, --filename=-]
    stdin: "{{ item | combine((edits | default({}))[item.metadata.name] | default({}), mark, recursive=true) | to_json }}"
  vars:
    mark: {metadata: {annotations: {siterecovery.trilio.io/linstor-layout: "{{ linstor_layout }}"}}}
    paths: "{{ [playbook_dir ~ '/../deploy/linstor/'] | product(files) | map('join') | list }}"
    replacement: "{{ words | default({'': ''}) | dict2items | first }}"
  loop: "{{ query('ansible.builtin.file', *paths) | join('\n---\n') | replace(replacement.key, replacement.value) | from_yaml_all | list }}"
  loop_control: {label: "{{ item.kind }} {{ item.metadata.name }}"}
  register: created
  # Piraeus validates these objects in a webhook, which starts some time after its installation.
  until: created is skipped or created.stderr is not search('failed calling webhook|no matches for kind')
  retries: "{{ (wait_seconds | int / 5) | int }}"
  delay: 5
  changed_when: created.rc == 0
  failed_when: created.rc != 0 and '(AlreadyExists)' not in created.stderr
  when: not ansible_check_mode
