// Builds the disk image of the virtual machine: Debian with its kernel, Docker Engine and the test dependencies. The
// image is built once from Debian packages and cached. Virtual machines write to a temporary snapshot of it.
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { runOrThrow, say } from "../base/run.ts";
import { environment } from "../base/search-path.ts";
import { ensurePrograms, findKept, readMirror, unpackPackages } from "./debian-packages.ts";

/** The files that a virtual machine boots from. */
export interface MachineDisk {
  readonly kernel: string;
  readonly ramdisk: string;
  readonly disk: string;
}

const suite = "bookworm";
const firstPath = "usr/local/sbin/first";
const packages = [
  "kmod",
  "libatomic1",
  "procps",
  "docker.io",
  "iproute2",
  "iptables",
  "nftables",
  "conntrack",
  "busybox-static",
  "docker-registry",
  "nginx",
  "redis-server",
  // For debugging networks manually, and for features that this project does not use yet.
  "wireguard-go",
  "wireguard-tools",
  "ipvsadm",
  "tcpdump",
  "curl",
];
const packageOfProgram: Readonly<Record<string, string>> = {
  debootstrap: "debootstrap",
  mke2fs: "e2fsprogs",
  "qemu-system-x86_64": "qemu-system-x86",
};
/** The image is a sparse file, so it only uses the space that is written. */
const diskSize = "16G";
const timeoutMs = 20 * 60_000;
const diskModules = ["virtio_pci", "virtio_blk", "crc32c_generic", "ext4"];

const ramdiskProgram = `#!/busybox sh
/busybox mount -t devtmpfs dev /dev
for module in /modules/*; do /busybox insmod "$module"; done
/busybox mount -t ext4 -o noinit_itable /dev/vda /root
exec /busybox switch_root /root /${firstPath}
`;

/** The init script. It runs the command from the shared `/job` directory, which also receives the exit status. */
const firstProgram = `#!/bin/sh
export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin HOME=/root
mount -t proc proc /proc
mount -t sysfs sysfs /sys
mount -t tmpfs run /run
mount -t devtmpfs dev /dev
mkdir -p /dev/pts /dev/shm /job
mount -t devpts devpts /dev/pts
mount -t tmpfs shm /dev/shm
mount -t cgroup2 cgroup2 /sys/fs/cgroup
mount -t 9p -o trans=virtio,version=9p2000.L job /job
hostname kernel-host
ip link set lo up
ulimit -n 1048576
modprobe virtio_console
output=$(echo /dev/vport*p1)
sh /job/command 2>&1 | cat > "$output"
sync
echo o > /proc/sysrq-trigger
sleep 60
`;

/** Builds the disk image unless it is cached. Requires root on Debian. */
export async function ensureMachineDisk(): Promise<MachineDisk> {
  await ensurePrograms(packageOfProgram);
  const dir = findKept("kernel-host", [suite, packages, diskSize, firstProgram]);
  if (!existsSync(dir)) {
    const parent = dirname(dir);
    mkdirSync(parent, { recursive: true });
    const work = mkdtempSync(join(parent, "making-"));
    try {
      await makeDisk(work);
      renameSync(work, dir);
    } finally {
      rmSync(work, { recursive: true, force: true });
    }
  }
  return {
    kernel: join(dir, "kernel"),
    ramdisk: join(dir, "ramdisk"),
    disk: join(dir, "disk"),
  };
}

async function makeDisk(dir: string): Promise<void> {
  say(
    `Building the virtual machine's disk from Debian ${suite} (first run only, takes a few minutes) ...`,
  );
  const root = join(dir, "root");
  const include = `--include=${packages.join(",")}`;
  const bootstrap = ["debootstrap", "--variant=minbase", include, suite, root, readMirror()];
  // A private mount namespace ensures that debootstrap's mounts disappear when it exits.
  await runOrThrow("unshare", ["--mount", ...bootstrap], { environment, timeoutMs });
  writeFileSync(join(root, firstPath), firstProgram, { mode: 0o755 });
  await addKernel(root, dir);
  rmSync(join(root, "var/cache/apt"), { recursive: true });
  const words = ["-q", "-t", "ext4", "-d", root, join(dir, "disk"), diskSize];
  await runOrThrow("mke2fs", words, { environment, timeoutMs });
  rmSync(root, { recursive: true });
}

/** Extracts the kernel. Installing it would generate a generic initramfs, which is slow to build and to boot. */
async function addKernel(root: string, dir: string): Promise<void> {
  const unpacked = join(dir, "unpacked");
  await unpackPackages(suite, ["linux-image-amd64"], unpacked, { follow: true });
  const [version = ""] = readdirSync(join(unpacked, "lib/modules"));
  renameSync(join(unpacked, "lib/modules"), join(root, "usr/lib/modules"));
  renameSync(join(unpacked, `boot/vmlinuz-${version}`), join(dir, "kernel"));
  rmSync(unpacked, { recursive: true });
  await runOrThrow("chroot", [root, "depmod", version], { environment });
  await makeRamdisk(root, version, join(dir, "ramdisk"));
}

/** Builds an initramfs that loads the modules needed to mount the disk, then switches root to it. */
async function makeRamdisk(root: string, version: string, path: string): Promise<void> {
  const files = `${path}-files`;
  for (const name of ["dev", "root", "modules"]) mkdirSync(join(files, name), { recursive: true });
  const show = ["modprobe", "--all", "--set-version", version, "--show-depends", ...diskModules];
  const { stdout } = await runOrThrow("chroot", [root, ...show], { environment });
  const modules = new Set([...stdout.matchAll(/^insmod (\S+)/gm)].map(([, module = ""]) => module));
  for (const [index, module] of [...modules].entries()) {
    copyFileSync(join(root, module), join(files, "modules", String(index + 10)));
  }
  copyFileSync(join(root, "bin/busybox"), join(files, "busybox"));
  writeFileSync(join(files, "init"), ramdiskProgram, { mode: 0o755 });
  const pack = 'cd "$0" && find . | ./busybox cpio -o -H newc > "$1"';
  await runOrThrow("sh", ["-c", pack, files, path]);
  rmSync(files, { recursive: true });
}
