# For the quorum cluster: lets both sites reach the LINSTOR controller. Piraeus' own Service has only a cluster IP.
# The API has no login, so anyone who can reach it can delete volumes. That includes pods and VM guests, whose traffic
# usually leaves with a node's address. Block its node port in the firewall too, or set spec.apiTLS of the LinstorClusters.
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
    - {name: api, port: 3370}
