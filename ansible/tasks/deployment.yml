---
# Creates the deployment declaratively on the quorum cluster, as described in docs/guides/gitops.md.
- name: Create the deployment's namespace
  kubernetes.core.k8s:
    kubeconfig: "{{ kubeconfigs.quorum }}"
    definition:
      apiVersion: v1
      kind: Namespace
      metadata:
        name: "dr-{{ deployment }}"
        labels:
          siterecovery.trilio.io/deployment: "{{ deployment }}"
        annotations: >-
          {{ ({'siterecovery.trilio.io/allowed-cidrs': allowed_cidrs | join(',')} if allowed_cidrs else {})
          | combine({'siterecovery.trilio.io/platform-site': 'true'} if two_clusters else {}) }}

- name: Give the control plane access to both sites
  ansible.builtin.include_tasks: access.yml
  loop:
    - {role: primary, name: "{{ primary_cluster }}"}
    - {role: dr, name: "{{ dr_cluster }}"}
  loop_control:
    loop_var: site
    label: "{{ site.name }}"

- name: Check for an existing ProtectionZone
  kubernetes.core.k8s_info:
    kubeconfig: "{{ kubeconfigs.quorum }}"
    api_version: siterecovery.trilio.io/v1alpha1
    kind: ProtectionZone
    name: "{{ deployment }}"
    namespace: "dr-{{ deployment }}"
  register: existing_zone

- name: Apply the ProtectionZone
  kubernetes.core.k8s:
    kubeconfig: "{{ kubeconfigs.quorum }}"
    definition:
      apiVersion: siterecovery.trilio.io/v1alpha1
      kind: ProtectionZone
      metadata:
        name: "{{ deployment }}"
        namespace: "dr-{{ deployment }}"
      spec: >-
        {{ spec | combine({'namespaces': deployment_namespaces} if deployment_namespaces else {})
        | combine({'acceptedDrbdVersions': accepted_drbd_versions} if accepted_drbd_versions else {})
        | combine({'drbdActions': drbd_actions or 'Agent'} if drbd_actions or not existing_zone.resources else {}) }}
  register: applied
  # Before the first installation, --check finds neither the CRD nor the namespace.
  failed_when: applied is failed and not (ansible_check_mode and applied.msg is search('exact match|not found'))
  vars:
    spec:
      primary: {name: "{{ primary_cluster }}"}
      dr: {name: "{{ dr_cluster }}"}
      storageModel: "{{ deployment_model }}"
