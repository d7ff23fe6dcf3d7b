// An apt source on a Debian host's own disk, because the hosts reach no mirror.
import { copyFileSync, mkdirSync } from "node:fs";
import { runOrThrow } from "../../../scripts/lib/base/run.ts";
import type { DebianHost } from "./debian-host.ts";

const script = `cd /srv/packages
printf 'Package: restic\\nVersion: 1\\nArchitecture: all\\nMaintainer: test\\nDescription: restic\\n' >tree/DEBIAN/control
dpkg-deb -Znone --build tree restic.deb
{
  cat tree/DEBIAN/control
  echo "Filename: ./restic.deb"
  echo "Size: $(stat -c %s restic.deb)"
  echo "SHA256: $(sha256sum restic.deb | cut -d ' ' -f 1)"
} >Packages
echo 'deb [trusted=yes] file:/srv/packages ./' >/etc/apt/sources.list`;

/** Lets `apt-get` install this machine's restic, after an update of its lists. */
export async function offerRestic(host: DebianHost): Promise<void> {
  const tree = host.pathOf("/srv/packages/tree");
  for (const name of ["DEBIAN", "usr/bin"]) mkdirSync(`${tree}/${name}`, { recursive: true });
  const { stdout: path } = await runOrThrow("sh", ["-c", "command -v restic"]);
  copyFileSync(path.trim(), `${tree}/usr/bin/restic`);
  await host.run("sh", "-ec", script);
}
