{{- $name := .Values.name | default "site-manager" }}
{{- /* The tenant-manager creates the Secrets siterecovery-*. */}}
{{- $issued := not (or .Values.certificateSecret .Values.allowPlainHttp) }}
{{- $certificate := ternary "siterecovery-console-tls" .Values.certificateSecret $issued }}
{{- $scheme := ternary "HTTP" "HTTPS" (empty $certificate) }}
{{- /* The Service tenant-manager serves only TLS, and no public CA signs its name. */}}
{{- $url := .Values.api.url }}
{{- $ca := .Values.api.caSecret }}
{{- if regexMatch "^https?://tenant-manager(\\.[^.]+(\\.svc(\\.cluster\\.local)?)?)?:8080/?$" $url }}
{{- $url = replace "http://" "https://" $url }}
{{- $ca = $ca | default "siterecovery-ca" }}
{{- end }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "site-manager.labels" . | nindent 4 }}
spec:
  # Sessions are kept in memory, so replicas could not share them.
  replicas: 1
  selector:
    matchLabels: {{- include "site-manager.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "site-manager.labels" . | nindent 8 }}
    spec:
      # Site Manager uses the token of the logged-in user and needs none of its own.
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 10
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      securityContext:
        runAsNonRoot: true
        {{- /* OpenShift assigns each namespace a UID range and rejects other UIDs. */}}
        {{- if not (.Capabilities.APIVersions.Has "security.openshift.io/v1") }}
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        {{- end }}
        seccompProfile:
          type: RuntimeDefault
      {{- with .Values.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: site-manager
          image: {{ with .Values.global.imageRegistry }}{{ trimSuffix "/" . }}/{{ end }}{{ .Values.image.repository }}{{ if .Values.image.digest }}@{{ .Values.image.digest }}{{ else }}:{{ .Values.image.tag | default .Chart.AppVersion }}{{ end }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          env:
            - name: SITE_RECOVERY_API_URL
              value: {{ $url | quote }}
            - name: SITE_RECOVERY_HTTP_HOST
              {{- if $issued }}
              valueFrom:
                fieldRef: {fieldPath: status.podIP}
            # kubectl port-forward is encrypted up to this address, and a browser would not trust the certificate.
            - name: SITE_RECOVERY_HTTP_LOOPBACK_HOST
              value: 127.0.0.1
              {{- else }}
              value: 0.0.0.0
              {{- end }}
            # Directory with this cluster's CA certificate. The API server's address comes from the pod's environment.
            - name: SITE_RECOVERY_QUORUM_KUBECONFIG
              value: /etc/site-recovery/quorum
            {{- if $ca }}
            - name: SITE_RECOVERY_API_CA_FILE
              value: /etc/site-recovery/api/ca.crt
            {{- end }}
            {{- with .Values.sites }}
            - name: SITE_RECOVERY_SITES
              value: {{ toJson . | quote }}
            {{- end }}
            {{- with .Values.oidc }}
            {{- if .issuer }}
            - name: SITE_RECOVERY_OIDC_ISSUER
              value: {{ .issuer | quote }}
            - name: SITE_RECOVERY_OIDC_CLIENT_ID
              value: {{ required "oidc.clientId is missing: set it to the OIDC client ID that the API server uses (--oidc-client-id)" .clientId | quote }}
            - name: SITE_RECOVERY_OIDC_SCOPES
              value: {{ .scopes | quote }}
            {{- if .clientSecret }}
            - name: SITE_RECOVERY_OIDC_CLIENT_SECRET
              valueFrom:
                secretKeyRef: {name: {{ .clientSecret }}, key: client-secret}
            {{- end }}
            {{- with .proxy }}
            - name: SITE_RECOVERY_OIDC_PROXY
              value: {{ . | quote }}
            {{- end }}
            {{- if .caSecret }}
            - name: SITE_RECOVERY_OIDC_CA_FILE
              value: /etc/site-recovery/oidc/ca.crt
            {{- end }}
            {{- end }}
            {{- end }}
            {{- if $certificate }}
            - name: SITE_RECOVERY_HTTP_CERTIFICATE_FILE
              value: /etc/site-recovery/certificate/tls.crt
            - name: SITE_RECOVERY_HTTP_KEY_FILE
              value: /etc/site-recovery/certificate/tls.key
            {{- end }}
          ports:
            - {name: http, containerPort: 8080}
          resources:
            requests: {cpu: {{ .Values.cpu }}, memory: {{ .Values.memory }}}
            limits: {memory: {{ .Values.memory }}}
          startupProbe:
            httpGet: {path: /healthz, port: http, scheme: {{ $scheme }}}
            periodSeconds: 2
            failureThreshold: 60
          livenessProbe:
            httpGet: {path: /healthz, port: http, scheme: {{ $scheme }}}
            timeoutSeconds: 5
            failureThreshold: 6
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            - {name: quorum, mountPath: /etc/site-recovery/quorum, readOnly: true}
            {{- if $ca }}
            - {name: api, mountPath: /etc/site-recovery/api, readOnly: true}
            {{- end }}
            {{- if .Values.oidc.caSecret }}
            - {name: oidc, mountPath: /etc/site-recovery/oidc, readOnly: true}
            {{- end }}
            {{- if $certificate }}
            - {name: certificate, mountPath: /etc/site-recovery/certificate, readOnly: true}
            {{- end }}
      volumes:
        - name: tmp
          emptyDir: {sizeLimit: 64Mi}
        - name: quorum
          configMap: {name: kube-root-ca.crt}
        {{- if $ca }}
        - name: api
          secret: {secretName: {{ $ca }}}
        {{- end }}
        {{- if .Values.oidc.caSecret }}
        - name: oidc
          secret: {secretName: {{ .Values.oidc.caSecret }}}
        {{- end }}
        {{- if $certificate }}
        - name: certificate
          secret: {secretName: {{ $certificate }}}
        {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "site-manager.labels" . | nindent 4 }}
spec:
  selector: {{- include "site-manager.selector" . | nindent 4 }}
  ports:
    - {name: http, port: 8080, targetPort: http{{ if $certificate }}, appProtocol: https{{ end }}}
{{- if .Values.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "site-manager.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "site-manager.selector" . | nindent 6 }}
  policyTypes: [Ingress, Egress]
  ingress:
    - ports: [{protocol: TCP, port: 8080}]
  egress:
    # DNS. On OpenShift the DNS pods listen on 5353.
    - ports: [{protocol: UDP, port: 53}, {protocol: TCP, port: 53}, {protocol: UDP, port: 5353}]
    # The APIs can have any address and port, except the cloud metadata addresses.
    - to:
        - namespaceSelector: {}
        - ipBlock: {cidr: 0.0.0.0/0, except: [169.254.0.0/16]}
        - ipBlock: {cidr: "::/0", except: ["fe80::/10", "fd00:ec2::/32"]}
      # All TCP ports. Some network plugins would open only the first port of a range.
      ports: [{protocol: TCP}]
{{- if .Capabilities.APIVersions.Has "cilium.io/v2/CiliumNetworkPolicy" }}
---
# Cilium does not apply CIDR rules to pods or nodes, and API servers often run on nodes.
apiVersion: cilium.io/v2
kind: CiliumNetworkPolicy
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "site-manager.labels" . | nindent 4 }}
spec:
  endpointSelector:
    matchLabels: {{- include "site-manager.selector" . | nindent 6 }}
  egress:
    - toEntities: [cluster, kube-apiserver]
{{- end }}
{{- end }}
{{- if .Values.ingress.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "site-manager.labels" . | nindent 4 }}
  {{- $annotations := deepCopy (.Values.ingress.annotations | default dict) }}
  {{- if $certificate }}
  {{- /* Ingress controllers use plain HTTP to the pod by default. */}}
  {{- $annotations = merge $annotations (dict "nginx.ingress.kubernetes.io/backend-protocol" "HTTPS" "route.openshift.io/termination" "reencrypt") }}
  {{- end }}
  {{- if $issued }}
  {{- $annotations = merge $annotations (dict
    "nginx.ingress.kubernetes.io/proxy-ssl-secret" (printf "%s/%s" .Release.Namespace $certificate)
    "nginx.ingress.kubernetes.io/proxy-ssl-name" "site-manager"
    "nginx.ingress.kubernetes.io/proxy-ssl-verify" "on"
    "route.openshift.io/destination-ca-certificate-secret" $certificate) }}
  {{- end }}
  {{- with $annotations }}
  annotations:
    {{- range $key, $value := . }}
    {{ $key | quote }}: {{ $value | quote }}
    {{- end }}
  {{- end }}
spec:
  {{- with .Values.ingress.className }}
  ingressClassName: {{ . }}
  {{- end }}
  rules:
    - host: {{ required "ingress.host is missing: set it to Site Manager's host name, for example --set ingress.host=site-manager.example.com" .Values.ingress.host }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service:
                name: {{ $name }}
                port: {name: http}
  {{- /* Without a Secret, the controller uses its default certificate. OpenShift does so for the annotation alone. */}}
  {{- if or .Values.ingress.tlsSecret (not (or .Values.allowPlainHttp (.Capabilities.APIVersions.Has "route.openshift.io/v1"))) }}
  tls:
    - hosts: [{{ .Values.ingress.host }}]
      {{- with .Values.ingress.tlsSecret }}
      secretName: {{ . }}
      {{- end }}
  {{- end }}
{{- end }}
