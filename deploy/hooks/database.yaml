# A job hook that waits until PostgreSQL has replayed its log and accepts writes:
#   {name: database, job: {cronJob: production/check-database}, timeoutSeconds: 600}
# Apply it at both sites, with a Secret whose key uri is postgresql://USER:PASSWORD@HOST/DATABASE.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: check-database
  namespace: production
  annotations:
    siterecovery.trilio.io/hook-for: prod/shop
spec:
  # It never runs by its schedule.
  suspend: true
  schedule: "@yearly"
  jobTemplate:
    spec:
      template:
        metadata:
          # The sidecar of a service mesh would keep the Job from ending.
          labels: {sidecar.istio.io/inject: "false"}
          annotations: {linkerd.io/inject: disabled}
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          # The pod meets the Restricted Pod Security Standard. On OpenShift, remove runAsUser.
          securityContext:
            runAsNonRoot: true
            runAsUser: 999
            seccompProfile: {type: RuntimeDefault}
          containers:
            - name: check
              image: docker.io/library/postgres:17
              command:
                - sh
                - -c
                - until psql "$DATABASE" -Atc 'show transaction_read_only' | grep -qx off; do sleep 2; done
              # Without a request, the hook gets almost no CPU on a node where VMs are booting.
              resources: {requests: {cpu: 100m}}
              securityContext:
                allowPrivilegeEscalation: false
                capabilities: {drop: [ALL]}
              env:
                - {name: PGCONNECT_TIMEOUT, value: "5"}
                - name: DATABASE
                  valueFrom: {secretKeyRef: {name: check-database, key: uri}}
