---
# Installs one LINSTOR cluster on all three clusters from deploy/linstor. In: surveys, kubeconfigs.
- name: Install the Piraeus operator
  ansible.builtin.command:
    argv: [kubectl, "--kubeconfig={{ kubeconfigs[item.role] }}", apply, --server-side, "--filename={{ piraeus_manifest }}"]
  loop: "{{ surveys | rejectattr('has_piraeus') | list }}"
  loop_control: {label: "{{ item.name }}"}
  changed_when: true

- name: Check the Piraeus version
  ansible.builtin.command:
    argv:
      - kubectl
      - --kubeconfig={{ kubeconfigs[item.role] }}
      - get
      - customresourcedefinition/linstorclusters.piraeus.io
      - --ignore-not-found
      - --output=jsonpath={.spec.versions[*].schema.openAPIV3Schema.properties.spec.properties.affinityController.type}
  loop: "{{ surveys | selectattr('has_piraeus') | list if ansible_check_mode else surveys }}"
  loop_control: {label: "{{ item.name }}"}
  register: schemas
  changed_when: false
  check_mode: false

# An older operator has no switch for the affinity controller, which its next upgrade would then start.
- name: Fail if Piraeus is too old
  ansible.builtin.fail:
    msg: >-
      The Piraeus operator on {{ outdated | join(', ') }} is missing or older than 2.10, so LINSTOR was not configured.
      Install 2.10 or later there, and run this playbook again
  vars:
    outdated: "{{ schemas.results | selectattr('stdout', 'equalto', '') | map(attribute='item.name') | list }}"
  when: outdated | length > 0

- name: Provide kernel headers on OpenShift
  ansible.builtin.include_tasks: linstor-create.yml
  loop: "{{ surveys | selectattr('is_openshift') | selectattr('name', 'in', linstor_driver_toolkit) | list }}"
  loop_control: {loop_var: target, label: "{{ target.name }}"}
  vars:
    files: [openshift.yaml]
    words: {"image: driver-toolkit": "image: {{ linstor_driver_toolkit[target.name] }}"}

# Turning TLS on restarts LINSTOR and needs other ports in the firewalls, so that is left to the administrator.
- name: Warn that LINSTOR has no login
  ansible.builtin.set_fact:
    notices: "{{ notices | default([]) + [say] }}"
  vars:
    say: "WARNING: Anyone who reaches LINSTOR's ports 3366 and 3370 can delete volumes. Turn on TLS; see docs/guides/linstor-certificates.md"
  when: surveys | selectattr('plain') | length > 0

- name: Create the controller and the satellites
  ansible.builtin.include_tasks: linstor-cluster.yml
  when: surveys | selectattr('plain') | length == 0

- name: Create the storage and snapshot classes
  ansible.builtin.include_tasks: linstor-classes.yml
  loop: "{{ surveys | rejectattr('role', 'equalto', 'quorum') | list }}"
  loop_control: {loop_var: target, label: "{{ target.name }}"}

- name: Wait until all clusters reach the controller
  ansible.builtin.command:
    argv:
      - kubectl
      - --kubeconfig={{ kubeconfigs[item.role] }}
      - wait
      - linstorclusters.piraeus.io/linstorcluster
      - --for=condition=Available
      - --timeout={{ wait_seconds }}s
  loop: "{{ clusters }}"
  loop_control: {label: "{{ item.name }}"}
  register: available
  changed_when: false
  failed_when: false
  when: not ansible_check_mode

- name: Fail if a cluster does not reach the controller
  ansible.builtin.fail:
    msg: >-
      Piraeus on {{ item.item.name }} has not reached the LINSTOR controller after {{ wait_seconds }} s. To find the cause, run:
      kubectl --kubeconfig {{ kubeconfigs[item.item.role] }} describe linstorcluster. Then run this playbook again
  loop: "{{ available.results | rejectattr('rc', 'undefined') | rejectattr('rc', 'equalto', 0) | list }}"
  loop_control: {label: "{{ item.item.name }}"}

- name: Wait for the satellites and their storage pools
  ansible.builtin.include_tasks: linstor-satellites.yml
  loop: "{{ clusters if linstor_layout == 'tie-breaker' else clusters[1:] }}"
  loop_control: {loop_var: target, label: "{{ target.name }}"}
  when: not ansible_check_mode
