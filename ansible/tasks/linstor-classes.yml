---
# Creates the storage class of one site, and the snapshot classes that it can use. In: target (its survey), kubeconfigs.
- name: "Create the storage class and the snapshot class: {{ target.name }}"
  ansible.builtin.include_tasks: linstor-create.yml
  vars:
    files: "{{ [linstor_layout ~ '/storage-class.yaml'] + (['snapshot-class.yaml'] if target.has_snapshots else []) }}"

- name: "Warn if the site cannot take snapshots: {{ target.name }}"
  ansible.builtin.debug:
    msg: >-
      WARNING: {{ target.name }} has no CSI snapshot controller, so snapshots of its VMs save no disks. Install it, and run
      this playbook again (see docs/guides/restore.md)
  when: not target.has_snapshots

- name: "Check for group snapshots: {{ target.name }}"
  ansible.builtin.command:
    argv: "{{ ['kubectl', '--kubeconfig', kubeconfigs[target.role], 'get'] + item }}"
  loop:
    - [customresourcedefinition/volumegroupsnapshotclasses.groupsnapshot.storage.k8s.io, "--output=jsonpath={.spec.versions[?(@.served==true)].name}"]
    - [deployments, --all-namespaces, "--output=jsonpath={.items[*].spec.template.spec.containers[?(@.name=='snapshot-controller')].args}"]
  loop_control: {label: "{{ item[0] }}"}
  register: support
  changed_when: false
  check_mode: false
  when: target.has_group_snapshots

# With the class but without the feature gate, snapshots would be attempted, and never finish.
- name: "Enable group snapshots: {{ target.name }}"
  when:
    - target.has_group_snapshots
    - "'v1' in support.results[0].stdout.split() and 'CSIVolumeGroupSnapshot=true' in support.results[1].stdout"
  block:
    - name: "Create the group snapshot class: {{ target.name }}"
      ansible.builtin.include_tasks: linstor-create.yml
      vars:
        files: [group-snapshot-class.yaml]

    # It looks for the API of group snapshots only when it starts.
    - name: "Restart the Piraeus operator: {{ target.name }}"  # noqa: no-handler
      ansible.builtin.command:
        argv:
          - kubectl
          - --kubeconfig={{ kubeconfigs[target.role] }}
          - --namespace=piraeus-datastore
          - rollout
          - restart
          - deployment
          - --selector=app.kubernetes.io/component=piraeus-operator
      changed_when: true
      when: created is changed and target.has_piraeus
