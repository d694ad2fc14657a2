---
# debug prints one finding per line, which fail does not.
- name: List the failed checks
  ansible.builtin.debug:
    msg: "{{ findings | unique }}"
  when: findings | length > 0

- name: Stop before making changes
  ansible.builtin.fail:
    msg: "Nothing was changed. Fix the problems listed above and run the playbook again."
  when: findings | length > 0
