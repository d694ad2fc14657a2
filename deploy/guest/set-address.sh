#!/bin/sh
# Gives a Linux guest the address of the site where it runs. Run it at every boot, after the network is up.
# It reads the ConfigMap disk with the volume label siteaddr. See docs/guides/guest-addresses.md.
set -eu

disk=$(mktemp -d)
mount -o ro LABEL=siteaddr "$disk"
trap 'umount "$disk"; rmdir "$disk"' EXIT
mac=$(cat "$disk/mac") address=$(cat "$disk/address") gateway=$(cat "$disk/gateway")

device=$(ip -brief link | awk -v mac="$mac" '$3 == tolower(mac) { sub(/@.*/, "", $1); print $1; exit }')
[ -n "$device" ] || { echo "set-address: no interface has the MAC address $mac" >&2; exit 1; }

ip -4 address flush dev "$device"
ip address add "$address" dev "$device"
ip link set "$device" up
ip route replace default via "$gateway" dev "$device"
