---
# Creates the control plane's kubeconfig for a site, unless it exists. In: site, kubeconfigs.
- name: "Check for an existing control plane kubeconfig: {{ site.name }}"
  kubernetes.core.k8s_info:
    kubeconfig: "{{ kubeconfigs.quorum }}"
    kind: Secret
    name: "{{ site.role }}-kubeconfig"
    namespace: "dr-{{ deployment }}"
  register: stored

- name: "Create a kubeconfig for the control plane: {{ site.name }}"
  when: (stored.resources | length == 0 or renew_credentials | bool) and not ansible_check_mode
  block:
    # The chart has already created the ServiceAccount and its RBAC rules.
    - name: "Create a token: {{ site.name }}"
      ansible.builtin.command:
        argv:
          - "{{ playbook_dir }}/../deploy/make-kubeconfig"
          - --installed
          - --namespace
          - "{{ namespaces[site.role] }}"
      environment:
        KUBECONFIG: "{{ kubeconfigs[site.role] }}"
      register: made
      changed_when: true
      failed_when: false
      no_log: true

    - name: "Fail if the token could not be created: {{ site.name }}"
      ansible.builtin.fail:
        msg: "Cannot create a control plane kubeconfig for {{ site.name }}: {{ made.stderr }}"
      when: made.rc != 0

    - name: "Store the kubeconfig: {{ site.name }}"
      no_log: true
      kubernetes.core.k8s:
        kubeconfig: "{{ kubeconfigs.quorum }}"
        definition:
          apiVersion: v1
          kind: Secret
          metadata:
            name: "{{ site.role }}-kubeconfig"
            namespace: "dr-{{ deployment }}"
          stringData:
            kubeconfig: "{{ made.stdout }}"
