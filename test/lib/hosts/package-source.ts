// An apt source on a Debian host's own disk, because the hosts reach no mirror.
import { copyFileSync, mkdirSync } from "node:fs";
import type { DebianHost } from "../../../scripts/debian-hosts/debian-host.ts";
import { runOrThrow } from "../../../scripts/lib/base/run.ts";

/** Publishes the files in /srv/packages/$1 as the package $1. */
const publishScript = `cd /srv/packages
mkdir -p $1/DEBIAN
printf 'Package: %s\\nVersion: 1\\nArchitecture: all\\nMaintainer: test\\nDescription: test\\n' $1 >$1/DEBIAN/control
dpkg-deb -Znone --build $1 $1.deb
{
  cat $1/DEBIAN/control
  echo "Filename: ./$1.deb"
  echo "Size: $(stat -c %s $1.deb)"
  echo "SHA256: $(sha256sum $1.deb | cut -d ' ' -f 1)"
  echo
} >>Packages
echo 'deb [trusted=yes] file:/srv/packages ./' >/etc/apt/sources.list`;

/** Lets `apt-get` install this machine's restic, after an update of its lists. */
export async function offerRestic(host: DebianHost): Promise<void> {
  const directory = host.pathOf("/srv/packages/restic/usr/bin");
  mkdirSync(directory, { recursive: true });
  const { stdout: path } = await runOrThrow("sh", ["-c", "command -v restic"]);
  copyFileSync(path.trim(), `${directory}/restic`);
  await host.run("sh", "-ec", publishScript, "sh", "restic");
}

/** Removes the library that Node.js needs, as on a minimal server, and lets `apt-get` install it again. */
export async function removeLibatomic(host: DebianHost): Promise<void> {
  const script = `mkdir -p /srv/packages/$1
cp -a --parents /usr/lib/*/libatomic.so.* /srv/packages/$1
dpkg --purge $1
${publishScript}`;
  await host.run("sh", "-ec", script, "sh", "libatomic1");
}
