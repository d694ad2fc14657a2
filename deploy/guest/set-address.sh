#!/bin/sh
# Gives a Linux guest the address of the site where it runs. Run it at every boot, after the network is up.
# It reads the ConfigMap disk with the volume label siteaddr. See docs/guides/guest-addresses.md.
# It uses only what BusyBox has too.
set -eu

fail() {
    echo "set-address: $*" >&2
    exit 1
}

# A value from a file or a YAML block ends with a line break, which may be that of Windows.
setting() {
    [ ! -f "$disk/$1" ] || tr -d '[:space:]' <"$disk/$1"
}

disk=$(mktemp -d)
trap 'umount "$disk" 2>/dev/null || true; rmdir "$disk"' EXIT
mount -o ro LABEL=siteaddr "$disk" || fail "cannot mount the disk with the label siteaddr. Attach the ConfigMap to the VM"
mac=$(setting mac) address=$(setting address) gateway=$(setting gateway)
[ -n "$mac" ] || fail "the ConfigMap has no key 'mac'. Set it to the interface's macAddress"
case $address in
    *.*/*) ;;
    *) fail "the ConfigMap's address is '$address'. Set it to an IPv4 address with a prefix length, such as 10.1.0.7/24" ;;
esac

device=$(grep -ilxF "$mac" /sys/class/net/*/address | cut -d/ -f5 | head -n 1)
[ -n "$device" ] || fail "no interface has the MAC address $mac. Set it as the interface's macAddress in the VM"

ip -4 address flush dev "$device"
ip address add "$address" dev "$device"
ip link set "$device" up
[ -z "$gateway" ] || ip route replace default via "$gateway" dev "$device"
