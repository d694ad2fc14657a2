# See README.md or values.schema.json for a description of each value.
global:
  imageRegistry: ""
imagePullSecrets: []
name: site-manager

api:
  url: https://tenant-manager:8080
  caSecret: ""

oidc:
  issuer: ""
  clientId: ""
  clientSecret: ""
  scopes: openid profile email
  caSecret: ""
  proxy: ""

sites: []

certificateSecret: ""
allowPlainHttp: false
image:
  repository: site-recovery/site-manager
  tag: ""
  digest: ""
memory: 320Mi
cpu: 100m
nodeSelector:
  kubernetes.io/os: linux
tolerations: []

ingress:
  enabled: false
  className: ""
  host: ""
  tlsSecret: ""
  annotations: {}

networkPolicy:
  enabled: true
