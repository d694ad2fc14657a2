# Measures what a pod in the test's namespace can connect to. It sends no data.
# Arguments: seconds for the network plugin to apply the policy, file for the result, resolv.conf, the kubelet's port.
# Ends with 0 if the API service is blocked, 3 if it is reachable, and 2 if that cannot be told.
result=$2
finish() { printf %s "$2" >"$result"; exit "$1"; }
reaches() {
  error=$(LC_ALL=C timeout 2 bash -c 'exec 3<>"/dev/tcp/$1/$2"' connect "$1" "$2" 2>&1) && return
  # Only a timeout or a failed connect shows a block. A missing program must not look like one.
  case "$?: $error" in
    "124: "* | "143: "* | *": connect: "*) return 1 ;;
  esac
  finish 2 "cannot try a connection: $error"
}
[ -n "$KUBERNETES_SERVICE_HOST" ] || finish 2 "the pod has no KUBERNETES_SERVICE_HOST"
# One lost packet is no block.
blocked=0
while [ "$blocked" -lt 2 ]; do
  if reaches "$KUBERNETES_SERVICE_HOST" "$KUBERNETES_SERVICE_PORT"; then
    [ "$SECONDS" -lt "$1" ] || finish 3 "a pod reached the Kubernetes API service"
    blocked=0
    sleep 1
  else
    blocked=$((blocked + 1))
  fi
done
open=
[ -n "$NODE_IP" ] && reaches "$NODE_IP" "$4" && open="their own node"
while read -r key server _; do
  [ "$key" = nameserver ] || continue
  reaches "$server" 53 && open="${open:+$open and }DNS"
  break
done <"$3"
finish 0 "${open:+the copies can reach $open}"
