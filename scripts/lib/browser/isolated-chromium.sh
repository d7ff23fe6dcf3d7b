#!/bin/sh
# Runs Chromium in an empty network namespace, and only its network service in the caller's. Chromium aborts its requests
# with ERR_NETWORK_CHANGED when the browser process sees an address change, and every container that starts causes one.
# Requires root. The interface keeps navigator.onLine true.
exec unshare --net sh -c '
  ip link add online0 type veth peer name online1 &&
    ip link set online0 addrgenmode none && ip link set online1 addrgenmode none &&
    ip address add 192.0.2.1/24 dev online0 && ip link set online0 up && ip link set online1 up &&
    exec chromium "$@"' sh "--utility-cmd-prefix=nsenter --net=/proc/$PPID/ns/net" "$@"
