---
# Reads the values of a release in the platform's namespace. In: kubeconfig, release. Out: installed, with rc 0 if it exists.
- name: Read the values of the release {{ release }}
  ansible.builtin.command:
    argv: ["{{ helm_path }}", get, values, "{{ release }}", "--kubeconfig={{ kubeconfig }}", "--namespace={{ platform_namespace }}", --output=json]
  register: installed
  changed_when: false
  failed_when: "installed.rc != 0 and 'release: not found' not in installed.stderr"
  check_mode: false
