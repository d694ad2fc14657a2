# values.schema.json describes each value; README.md has them as a table.
global:
  imageRegistry: ""
imagePullSecrets: []

api:
  url: http://tenant-manager:8080
  caSecret: ""

oidc:
  issuer: ""
  clientId: ""
  clientSecret: ""
  scopes: openid profile email
  caSecret: ""

certificateSecret: ""
image:
  repository: site-recovery/site-manager
  tag: ""
  digest: ""
memory: 320Mi
cpu: 50m
nodeSelector: {}
tolerations: []

ingress:
  enabled: false
  className: ""
  host: ""
  tlsSecret: ""

networkPolicy:
  enabled: true
