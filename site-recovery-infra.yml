---
# Entry point at the path that the product documentation uses.
- name: Install Site Recovery
  ansible.builtin.import_playbook: ansible/site-recovery-infra.yml
