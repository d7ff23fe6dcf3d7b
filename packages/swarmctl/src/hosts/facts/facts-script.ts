// A script that collects facts using only programs that any host has. It prints raw lines, which `host-facts.ts`
// parses.

import { floatingIpLabel } from "@swarmkit/spec/floating-ip";
import { serviceMarkers } from "@swarmkit/spec/labels";
import { neededPrograms } from "@swarmkit/spec/overlay";
import { reportInstallationFunction } from "./installation-script.ts";

/** The prefix of every fact line, to tell it from other output such as login messages. */
export const factMark = "swarmkit-fact:";
/** The kernel modules that overlay networks require. */
const neededModules = ["vxlan", "bridge", "br_netfilter", "nf_tables"];
/** The timeout in seconds for each program that might hang. */
const timeoutSeconds = 8;

/**
 * A POSIX sh script that can be piped to `sh`. It changes nothing and does not need root, although root sees more. The
 * whole script is in functions, so that the programs it runs cannot consume the rest of it from stdin.
 */
export const hostFactsScript: string = `LC_ALL=C
PATH="$PATH:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/snap/bin"
export LC_ALL PATH
unset DOCKER_HOST DOCKER_CONTEXT GREP_OPTIONS

report() {
  key=$1
  shift
  printf '${factMark}%s %s\\n' "$key" "$*"
}

report_lines() {
  while IFS= read -r line || [ -n "$line" ]; do report "$1" "$line"; done
}

report_file() {
  [ -r "$2" ] && IFS= read -r line <"$2" && report "$1" "$line"
}

has() {
  command -v "$1" >/dev/null 2>&1
}

# Runs a program that may hang, but only if timeout is available.
bounded() {
  has timeout && has "$1" && timeout ${timeoutSeconds} "$@" 2>/dev/null
}

report_system() {
  report_file hostname /proc/sys/kernel/hostname
  [ "\${SUDO_USER:-root}" = root ] || report sudo-user "$SUDO_USER"
  has uname && report machine "$(uname -m)"
  has getconf && report word-bits "$(getconf LONG_BIT)"
  for file in /etc/os-release /usr/lib/os-release; do
    [ -r "$file" ] || continue
    report_lines os-release <"$file"
    break
  done
  while read -r name _ user _; do
    [ "$name" = Uid: ] || continue
    report user "$user"
    [ "$user" = 0 ] || [ -n "$keeps_user" ] || { bounded sudo -n true && report sudo yes || report sudo no; }
  done <"/proc/$$/status"
  while read -r name size _; do
    [ "$name" = MemTotal: ] && report memory "$size"
  done </proc/meminfo
  [ -d /run/systemd/system ] && systemctl --version 2>/dev/null | report_lines systemd
  # BusyBox provides a dpkg even on hosts that do not use it.
  has dpkg && [ -d /var/lib/dpkg/info ] && report dpkg yes || report dpkg no
  for program in apt-get dnf yum zypper apk pacman; do
    has "$program" && report installer "$program" && break
  done
}

find_setting() {
  sed -n "s/[[:space:]]*\\$//; s/^[[:space:]]*$1[[:space:]]*=[[:space:]]*//p" "\${2:-/etc/swarmkit/swarmd.conf}" | tail -n 1
}

# After an error, the docker command prints every field with its zero value.
report_lacking_limits() {
  grep '"ServerVersion":"[^"]' | tr ',' '\\n' |
    sed -n -E 's/^"(MemoryLimit|CpuCfsQuota|PidsLimit)":false$/\\1/p' | report_lines engine-lacks
}

# A caller that is about to change the settings sets $engine_address, or $engine_settings to another file.
report_engine() {
  answer=
  socket=\${engine_address-$(find_setting engine-addr "$engine_settings")}
  socket=\${socket#unix://}
  [ -z "$socket" ] || report engine-socket "$socket"
  socket=\${socket:-/var/run/docker.sock}
  engine_socket=$socket
  has dockerd && dockerd --version 2>/dev/null | report_lines engine-program
  # The snap has the usual socket, and no dockerd in PATH.
  has dockerd || ! has snap || bounded snap list docker | report_lines engine-snap
  if [ ! -S "$socket" ]; then report engine missing
  elif [ ! -w "$socket" ]; then report engine forbidden
  elif has timeout && has docker; then
    report engine asked
    answer=$(bounded docker -H "unix://$socket" version --format '{{.Server.Version}}') &&
      bounded docker -H "unix://$socket" info --format '{{json .}}' | report_lacking_limits
  elif has curl; then
    report engine asked
    answer=$(curl -s -m ${timeoutSeconds} --unix-socket "$socket" http://engine/version) &&
      curl -s -m ${timeoutSeconds} --unix-socket "$socket" http://engine/info | report_lacking_limits
  fi
  printf %s "$answer" | report_lines engine-answer
}

report_swarmd() {
  if has swarmd; then
    report swarmd
    bounded swarmd --version | report_lines swarmd
  fi
  directory=$(find_setting state-dir)
  directory=\${directory:-/var/lib/swarmd}
  report state-dir "$directory"
  report executor "$(find_setting executor)"
  report_file executor "$directory/worker/executor"
  certificate=$directory/certificates/swarm-node.crt
  if [ -r "$certificate" ]; then
    report identity yes
    report_lines certificate <"$certificate"
  elif [ -e "$certificate" ]; then report identity yes
  elif [ ! -e "$directory" ] || [ -x "$directory/certificates" ]; then report identity no
  elif [ -r "$directory" ] && [ -x "$directory" ] && [ ! -e "$directory/certificates" ]; then report identity no
  fi
  while [ ! -d "$directory" ] && [ "$directory" != "\${directory%/*}" ]; do directory=\${directory%/*}; done
  bounded df -P -k "\${directory:-/}" | report_lines disk
}

${reportInstallationFunction}
report_unit() {
  [ -d /run/systemd/system ] || return 0
  bounded systemctl show swarmd.service -p LoadState -p ActiveState -p SubState -p UnitFileState | report_lines unit
  bounded journalctl --unit=swarmd.service --lines=100 --output=short-unix --no-pager --quiet |
    grep 'swarmd: error: ' | tail -n 1 | report_lines failure
}

report_networks() {
  missing=
  for program in ${neededPrograms.join(" ")}; do has "$program" || missing="$missing $program"; done
  report missing-programs "$missing"
  modules=/lib/modules/$(uname -r 2>/dev/null)
  missing=
  blocked=
  for module in ${neededModules.join(" ")}; do
    [ -d "/sys/module/$module" ] && continue
    grep -qs "/$module\\.ko" "$modules/modules.builtin" && continue
    if ! grep -qs "/$module\\.ko" "$modules/modules.dep"; then missing="$missing $module"
    elif grep -qs 1 /proc/sys/kernel/modules_disabled; then blocked="$blocked $module"
    elif modprobe -n -v "$module" 2>/dev/null | grep -Eq '^install (\\S*/)?(false|true) *$'; then blocked="$blocked $module"
    fi
  done
  [ -z "$blocked" ] || report blocked-modules "$blocked"
  if [ -z "$missing" ] || [ -r "$modules/modules.dep" ]; then report missing-modules "$missing"; fi
  if has ip; then ip -o addr show scope global 2>/dev/null | grep -v ${floatingIpLabel} | report_lines address
  elif has hostname; then report addresses "$(hostname -I 2>/dev/null)"
  fi
}

# Finds listening TCP and all UDP sockets on 4242, 4789, 7946 and 51821, which the kernel lists in hex.
report_ports() {
  has grep || return 0
  inodes=
  for protocol in tcp tcp6 udp udp6; do
    sockets=$(grep -E '^ *[0-9]+: [0-9A-F]+:(1092|12B5|1F0A|CA6D) [0-9A-F]+:[0-9A-F]+ (0A|07) ' "/proc/net/$protocol" 2>/dev/null)
    [ -n "$sockets" ] || continue
    printf '%s\\n' "$sockets" | report_lines "socket-$protocol"
    inodes="$inodes$(printf '%s\\n' "$sockets" | while read -r _ _ _ _ _ _ _ _ _ inode _; do printf '|%s' "$inode"; done)"
  done
  report ports-seen yes
  report_firewall
  for namespace in /run/netns/sk-*; do
    [ -e "$namespace" ] && report own-networks yes && break
  done
  [ -n "$inodes" ] || return 0
  ls -l /proc/[0-9]*/fd 2>/dev/null | grep -E "^/proc/|socket:.(\${inodes#|}).\\$" | while read -r line; do
    case $line in
      /proc/*) process=\${line%/fd:} ;;
      *) report_owner "\${line##*:}" "$process" ;;
    esac
  done
}

report_firewall() {
  for name in listen-dns listen-users; do find_setting $name | report_lines $name; done
  bounded ufw status verbose | report_lines ufw
  has ufw && bounded docker -H "unix://$engine_socket" ps --filter label=${serviceMarkers.gateway} --format '{{.Ports}}' | report_lines gateway-ports
  zone=$(bounded firewall-cmd --get-default-zone) || return 0
  report firewalld-default "$zone"
  bounded firewall-cmd --list-all-zones | report_lines firewalld
  for file in /etc/firewalld/services/*.xml; do
    service=\${file##*/}
    [ -f "$file" ] && bounded firewall-cmd --info-service="\${service%.xml}" | report_lines firewalld-service
  done
}

# Reports only the program name, because command lines may contain secrets.
report_owner() {
  name=$(readlink "$2/exe") || return 0
  name=\${name##*/}
  grep -qs swarmd "$2/cmdline" && name=swarmd
  report owner "$1 $name"
}

report_all() {
  report_system
  report_engine
  report_swarmd
  report_installation
  has rsync && report rsync yes || report rsync no
  report_unit
  report_networks
  report_ports
  # Read the clock last, as close as possible to when the caller receives the output.
  has date && report clock "$(date +%s)"
  return 0
}

report_all </dev/null 2>/dev/null
`;

/**
 * A variant that never tries sudo, for commands that install nothing. Hosts report failed sudo attempts to their
 * administrator.
 */
export const ownFactsScript: string = `keeps_user=yes\n${hostFactsScript}`;
