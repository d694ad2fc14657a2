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
    edits: {}
    words: {"image: driver-toolkit": "image: {{ linstor_driver_toolkit[target.name] }}"}

# Only for a new LINSTOR: workloads may have come to depend on the ports of an existing one.
- name: Keep pods away from LINSTOR's ports
  ansible.builtin.include_tasks: linstor-create.yml
  loop: "{{ surveys | selectattr('policy_file') | rejectattr('layouts') | list if linstor_block_ports | bool else [] }}"
  loop_control: {loop_var: target, label: "{{ target.name }}"}
  vars:
    files: ["{{ target.policy_file }}"]
    edits: {}
    words: {"site-recovery, kube-system": "{{ platform_namespace }}, kube-system"}

- name: Warn where LINSTOR's ports stay open
  ansible.builtin.set_fact:
    notices: "{{ notices | default([]) + [say] }}"
  vars:
    unguarded: "{{ surveys | rejectattr('policy_file') | map(attribute='name') | list }}"
    say: >-
      WARNING: Pods on {{ unguarded | join(', ') }} can delete volumes through LINSTOR's ports 3366 and 3370, because the network
      plugin has no cluster-wide policies that this playbook knows. Block the ports or set up TLS; see docs/install/linstor.md
  when: linstor_block_ports | bool and unguarded | length > 0

- name: Create the LINSTOR controller
  ansible.builtin.include_tasks: linstor-create.yml
  vars:
    target: "{{ clusters[0] }}"
    files: ["{{ linstor_layout }}/quorum.yaml", controller-service.yaml]
    edits:
      linstor-controller-external: {spec: {loadBalancerSourceRanges: "{{ linstor_allowed_cidrs }}"}}

- name: Wait for the controller's load balancer
  ansible.builtin.command:
    argv:
      - kubectl
      - --kubeconfig={{ kubeconfigs.quorum }}
      - --namespace=piraeus-datastore
      - get
      - service/linstor-controller-external
      - --output=jsonpath={.status.loadBalancer.ingress[0].hostname} {.status.loadBalancer.ingress[0].ip}
  register: balancer
  until: balancer.stdout | trim | length > 0
  retries: "{{ (wait_seconds | int / 5) | int }}"
  delay: 5
  changed_when: false
  ignore_errors: true
  when: not linstor_endpoint and not ansible_check_mode

- name: Fail if the controller has no address
  ansible.builtin.fail:
    msg: >-
      Service piraeus-datastore/linstor-controller-external on {{ quorum_cluster }} has no load balancer address after
      {{ wait_seconds }} s. Run this playbook again with -e linstor_endpoint=HOST:PORT, an address at which the sites reach that Service
  when: balancer is not skipped and balancer.stdout | trim | length == 0

- name: Create the satellites, storage pools and storage class
  ansible.builtin.include_tasks: linstor-create.yml
  loop: "{{ clusters[1:] }}"
  loop_control: {loop_var: target, label: "{{ target.name }}"}
  vars:
    files: ["{{ target.role }}.yaml", site.yaml, "{{ linstor_layout }}/storage-class.yaml"]
    host: "{{ balancer.stdout | default('pending') | split | first | regex_replace('^(.*:.*)$', '[\\1]') }}"
    edits:
      linstorcluster: {spec: {externalController: {url: "http://{{ linstor_endpoint or host ~ ':3370' }}"}}}
      storage-pool: {spec: {storagePools: ["{{ linstor_pool | combine({'name': 'vms'}) }}"]}}

- name: Create the snapshot class
  ansible.builtin.include_tasks: linstor-create.yml
  loop: "{{ surveys | rejectattr('role', 'equalto', 'quorum') | selectattr('has_snapshots') | list }}"
  loop_control: {loop_var: target, label: "{{ target.name }}"}
  vars:
    files: [snapshot-class.yaml]
    edits: {}

- name: Warn if a site cannot take snapshots
  ansible.builtin.debug:
    msg: >-
      WARNING: {{ item.name }} has no CSI snapshot controller, so snapshots of its VMs save no disks. Install it, and run
      this playbook again (see docs/guides/restore.md)
  loop: "{{ surveys | rejectattr('role', 'equalto', 'quorum') | rejectattr('has_snapshots') | list }}"
  loop_control: {label: "{{ item.name }}"}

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
