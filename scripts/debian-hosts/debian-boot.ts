// Boots a Debian test host with its own cgroups, devices and file system. The host can change only network sysctls,
// because all others are shared with the real machine.

/** The script runs twice: first to create the host's cgroups and namespaces, then inside them. */
export const bootScript = `set -eu
if [ "$1" != inside ]; then
  group=$1 dir=$2 root=$3
  read -r pid rest < /proc/self/stat
  echo "$pid" > "$dir/pid"
  for processes in /sys/fs/cgroup/cgroup.procs /sys/fs/cgroup/*/cgroup.procs; do
    tree=\${processes%/cgroup.procs}
    [ -e "$processes" ] || continue
    mkdir "$tree/$group"
    for name in cpuset.cpus cpuset.mems; do
      [ ! -e "$tree/cgroup.clone_children" ] || [ ! -e "$tree/$name" ] || cat "$tree/$name" > "$tree/$group/$name"
    done
    echo 0 > "$tree/$group/cgroup.procs"
  done
  exec unshare --mount --uts --ipc --cgroup --propagation private sh "$0" inside "$dir" "$root"
fi

dir=$2 root=$3
lower="$dir/../settings:$root"
mount -t overlay overlay -o "lowerdir=$lower,upperdir=$dir/files,workdir=$dir/work" "$dir/root"
cd "$dir/root"

mount -t proc proc proc
mount --bind proc/sys proc/sys
mount -o remount,bind,ro proc/sys
mount --bind proc/sys/net proc/sys/net
mount -o remount,bind,rw proc/sys/net

cat /proc/sys/kernel/random/uuid > "$dir/boot-id"
mount --bind "$dir/boot-id" proc/sys/kernel/random/boot_id

mount -t sysfs -o ro sysfs sys
if [ -e /sys/fs/cgroup/cgroup.procs ]; then
  mount -t cgroup2 cgroup2 sys/fs/cgroup
else
  mount -t tmpfs -o mode=755 tmpfs sys/fs/cgroup
  for processes in /sys/fs/cgroup/*/cgroup.procs; do
    name=\${processes%/cgroup.procs}
    name=\${name##*/}
    mkdir "sys/fs/cgroup/$name"
    case $name in
      unified) mount -t cgroup2 cgroup2 sys/fs/cgroup/unified ;;
      systemd) mount -t cgroup -o none,name=systemd cgroup sys/fs/cgroup/systemd ;;
      *) mount -t cgroup -o "$name" cgroup "sys/fs/cgroup/$name" ;;
    esac
  done
fi

mount -t tmpfs -o mode=755 tmpfs dev
mkdir dev/pts dev/shm dev/net
mount -t devpts -o newinstance,ptmxmode=666,mode=620,gid=5 devpts dev/pts
ln -s pts/ptmx dev/ptmx
ln -s /proc/self/fd dev/fd
ln -s fd/0 dev/stdin
ln -s fd/1 dev/stdout
ln -s fd/2 dev/stderr
mknod -m 666 dev/null c 1 3
mknod -m 666 dev/zero c 1 5
mknod -m 666 dev/full c 1 7
mknod -m 666 dev/random c 1 8
mknod -m 666 dev/urandom c 1 9
mknod -m 666 dev/tty c 5 0
mknod -m 666 dev/net/tun c 10 200

# An engine cannot mount overlay file systems whose layers are on one.
for name in docker containerd; do
  mkdir -p "$dir/$name" "var/lib/$name"
  mount --bind "$dir/$name" "var/lib/$name"
done

mount -t tmpfs -o mode=755 tmpfs run
mkdir run/booted
mount --bind "$dir/booted" run/booted

hostname "$(cat etc/hostname)"
pivot_root . mnt
umount -l mnt
exec env -i container=lxc PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin /sbin/init
`;

/** Signals that the host has booted by creating a file in a directory that the test watches. */
export const bootedUnit = `[Unit]
After=ssh.service

[Service]
Type=oneshot
ExecStart=/usr/bin/touch /run/booted/yes
`;

/** Units that only slow down the boot here: hardware, kernel modules, disk maintenance and consoles. */
export const unwantedUnits: readonly string[] = [
  ...["systemd-modules-load.service", "systemd-remount-fs.service", "systemd-sysusers.service"],
  ...["systemd-random-seed.service", "systemd-update-utmp.service"],
  "systemd-tmpfiles-setup-dev.service",
  ...["apt-daily.timer", "apt-daily-upgrade.timer", "dpkg-db-backup.timer", "fstrim.timer"],
  ...["e2scrub_all.timer", "e2scrub_reap.service", "getty@tty1.service", "systemd-pstore.service"],
  ...["dev-hugepages.mount", "dev-mqueue.mount", "sys-kernel-debug.mount"],
  ...["sys-kernel-tracing.mount", "sys-fs-fuse-connections.mount", "sys-kernel-config.mount"],
  ...["modprobe@configfs.service", "modprobe@dm_mod.service", "modprobe@drm.service"],
  ...["modprobe@efi_pstore.service", "modprobe@fuse.service", "modprobe@loop.service"],
];
