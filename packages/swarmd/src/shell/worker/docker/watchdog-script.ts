/**
 * Waits until a lease expires or its permit is removed, stops the containers, and exits with 0 once they have no processes.
 * Any number of copies can run. Arguments: the task's directory, the cgroup root, the deadline and the grace period in
 * milliseconds of uptime, and `ID:SIGNAL` for each container.
 *
 * Killing takes only builtins, and `command eval` survives a failed fork, because the host may be out of memory or PIDs.
 */
export const watchdogScript = `
files=$1 root=$2 deadline=$3 grace=$4
shift 4
containers=$*
trap 'interrupted=1' HUP INT TERM

read_clock() {
  read -r up _ </proc/uptime
  now=$((\${up%.*} * 1000 + 1\${up#*.}0 - 1000))
}

# Every cgroup driver puts the container's ID in the path, which nested cgroups inherit.
each_cgroup() {
  for container in $containers; do
    case $2 in *"\${container%:*}"*)
      pids=
      while read -r pid; do [ "$pid" = 0 ] || pids="$pids $pid"; done <"$2cgroup.procs"
      found=$found$pids
      $1 "$2"
    esac
  done
  for child in "$2"*/; do [ -d "$child" ] && each_cgroup $1 "$child"; done
}

has_processes() {
  found=
  each_cgroup true "$root/"
  [ -n "$found" ]
}

# The main process stops its own children.
send_stop_signal() {
  for pid in $pids; do
    while read -r key parent && [ "$key" != PPid: ]; do :; done </proc/$pid/status
    case "$all " in *" $parent "*) ;; *) kill -"\${container#*:}" $pid ;; esac
  done
}

# With cgroup v1, a paused process dies only when it is thawed.
kill_all() {
  [ -e "$1cgroup.kill" ] && echo 1 >|"$1cgroup.kill"
  [ -n "$pids" ] && kill -9 $pids
  [ -e "$1freezer.state" ] && echo THAWED >|"$1freezer.state"
}

while [ -f "$files/permit" ] && [ -z "$interrupted" ]; do
  read_clock
  for file in "$files"/deadline.*; do
    [ -e "$file" ] && deadline=\${file##*.}
  done
  [ $now -lt $deadline ] || break
  if [ $((deadline - now)) -gt 1000 ]; then command eval sleep 1; else command eval sleep 0.1; fi
done

read_clock
kill_at=$(((now < deadline ? now : deadline) + grace))
command eval 'rm -f "$files/permit"'
# Only the copy that creates the file sends the signal: many programs abort on a second one.
set -C
if has_processes && { true >"$files/fenced" || [ ! -e "$files/fenced" ]; }; then
  all=$found
  each_cgroup send_stop_signal "$root/"
fi
while [ -f "$files/permit" ] || has_processes; do
  read_clock
  [ $now -lt $kill_at ] || each_cgroup kill_all "$root/"
  command eval 'rm -f "$files/permit"; sleep 0.1'
done
exit 0
`;
