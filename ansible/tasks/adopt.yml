---
# Lets Helm adopt chart objects that were applied manually, which is common for CRDs.
# In: kubeconfig, release, release_namespace, chart, release_values.
- name: Check for an existing release
  kubernetes.core.helm_info:
    binary_path: "{{ helm_path }}"
    kubeconfig: "{{ kubeconfig }}"
    release_name: "{{ release }}"
    release_namespace: "{{ release_namespace }}"
  register: present

- name: Adopt manually applied objects
  when: present.status is not defined and not ansible_check_mode
  block:
    - name: Render the chart
      ansible.builtin.command:
        argv:
          - "{{ helm_path }}"
          - template
          - "{{ release }}"
          - "{{ chart }}"
          - --dry-run=server
          - --kubeconfig={{ kubeconfig }}
          - --namespace={{ release_namespace }}
          - --values=-
        stdin: "{{ release_values | to_json }}"
      register: rendered
      changed_when: false

    # kubectl reports an error for each object that does not exist yet, which is expected.
    - name: Mark existing objects as managed by Helm
      ansible.builtin.command:
        argv: "{{ ['kubectl', '--kubeconfig', kubeconfig] + item + ['--overwrite', '-f', '-'] }}"
        stdin: "{{ rendered.stdout }}"
      loop:
        - [label, app.kubernetes.io/managed-by=Helm]
        - [annotate, "meta.helm.sh/release-name={{ release }}", "meta.helm.sh/release-namespace={{ release_namespace }}"]
      loop_control: {label: "{{ item[0] }}"}
      register: marked
      changed_when: marked.stdout | length > 0
      failed_when: false
