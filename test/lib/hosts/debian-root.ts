// The files of a Debian host as an installation leaves them: systemd, sshd and what networks need; no Node, no engine.
// They are made once and kept, and no host writes to them.
import { existsSync, mkdirSync } from "node:fs";
import { dirname } from "node:path";
import { runOrThrow, say } from "../../../scripts/lib/base/run.ts";
import { environment } from "../../../scripts/lib/base/search-path.ts";
import { findKept, readMirror } from "../../../scripts/lib/debian/debian-packages.ts";

const suite = "bookworm";
const packages = [
  ...["systemd", "systemd-sysv", "dbus", "openssh-server", "sudo", "ca-certificates", "kmod"],
  ...["iproute2", "nftables", "iptables", "conntrack", "procps", "iputils-ping", "wireguard-tools"],
];
const timeoutMs = 20 * 60_000;

/** With a user as Debian's images for clouds have one, and without what has to be each host's own. */
const script = `
[ ! -e "$1" ] || exit 0
rm -rf "$1.making"
debootstrap --variant=minbase --include=${packages.join(",")} ${suite} "$1.making" "$2"
cd "$1.making"
chroot . useradd --create-home --shell /bin/bash debian
echo 'debian ALL=(ALL) NOPASSWD:ALL' > etc/sudoers.d/debian
rm -rf etc/ssh/ssh_host_* etc/resolv.conf var/cache/apt var/lib/apt/lists/*
: > etc/machine-id
mv "$1.making" "$1"
`;

/** The folder; making it takes a minute or more, and whoever comes meanwhile waits for it. */
export async function ensureDebianRoot(): Promise<string> {
  const folder = findKept("debian-root", [suite, script]);
  if (existsSync(folder)) return folder;
  say(`Making the files of a Debian host from Debian's ${suite}, once: some minutes ...`);
  mkdirSync(dirname(folder), { recursive: true });
  // What debootstrap mounts goes with it, and so does the lock of one that was killed.
  const making = ["unshare", "--mount", "sh", "-euc", script, "sh", folder, readMirror()];
  await runOrThrow("flock", [`${folder}.lock`, ...making], { environment, timeoutMs });
  return folder;
}
