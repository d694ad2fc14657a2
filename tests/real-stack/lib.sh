# shellcheck shell=bash
# Shared by the scripts in this folder, each of which sets $usage before it sources this file.
# Your own scripts can source it for k, on and inside.
#
# Every address exists only in the network namespace $NS, which has no route out. README.md lists them.
set -euo pipefail

die() {
    printf '%s\n' "$@" >&2
    exit 1
}

usage_error() {
    printf '%s\n' "$1" "${usage:-}" >&2
    exit 2
}

if [ -n "${usage:-}" ] && [[ ${1:-} =~ ^(-h|--help)$ ]]; then
    echo "$usage"
    exit 0
fi
[[ ${STACK:-} == /* ]] || die "Set STACK to the absolute path of a work folder. See tests/real-stack/README.md."

HERE=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
export STACK
export NS=${NS:-srstack}
export NAMESPACE=${NAMESPACE:-app}
export PATH=$STACK/k8s/bin:$PATH

# need_arguments GIVEN LEAST [MOST]
need_arguments() {
    [ "$1" -ge "$2" ] || usage_error "An argument is missing."
    [ "$1" -le "${3:-$2}" ] || usage_error "There are too many arguments."
}

need_root() {
    [ "$(id -u)" = 0 ] || die "Run this as root. The stack needs mounts and a network namespace."
}

need_programs() {
    local program
    for program in "$@"; do
        command -v "$program" >/dev/null ||
            die "$program is not on the PATH. See the prerequisites in $HERE/README.md."
    done
}

# need_file PATH ADVICE
need_file() {
    [ -e "$1" ] || die "$1 does not exist. $2"
}

need_cluster_number() {
    [[ $1 == [123] ]] || usage_error "The cluster must be 1, 2 or 3, but is '$1'."
}

need_site_number() {
    [[ $1 == [12] ]] || usage_error "The site must be 1 or 2, but is '$1'."
}

need_node_name() {
    [[ $1 == cluster[123]-node[1-9] ]] ||
        usage_error "A node is named clusterN-nodeM, with N from 1 to 3 and M from 1 to 9, but this one is '$1'."
}

need_running_cluster() {
    need_cluster_number "$1"
    need_root
    alive "c$1-api" || die "cluster$1 is off. Run: $HERE/cluster $1 on"
}

# Runs a command in the stack's network.
inside() {
    ip netns exec "$NS" "$@"
}

# k N ARGUMENT...: runs kubectl as the administrator of clusterN.
k() {
    inside kubectl --kubeconfig "$STACK/cluster$1/admin.kubeconfig" "${@:2}"
}

# on NODE COMMAND: runs a shell command on a node, with its output and its exit code.
# Returns 255 if the node does not answer within $ON_S seconds.
on() {
    local node=$1 answer
    shift
    answer=$(printf '( %s\n) </dev/null 2>&1; echo "#rc$?"\n' "$*" |
        inside socat -t "${ON_S:-300}" - "TCP:$(node_address "$node"):2222,connect-timeout=5") || return 255
    printf '%s' "${answer%#rc*}"
    [[ $answer == *'#rc'* ]] || return 255
    return "${answer##*#rc}"
}

cluster_of() {
    echo "${1:7:1}"
}

node_address() {
    echo "10.77.0.$(cluster_of "$1")${1: -1}"
}

create_namespace() {
    k "$1" create namespace "$2" --dry-run=client -o yaml | k "$1" apply -f - >/dev/null
}

# render FILE [NAME=VALUE]...: prints a file of this folder, with each ${NAME} replaced.
render() {
    local text setting
    text=$(<"$HERE/$1")
    for setting in "${@:2}"; do
        text=${text//"\${${setting%%=*}}"/"${setting#*=}"}
    done
    printf '%s\n' "$text"
}

alive() {
    [ -s "$STACK/run/$1.pid" ] && kill -0 "$(<"$STACK/run/$1.pid")" 2>/dev/null
}

# spawn NAME COMMAND...: starts a process that outlives the script, unless it is already running.
spawn() {
    local name=$1
    shift
    if alive "$name"; then
        return
    fi
    mkdir -p "$STACK/run" "$STACK/log"
    setsid nohup ip netns exec "$NS" "$@" </dev/null >>"$STACK/log/$name.log" 2>&1 &
    echo $! >"$STACK/run/$name.pid"
}

# Stands for a power cut, so the processes get no chance to clean up.
halt() {
    local name
    for name in "$@"; do
        if alive "$name"; then
            kill -KILL "$(<"$STACK/run/$name.pid")"
        fi
        rm -f "$STACK/run/$name.pid"
    done
}

# Adds an address that a process on this machine serves.
address() {
    inside ip addr replace "$1/32" dev br0
}

# certificate CA-FOLDER NAME SUBJECT EXTENSIONS: issues NAME.crt and NAME.key, unless they exist.
certificate() {
    local folder=$1 name=$2 subject=$3 extensions=$4 output
    if [ -s "$folder/$name.crt" ]; then
        return
    fi
    openssl ecparam -name prime256v1 -genkey -noout -out "$folder/$name.key"
    output=$(openssl req -new -key "$folder/$name.key" -subj "$subject" |
        openssl x509 -req -days 365 -CA "$folder/ca.crt" -CAkey "$folder/ca.key" -CAcreateserial \
            -extfile <(printf '%b\n' "$extensions") -out "$folder/$name.crt" 2>&1) ||
        die "Cannot issue $folder/$name.crt:" "$output"
}

# kubeconfig N NAME SUBJECT: writes $STACK/clusterN/NAME.kubeconfig, which refers to no other file.
kubeconfig() {
    local cluster=$1 name=$2 subject=$3 folder=$STACK/cluster$1
    certificate "$folder" "$name" "$subject" extendedKeyUsage=clientAuth
    render manifests/kubeconfig.json "N=$cluster" "USER=$name" \
        "CA=$(base64 -w0 "$folder/ca.crt")" \
        "CERTIFICATE=$(base64 -w0 "$folder/$name.crt")" \
        "KEY=$(base64 -w0 "$folder/$name.key")" >"$folder/$name.kubeconfig"
}
