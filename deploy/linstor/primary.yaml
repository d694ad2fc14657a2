# For the primary site: the property by which the storage class spreads replicas.
apiVersion: piraeus.io/v1
kind: LinstorSatelliteConfiguration
metadata:
  name: site
spec:
  properties:
    - {name: Aux/site, value: primary}
