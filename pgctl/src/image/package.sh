#!/usr/bin/env bash
# Builds target/image. Maven may run on an older JDK, so find the JDK the same way as bin/* does.
set -euo pipefail
root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../../.." && pwd)
. "$root/bin/launch.sh"

find_jdk
exec "$java" "$root/pgctl/src/image/PackagedImage.java" "$root/pgctl/target/lib" "$root/pgctl/target/image" \
    "$root/pgctl/src/image"
