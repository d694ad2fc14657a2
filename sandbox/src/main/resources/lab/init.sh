#!/bin/busybox sh
# The first process of a guest. It leaves the guest without a name or an address in the replication
# network, because all guests resume from one snapshot of it.
export PATH=/bin
/bin/busybox --install -s /bin
mount -t proc proc /proc
mount -t sysfs sysfs /sys
mount -t devtmpfs devtmpfs /dev
exec </dev/null >/dev/ttyS0 2>&1
while read -r module options; do
    # shellcheck disable=SC2086
    insmod "/modules/$module.ko" $options || echo "lab: cannot load $module"
done </modules/order
rm -r /modules
ip link set lo up
ip address add 10.0.2.15/24 dev eth0
ip link set eth0 up
nc -ll -p 2000 -e sh /serve &
until netstat -ltn 2>/dev/null | grep -q :2000; do usleep 50000; done
if [ -e /proc/drbd ]; then echo "lab: ready"; else echo "lab: failed"; fi
wait
