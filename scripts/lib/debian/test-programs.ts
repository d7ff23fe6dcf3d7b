// The system programs that tests use, and their Debian packages. Tests never install them.
import { existsSync } from "node:fs";
import { skip } from "../base/skip.ts";
import { isOnPath } from "./debian-packages.ts";

/** Every simulated host needs these, to run an engine and overlay networks. */
const hostPackages = {
  busybox: "busybox-static",
  conntrack: "conntrack",
  curl: "curl",
  docker: "docker.io",
  dockerd: "docker.io",
  ip: "iproute2",
  iptables: "iptables",
  nft: "nftables",
  pkill: "procps",
  setpriv: "util-linux",
  wg: "wireguard-tools",
  // For kernels without WireGuard.
  "wireguard-go": "wireguard-go",
} as const;

const packageOfProgram = {
  ...hostPackages,
  // A library has no program, so it is named by its path.
  "/usr/lib/python3/dist-packages/croniter": "python3-croniter",
  "ansible-inventory": "ansible-core",
  bindfs: "bindfs",
  bsdtar: "libarchive-tools",
  chromium: "chromium",
  debootstrap: "debootstrap",
  dig: "bind9-dnsutils",
  dnsmasq: "dnsmasq-base",
  "docker-registry": "docker-registry",
  ethtool: "ethtool",
  fish: "fish",
  gpg: "gpg gpg-agent",
  haproxy: "haproxy",
  iperf3: "iperf3",
  keepalived: "keepalived",
  mariadbd: "mariadb-server-core",
  // The DNS clients are linked statically, against both musl and glibc.
  "musl-gcc": "musl-tools gcc libc6-dev",
  named: "bind9",
  nginx: "nginx",
  openssl: "openssl",
  pebble: "pebble",
  php: "php-cli php-mysql",
  prometheus: "prometheus",
  "prometheus-alertmanager": "prometheus-alertmanager",
  promtool: "prometheus",
  psql: "postgresql-client",
  python3: "python3",
  "redis-server": "redis-server",
  restic: "restic",
  rsync: "rsync",
  script: "bsdutils",
  setfacl: "acl",
  setfattr: "attr",
  shellcheck: "shellcheck",
  "ssh-keygen": "openssh-client",
  sshd: "openssh-server",
  tcpdump: "tcpdump",
  unbound: "unbound",
  wrk: "wrk",
  zsh: "zsh",
} as const;

export type TestProgram = keyof typeof packageOfProgram;

export const hostPrograms = Object.keys(hostPackages) as readonly TestProgram[];
export const testPrograms = Object.keys(packageOfProgram) as readonly TestProgram[];

/** Returns the packages that provide the missing `programs`. */
export function findMissingPackages(programs: readonly TestProgram[]): readonly string[] {
  const missing = programs.filter(
    (program) => !(program.startsWith("/") ? existsSync(program) : isOnPath(program)),
  );
  return [...new Set(missing.flatMap((program) => packageOfProgram[program].split(" ")))];
}

/** Whether all `programs` are installed. Reports `what` as skipped if not. */
export function hasProgramsFor(what: string, programs: readonly TestProgram[]): boolean {
  const missing = findMissingPackages(programs);
  return missing.length === 0 || skip(what, `missing Debian packages: ${missing.join(" ")}`);
}
