// The root file system of a fresh Debian installation with systemd, sshd and networking tools, but without Node.js or
// Docker Engine. It is built once and cached, and hosts never write to it.
import { existsSync, mkdirSync } from "node:fs";
import { dirname } from "node:path";
import { runOrThrow, say } from "../lib/base/run.ts";
import { environment } from "../lib/base/search-path.ts";
import { findKept, readMirror } from "../lib/debian/debian-packages.ts";

export const suite: string = process.env["SWARMKIT_TEST_DEBIAN_SUITE"] ?? "bookworm";
const packages = [
  ...["systemd", "systemd-sysv", "dbus", "openssh-server", "sudo", "ca-certificates", "kmod"],
  ...["iproute2", "nftables", "iptables", "conntrack", "procps", "iputils-ping", "wireguard-tools"],
  "libatomic1",
];
const timeoutMs = 20 * 60_000;

/** The packages that an image adds to the installation, and the script that configures them. */
const images = {
  bare: { packages: [], script: "" },
  server: { packages: ["ufw", "curl", "rsync", "restic"], script: "" },
  // cloud-init must never probe for a metadata service: its only data source is a seed directory on the host.
  "cloud-init": {
    // debootstrap does not resolve the virtual packages that python3-cffi-backend provides.
    packages: ["cloud-init", "curl", "python3-cffi-backend"],
    script: `printf '%s\\n' 'datasource_list: [ NoCloud ]' 'datasource: { NoCloud: { fs_label: null } }' \\
  'network: { config: disabled }' 'growpart: { mode: "off" }' 'resize_rootfs: false' 'ssh_deletekeys: false' \\
  > etc/cloud/cloud.cfg.d/99_test.cfg
: > etc/cloud/cloud-init.disabled
`,
  },
} as const;

export type DebianImage = keyof typeof images;

/** Adds a user like the one in Debian's cloud images, and removes files that must be unique to each host. */
const scriptFor = (image: DebianImage): string => `
[ ! -e "$1" ] || exit 0
rm -rf "$1.making"
debootstrap --variant=minbase --include=${[...packages, ...images[image].packages].join(",")} ${suite} "$1.making" "$2"
cd "$1.making"
chroot . useradd --create-home --shell /bin/bash debian
echo 'debian ALL=(ALL) NOPASSWD:ALL' > etc/sudoers.d/debian
rm -rf etc/ssh/ssh_host_* etc/resolv.conf var/cache/apt var/lib/apt/lists/*
: > etc/machine-id
${images[image].script}mv "$1.making" "$1"
`;

/** Returns the root directory. Building it takes a minute or more, and concurrent callers wait for the build. */
export async function ensureDebianRoot(image: DebianImage = "bare"): Promise<string> {
  const script = scriptFor(image);
  const dir = findKept("debian-root", [suite, script]);
  if (existsSync(dir)) return dir;
  say(`Making the files of a Debian host from Debian's ${suite}, once: some minutes ...`);
  mkdirSync(dirname(dir), { recursive: true });
  // The mount namespace discards debootstrap's mounts on exit, and flock releases the lock even after a kill.
  const making = ["unshare", "--mount", "sh", "-euc", script, "sh", dir, readMirror()];
  await runOrThrow("flock", [`${dir}.lock`, ...making], { environment, timeoutMs });
  return dir;
}
