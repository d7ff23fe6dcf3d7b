#!/bin/bash
# Gives each host one master, and the replica of another host's master. 'redis-cli --cluster create' cannot do that,
# because it takes every IP address for a separate host.
set -euo pipefail

wait_for() {
  local deadline=$((SECONDS + 300)) answer
  until answer=$(redis-cli -h "$1" "${@:3}" 2>&1) && grep "$2" <<< "$answer" > /dev/null; do
    ((SECONDS < deadline)) || { echo "$1 still answers '${*:3}' with: $answer" >&2; exit 1; }
    sleep 1
  done
}
address_of() { getent ahostsv4 "$1" | head -1 | cut -d ' ' -f 1; }
host_of() { redis-cli -h "$1" config get cluster-announce-human-nodename | tail -1; }

for member in redis-{1..6}; do wait_for "$member" PONG ping; done
members=($(for member in redis-{1..6}; do echo "$(host_of "$member") $member"; done | sort | cut -d ' ' -f 2))

if redis-cli -h redis-1 cluster info | grep '^cluster_slots_assigned:0' > /dev/null; then
  redis-cli --cluster create "${members[0]}:6379" "${members[2]}:6379" "${members[4]}:6379" --cluster-yes
fi
# A master that has slots cannot become a replica, so all failovers come first.
for master in "${members[0]}" "${members[2]}" "${members[4]}"; do
  if redis-cli -h "$master" role | grep -x slave > /dev/null; then
    wait_for "$master" '^connected' role
    redis-cli -h "$master" cluster failover
    wait_for "$master" '^master' role
  fi
done
for index in 0 2 4; do
  master=${members[index]} replica=${members[(index + 3) % 6]}
  id=$(redis-cli -h "$master" cluster myid)
  redis-cli -h "$replica" cluster meet "$(address_of "$master")" 6379
  wait_for "$replica" '^OK' cluster replicate "$id"
done
