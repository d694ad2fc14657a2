---
# Installs Site Recovery on a quorum cluster and two sites, and creates a deployment for them:
#   ansible-playbook site-recovery-infra.yml -e deployment_model=linstor -e primary_cluster=cluster1 \
#     -e dr_cluster=cluster2 -e quorum_cluster=cluster3 -e image_registry=registry.example.com
# See settings.yml for all settings. Use --check --diff to preview changes. The playbook is idempotent.
- name: Install Site Recovery
  hosts: localhost
  connection: local
  gather_facts: false
  vars_files: [settings.yml]
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    ansible_pipelining: true
    # With two clusters, the DR cluster gets both charts, in separate namespaces.
    two_clusters: "{{ deployment_model == 'drbd-operator' and quorum_cluster in ['', dr_cluster] }}"
    namespaces:
      quorum: "{{ platform_namespace }}"
      primary: "{{ platform_namespace }}"
      dr: "{{ platform_namespace }}{{ '-agents' if two_clusters else '' }}"
    clusters:
      - {role: quorum, name: "{{ dr_cluster if two_clusters else quorum_cluster }}"}
      - {role: primary, name: "{{ primary_cluster }}"}
      - {role: dr, name: "{{ dr_cluster }}"}
  tasks:
    - name: Check the settings
      ansible.builtin.include_tasks: tasks/settings.yml

    - name: Report missing cluster names
      ansible.builtin.set_fact:
        findings: "{{ findings + missing }}"
      vars:
        say: '\1_cluster is missing: add -e \1_cluster=NAME and save its kubeconfig as ~/.kube/config-NAME'
        third: '\1. LINSTOR requires a third cluster in addition to the two sites. It runs no VMs, so a single node is enough'
        unnamed: "{{ clusters | selectattr('name', 'equalto', '') | map(attribute='role') | list }}"
        required: "{{ unnamed | difference(['quorum'] if two_clusters else []) }}"
        missing: "{{ required | map('regex_replace', '^(.*)$', say) | map('regex_replace', '^(quorum.*)$', third) | list }}"

    - name: Inspect the clusters
      ansible.builtin.include_tasks: tasks/inspect.yml
      vars:
        cluster: "{{ site.name }}"
        cluster_role: "{{ site.role }}"
      loop: "{{ clusters | rejectattr('name', 'equalto', '') | list }}"
      loop_control: {loop_var: site, label: "{{ site.name }}"}
      when: has_kubectl

    - name: Plan the installation of LINSTOR
      ansible.builtin.include_tasks: tasks/linstor-plan.yml
      when: install_storage | bool and deployment_model == 'linstor' and surveys is defined

    - name: Check the Kafka settings
      ansible.builtin.include_tasks: tasks/kafka.yml

    - name: Stop if a check failed
      ansible.builtin.include_tasks: tasks/stop-on-findings.yml

    - name: Repair network policies
      ansible.builtin.include_tasks: tasks/linstor-policy.yml

    - name: Install LINSTOR
      ansible.builtin.include_tasks: tasks/linstor-install.yml
      when: installs_linstor | default(false)

    - name: Install the control plane
      ansible.builtin.include_tasks: tasks/quorum.yml

    - name: Install the console
      ansible.builtin.include_tasks: tasks/console.yml
      when: install_console | bool

    - name: Install the workload cluster components
      ansible.builtin.include_tasks: tasks/site.yml
      vars:
        cluster: "{{ site.name }}"
        cluster_role: "{{ site.role }}"
      loop: "{{ clusters[1:] }}"
      loop_control: {loop_var: site, label: "{{ site.name }}"}

    - name: Install the DRBD Operator
      ansible.builtin.include_tasks: tasks/drbd-operator.yml
      loop: "{{ clusters[1:] }}"
      loop_control: {loop_var: site, label: "{{ site.name }}"}
      when: install_storage | bool and deployment_model == 'drbd-operator'

    - name: Create the deployment
      ansible.builtin.include_tasks: tasks/deployment.yml

    - name: Configure DRBD Operator replication
      ansible.builtin.include_tasks: tasks/replication.yml
      when: deployment_model == 'drbd-operator'

    - name: Connect the node agents
      ansible.builtin.include_tasks: tasks/agents.yml
      loop: "{{ clusters[1:] }}"
      loop_control: {loop_var: site, label: "{{ site.name }}"}

    - name: Configure pgctl
      ansible.builtin.include_tasks: tasks/pgctl.yml

    # The users of another Kafka may have to be created by hand, which this playbook cannot wait for.
    - name: Wait until the deployment is active
      ansible.builtin.include_tasks: tasks/active.yml
      when: not kafka.bootstrapServers and not ansible_check_mode

    - name: Show the next steps
      ansible.builtin.include_tasks: tasks/next-steps.yml
