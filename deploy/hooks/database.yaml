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
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          containers:
            - name: check
              image: docker.io/library/postgres:17
              command:
                - sh
                - -c
                - until psql "$DATABASE" -Atc 'show transaction_read_only' | grep -qx off; do sleep 2; done
              # Without a request, the hook gets almost no CPU on a node where VMs are booting.
              resources: {requests: {cpu: 100m}}
              env:
                - {name: PGCONNECT_TIMEOUT, value: "5"}
                - name: DATABASE
                  valueFrom: {secretKeyRef: {name: check-database, key: uri}}
