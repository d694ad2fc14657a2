# Roles for users and their tools. Bind viewer, approver, operator and tenant-admin with a RoleBinding in dr-<deployment>, which
# limits them to that deployment. Bind platform-admin with a ClusterRoleBinding.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: siterecovery-viewer
rules:
  - apiGroups: [siterecovery.trilio.io]
    resources: [protectiongroups, failovers, testfailovers, groupownerships, protectionzones]
    verbs: [get, list, watch]
  - apiGroups: [dr.linstor.io]
    resources: [drlinstorprotectiongroups, drlinstorfailovers]
    verbs: [get, list, watch]
  - apiGroups: [""]
    resources: [events]
    verbs: [get, list, watch]
  - apiGroups: [siterecovery.trilio.io]
    resources: [protectionrequests, drbdreplicationpolicies]
    verbs: [get, list, watch]
  - apiGroups: [drbd.io]
    resources: [drbdvolumes]
    verbs: [get, list, watch]
  - apiGroups: [drbd.io]
    resources: [drbdioprotectionrequests, drbdioreplicationpolicies]
    verbs: [get, list, watch]
  - apiGroups: [siterecovery.trilio.io]
    resources: [recoveryplans, recoveryruns, recoverydecisions]
    verbs: [get, list, watch]
---
# Answers recovery runs that are waiting, and cannot start one.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: siterecovery-approver
rules:
  - apiGroups: [siterecovery.trilio.io]
    resources: [recoveryplans, recoveryruns, recoverydecisions]
    verbs: [get, list, watch]
  - apiGroups: [siterecovery.trilio.io]
    resources: [recoverydecisions]
    verbs: [create]
  - apiGroups: [siterecovery.trilio.io]
    resources: [failovers]
    verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: siterecovery-operator
rules:
  - apiGroups: [siterecovery.trilio.io]
    resources: [protectiongroups, failovers, testfailovers, groupownerships, protectionzones]
    verbs: [get, list, watch]
  - apiGroups: [dr.linstor.io]
    resources: [drlinstorprotectiongroups, drlinstorfailovers]
    verbs: [get, list, watch]
  - apiGroups: [""]
    resources: [events]
    verbs: [get, list, watch]
  # Create, cancel and delete Failovers and TestFailovers.
  - apiGroups: [siterecovery.trilio.io]
    resources: [failovers, testfailovers]
    verbs: [create, patch, update, delete]
  - apiGroups: [dr.linstor.io]
    resources: [drlinstorfailovers]
    verbs: [create, patch, update, delete]
  - apiGroups: [siterecovery.trilio.io]
    resources: [protectionzones/cordon]
    verbs: [update]
  - apiGroups: [siterecovery.trilio.io]
    resources: [protectionrequests, drbdreplicationpolicies]
    verbs: [get, list, watch]
  - apiGroups: [drbd.io]
    resources: [drbdvolumes]
    verbs: [get, list, watch]
  - apiGroups: [drbd.io]
    resources: [drbdioprotectionrequests, drbdioreplicationpolicies]
    verbs: [get, list, watch]
  - apiGroups: [siterecovery.trilio.io]
    resources: [recoveryplans, recoveryruns, recoverydecisions]
    verbs: [get, list, watch]
  - apiGroups: [siterecovery.trilio.io]
    resources: [recoveryruns]
    verbs: [create, patch, update, delete]
  - apiGroups: [siterecovery.trilio.io]
    resources: [recoverydecisions]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: siterecovery-tenant-admin
rules:
  - apiGroups: [siterecovery.trilio.io]
    resources: [protectiongroups, failovers, testfailovers]
    verbs: [get, list, watch, create, patch, update, delete]
  - apiGroups: [siterecovery.trilio.io]
    resources: [groupownerships]
    verbs: [get, list, watch]
  - apiGroups: [siterecovery.trilio.io]
    resources: [protectionzones]
    verbs: [get, list, watch, patch, update]
  - apiGroups: [siterecovery.trilio.io]
    resources: [protectionzones/cordon, protectionzones/credentials]
    verbs: [update]
  - apiGroups: [dr.linstor.io]
    resources: [drlinstorprotectiongroups, drlinstorfailovers]
    verbs: [get, list, watch, create, patch, update, delete]
  - apiGroups: [""]
    resources: [events]
    verbs: [get, list, watch]
  # The credential for consumers of the event stream.
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [kafka-reader]
    verbs: [get]
  - apiGroups: [siterecovery.trilio.io]
    resources: [protectionrequests, drbdreplicationpolicies]
    verbs: [get, list, watch, create, patch, update, delete]
  - apiGroups: [drbd.io]
    resources: [drbdvolumes]
    verbs: [get, list, watch]
  - apiGroups: [drbd.io]
    resources: [drbdioprotectionrequests, drbdioreplicationpolicies]
    verbs: [get, list, watch, create, patch, update, delete]
  - apiGroups: [siterecovery.trilio.io]
    resources: [recoveryplans, recoveryruns, recoverydecisions]
    verbs: [get, list, watch, create, patch, update, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: siterecovery-platform-admin
rules:
  - apiGroups: [siterecovery.trilio.io]
    resources: [protectionzones]
    verbs: [get, list, watch, create, patch, update, delete]
  - apiGroups: [siterecovery.trilio.io]
    resources: [protectionzones/cordon, protectionzones/credentials, protectionzones/terms]
    verbs: [update]
  - apiGroups: [siterecovery.trilio.io]
    resources: [protectiongroups, failovers, testfailovers, groupownerships]
    verbs: [get, list, watch]
  - apiGroups: [siterecovery.trilio.io]
    resources: [recoveryplans, recoveryruns, recoverydecisions]
    verbs: [get, list, watch]
