---
# Adds or repairs one cluster of an installation:
#   ansible-playbook ansible/deploy-dr-deployment.yml --extra-vars "target_cluster=quorum"
# target_cluster is quorum, or the name of a site. Its kubeconfig is ~/.kube/config-<target_cluster>.
- name: Install Site Recovery on one cluster
  hosts: localhost
  connection: local
  gather_facts: false
  vars_files: [settings.yml]
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    ansible_pipelining: true
    target_cluster: ""
    two_clusters: false
    namespaces: {quorum: "{{ platform_namespace }}", site: "{{ platform_namespace }}"}
    target_role: "{{ 'quorum' if target_cluster in ['quorum', quorum_cluster] else 'site' }}"
  tasks:
    - name: Check the settings
      ansible.builtin.include_tasks: tasks/settings.yml

    - name: Report a missing target_cluster
      ansible.builtin.set_fact:
        findings: "{{ findings + ['target_cluster is missing: add --extra-vars target_cluster=NAME and save its kubeconfig as ~/.kube/config-NAME'] }}"
      when: not target_cluster

    - name: Inspect the cluster
      ansible.builtin.include_tasks: tasks/inspect.yml
      vars:
        cluster: "{{ target_cluster }}"
        cluster_role: "{{ target_role }}"
      when: target_cluster | length > 0 and has_kubectl

    - name: Read the values of the installed release
      ansible.builtin.include_tasks: tasks/values.yml
      vars:
        kubeconfig: "{{ kubeconfigs[target_role] }}"
        release: "{{ 'site-recovery' if target_role == 'quorum' else 'drbd-agent' }}"
      when: findings | length == 0

    # Helm resets any value that an upgrade does not pass again.
    - name: Preserve the installed values
      ansible.builtin.set_fact:
        present_values: "{{ present }}"
      vars:
        present: "{{ installed.stdout | from_json or {} }}"
      when: installed.rc | default(1) == 0

    - name: Check the Kafka settings
      ansible.builtin.include_tasks: tasks/kafka.yml
      when: target_role == 'quorum'

    - name: Stop if a check failed
      ansible.builtin.include_tasks: tasks/stop-on-findings.yml

    - name: Repair network policies
      ansible.builtin.include_tasks: tasks/linstor-policy.yml

    - name: Install the control plane
      ansible.builtin.include_tasks: tasks/quorum.yml
      when: target_role == 'quorum'

    - name: Install the workload cluster components
      ansible.builtin.include_tasks: tasks/site.yml
      vars:
        cluster: "{{ target_cluster }}"
        cluster_role: site
      when: target_role == 'site'
