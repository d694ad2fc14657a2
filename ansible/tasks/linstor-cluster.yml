---
# Creates LINSTOR's certificates, its controller and its satellites. In: clusters, surveys, kubeconfigs.
- name: Select a DRBD version without a known loss of data
  ansible.builtin.command:
    argv: "{{ [playbook_dir ~ '/../deploy/linstor/select-drbd', kubeconfigs.quorum, kubeconfigs.primary, kubeconfigs.dr] }}"
  environment: {HELM: "{{ helm_path }}"}
  register: selected
  changed_when: selected.stdout | length > 0

- name: Publish the LINSTOR controller
  ansible.builtin.include_tasks: linstor-create.yml
  vars:
    target: "{{ clusters[0] }}"
    # Someone may have come to depend on the metrics of an existing controller.
    files: "{{ ['controller-service.yaml'] + (['controller-policy.yaml'] if linstor_block_ports | bool and not surveys[0].configured else []) }}"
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

- name: Create LINSTOR at that address
  vars:
    address: "{{ balancer.stdout | default('pending') | split | first }}"
    endpoint: "{{ linstor_endpoint or ('[' ~ address ~ ']' if ':' in address else address) ~ ':3371' }}"
  block:
    # The script prints no key.
    - name: Create LINSTOR's certificates
      ansible.builtin.command:
        argv:
          - "{{ playbook_dir }}/../deploy/linstor/make-certificates"
          - "{{ endpoint | regex_replace(':[0-9]+$', '') | trim('[]') }}"
          - "{{ kubeconfigs.quorum }}"
          - "{{ kubeconfigs.primary }}"
          - "{{ kubeconfigs.dr }}"
      environment: {HELM: "{{ helm_path }}"}
      register: issued
      changed_when: issued.stdout | length > 0
      when: surveys | rejectattr('configured') | length > 0

    - name: Create the LINSTOR controller
      ansible.builtin.include_tasks: linstor-create.yml
      vars:
        target: "{{ clusters[0] }}"
        files: ["{{ linstor_layout }}/quorum.yaml"]

    - name: Create the satellites and storage pools
      ansible.builtin.include_tasks: linstor-create.yml
      loop: "{{ clusters[1:] }}"
      loop_control: {loop_var: target, label: "{{ target.name }}"}
      vars:
        files: ["{{ target.role }}.yaml", site.yaml]
        edits:
          linstorcluster: {spec: {externalController: {url: "https://{{ endpoint }}"}}}
          storage-pool: {spec: {storagePools: ["{{ linstor_pool | combine({'name': 'vms'}) }}"]}}
