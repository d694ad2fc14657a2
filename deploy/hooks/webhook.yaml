# An http hook: {name: balancer, http: {secret: production/balancer}, retries: 3}
# Apply it at both sites. The URL's address must be within the deployment's hook-cidrs.
# The request is a POST with the header Idempotency-Key, and a body such as:
#   {"plan": "shop", "run": "shop-1", "type": "planned", "source": "east", "target": "west",
#    "step": "balancer", "attempt": 1, "idempotencyKey": "<uid of the run>/balancer"}
apiVersion: v1
kind: Secret
metadata:
  name: balancer
  namespace: production
  annotations:
    siterecovery.trilio.io/hook-for: prod/shop
stringData:
  # With https, the optional key token is sent as a bearer token, and ca.crt replaces the public CAs.
  url: https://balancer.example.com/switch
