// Builds the disk of a whole machine from Debian's packages, once. It has no trace of swarmkit.
import { existsSync, mkdirSync } from "node:fs";
import { dirname } from "node:path";
import { runOrThrow, say } from "../../scripts/lib/base/run.ts";
import { environment } from "../../scripts/lib/base/search-path.ts";
import { findKept, readMirror } from "../../scripts/lib/debian/debian-packages.ts";
import type { MachineKind } from "./kinds.ts";

const suite = "trixie";
const packages = [
  "libatomic1",
  ...[
    "systemd-sysv",
    "udev",
    "dbus",
    "libpam-systemd",
    "initramfs-tools",
    "openssh-server",
    "sudo",
  ],
  ...["docker.io", "docker-cli", "busybox-static", "procps"],
  // What apt installs with the package, which dpkg alone does not.
  ...["conntrack", "iproute2", "nftables", "restic", "rsync", "wireguard-tools"],
];
const timeoutMs = 60 * 60_000;

/** The key logs in as root and as a user like the one in Debian's cloud images. It never leaves this directory. */
const script = `dir=$1.making architecture=$2 packages=$3 mirror=$4 setup=$5
rm -rf "$dir"; mkdir "$dir"; cd "$dir"
ssh-keygen -q -t ed25519 -N '' -C '' -f key
if [ $architecture != "$(dpkg --print-architecture)" ]; then
  formats=/proc/sys/fs/binfmt_misc name=qemu-$(echo $architecture | sed 's/arm64/aarch64/; s/amd64/x86_64/')
  [ -e $formats/register ] || mount -t binfmt_misc binfmt_misc $formats
  [ -e $formats/$name ] || cat /usr/lib/binfmt.d/$name.conf > $formats/register
fi
# A generic initramfs is slow to build and to boot.
mkdir -p root/etc/initramfs-tools/conf.d root/usr/share/initramfs-tools/modules.d
echo MODULES=list > root/etc/initramfs-tools/conf.d/modules
printf '%s\\n' virtio_pci virtio_blk crc32c ext4 > root/usr/share/initramfs-tools/modules.d/disk
mmdebstrap --mode=root --skip=check/empty,check/qemu --variant=minbase --architectures=$architecture \\
  --include="$packages" --dpkgopt=force-unsafe-io ${suite} root "$mirror"
echo 'AuthorizedKeysFile /etc/ssh/authorized_keys' > root/etc/ssh/sshd_config.d/keys.conf
cp key.pub root/etc/ssh/authorized_keys
echo machine > root/etc/hostname
echo '127.0.0.1 localhost machine' > root/etc/hosts
echo '/dev/vda / ext4 defaults,noinit_itable 0 0' > root/etc/fstab
: > root/etc/resolv.conf
echo 'debian ALL=(ALL) NOPASSWD:ALL' > root/etc/sudoers.d/debian
chroot root sh -euc "useradd --create-home --shell /bin/bash debian
$setup"
cp root/boot/vmlinuz-* kernel; cp root/boot/initrd.img-* ramdisk
mke2fs -q -t ext4 -d root disk 16G
rm -rf root; mv "$dir" "$1"
`;

/** Returns the directory that holds `disk`, `kernel`, `ramdisk` and the SSH `key`. */
export async function ensureDisk(name: string, kind: MachineKind): Promise<string> {
  const { architecture, setup } = kind;
  const all = [...packages, `linux-image-${architecture}`, ...kind.packages].join(",");
  const directory = findKept(`machine-${name}`, [script, all, setup]);
  if (existsSync(directory)) return directory;
  say(`Building the disk of machine ${name} from Debian ${suite}, once: some minutes ...`);
  mkdirSync(dirname(directory), { recursive: true });
  const words = ["sh", "-euc", script, "sh", directory, architecture, all, readMirror(), setup];
  // The mounts of the build end with its namespace.
  await runOrThrow("unshare", ["--mount", ...words], {
    // The default model's pointer authentication is very slow to emulate.
    environment: { ...environment, QEMU_CPU: "cortex-a72" },
    timeoutMs,
  });
  return directory;
}
