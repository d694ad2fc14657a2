# A three-tier service over the groups of shop-groups.yaml. Apply it to cluster3. See docs/guides/recovery-plans.md.
apiVersion: siterecovery.trilio.io/v1alpha1
kind: RecoveryPlan
metadata: {name: shop, namespace: dr-prod}
spec:
  rtoSeconds: 300
  stages:
    - name: data
      groups: [{namespace: default, name: crm}]
      after:
        - name: dba
          when: {types: [planned, emergency], targets: [dr]}
          approval: {users: [admin], expectedSeconds: 120}
    - name: app
      groups: [{namespace: default, name: shop}]
    - name: web
      selector: {namespaces: [production], matchLabels: {tier: web}}
  verify:
    - name: checkout
      probe: {vm: production/web-vm-1, http: {port: 80, path: /health}}
