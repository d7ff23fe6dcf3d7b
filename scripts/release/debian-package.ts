// A Debian package of the install tree. It is written here and not by dpkg-deb, so that its bytes depend on the pinned
// Node alone, and any system can make it.
import { createHash } from "node:crypto";
import { packTar, type TarEntry } from "../lib/base/tar.ts";
import { compress } from "./compress.ts";
import { type Architecture, findFolders, type TreeFile } from "./install-tree.ts";

export interface DebianPackage {
  readonly version: string;
  readonly architecture: Architecture;
  readonly tree: readonly TreeFile[];
  readonly timeSeconds: number;
}

const prefix = "usr";

/** After the files are there. Tasks run on while swarmd is restarted, if only systemd lets them. */
const afterInstall = `#!/bin/sh
set -e
[ "$1" = configure ] && [ -d /run/systemd/system ] || exit 0
systemctl daemon-reload
systemctl --quiet is-active swarmd.service || exit 0
case $(systemctl show --property=KillMode --value swarmd.service) in
  process | none)
    swarmd prepare-upgrade > /dev/null || true
    systemctl try-restart swarmd.service
    ;;
  *)
    echo "swarmd runs on in its old version: its unit lacks KillMode=process, so a restart would end tasks." >&2
    echo "Add that line to the unit, then: systemctl daemon-reload && systemctl restart swarmd" >&2
    ;;
esac
`;

/** Before the files are gone for good; an upgrade leaves swarmd alone until the new files are there. */
const beforeRemoval = `#!/bin/sh
set -e
[ "$1" = remove ] && [ -d /run/systemd/system ] || exit 0
if systemctl --quiet is-active swarmd.service; then
  case $(systemctl show --property=KillMode --value swarmd.service) in
    process | none) systemctl stop swarmd.service ;;
  esac
fi
systemctl stop swarmd-standby.socket || true
`;

const afterRemoval = `#!/bin/sh
set -e
# What was compiled is for this release alone.
rm -rf /var/cache/swarmctl /var/cache/swarmd
[ -d /run/systemd/system ] || exit 0
systemctl daemon-reload
`;

/** The package's bytes: an `ar` archive of its format, its description and its files. */
export async function makeDebianPackage(content: DebianPackage): Promise<Uint8Array> {
  const { tree, timeSeconds } = content;
  const scripts = { postinst: afterInstall, prerm: beforeRemoval, postrm: afterRemoval };
  const control: readonly TarEntry[] = [
    { type: "file", path: "control", data: Buffer.from(describePackage(content)) },
    { type: "file", path: "md5sums", data: Buffer.from(sumFiles(tree)) },
    ...Object.entries(scripts).map(
      ([path, text]): TarEntry => ({ type: "file", path, data: Buffer.from(text), mode: 0o755 }),
    ),
  ];
  const installed = tree.map((file) => ({ ...file, path: `${prefix}/${file.path}` }));
  const folders = findFolders(installed.map(({ path }) => path));
  const data: readonly TarEntry[] = [
    ...folders.map((path): TarEntry => ({ type: "directory", path })),
    ...installed.map((file): TarEntry => ({ type: "file", ...file })),
  ];
  return packAr(
    [
      { name: "debian-binary", data: Buffer.from("2.0\n") },
      { name: "control.tar.gz", data: await compress(packTar(control, timeSeconds)) },
      { name: "data.tar.gz", data: await compress(packTar(data, timeSeconds)) },
    ],
    timeSeconds,
  );
}

/** What the package says of itself. Networks between hosts need what it recommends. */
export function describePackage({ version, architecture, tree }: DebianPackage): string {
  const kibibytes = tree.reduce((sum, { data }) => sum + Math.ceil(data.length / 1024), 0);
  return `Package: swarmkit
Version: ${version}
Architecture: ${architecture}
Maintainer: SwarmKit in TypeScript
Installed-Size: ${kibibytes}
Depends: libc6 (>= 2.28), libgcc-s1 | libgcc1, libstdc++6 (>= 8)
Recommends: conntrack, iproute2, nftables, procps, wireguard-tools
Suggests: docker.io | docker-ce
Section: admin
Priority: optional
Description: container orchestrator that speaks SwarmKit's protocol
 swarmd runs on every host, as a manager or a worker. swarmctl drives the
 swarm from a terminal, with the commands and flags of "docker service".
 Both run on a Node of their own, which is in the package.
`;
}

function sumFiles(tree: readonly TreeFile[]): string {
  const lines = tree.map(({ path, data }) => {
    return `${createHash("md5").update(data).digest("hex")}  ${prefix}/${path}\n`;
  });
  return lines.join("");
}

interface Member {
  readonly name: string;
  readonly data: Uint8Array;
}

/** The old archive format of Unix, of which Debian's packages are made. */
export function packAr(members: readonly Member[], timeSeconds: number): Uint8Array {
  const parts = members.flatMap(({ name, data }) => {
    const fields = [name.padEnd(16), String(timeSeconds).padEnd(12), "0".padEnd(6), "0".padEnd(6)];
    const header = `${fields.join("")}${"100644".padEnd(8)}${String(data.length).padEnd(10)}\`\n`;
    return [Buffer.from(header), data, Buffer.from(data.length % 2 === 0 ? "" : "\n")];
  });
  return Buffer.concat([Buffer.from("!<arch>\n"), ...parts]);
}
