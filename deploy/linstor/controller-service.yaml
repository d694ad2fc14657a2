# For the quorum cluster: lets both sites reach the LINSTOR controller. Piraeus' own Service has only a cluster IP.
apiVersion: v1
kind: Service
metadata:
  name: linstor-controller-external
  namespace: piraeus-datastore
spec:
  type: LoadBalancer
  # Edit: the addresses that the sites' nodes and pods connect from.
  loadBalancerSourceRanges: [192.0.2.0/24]
  selector:
    app.kubernetes.io/component: linstor-controller
  ports:
    - {name: secure-api, port: 3371}
