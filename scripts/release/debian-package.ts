// Builds a Debian package from the install tree. It does not use dpkg-deb, so the output depends only on the pinned
// Node and can be built on any system.
import { createHash } from "node:crypto";
import {
  findSwarmdFunction,
  packagedProgram,
  refusedUpgradeStatus,
} from "../../packages/swarmctl/src/hosts/facts/installation-script.ts";
import {
  exemptFromRestartsScript,
  removeExemptionScript,
  removeOrphanedFilterScript,
} from "../../packages/swarmctl/src/hosts/up/host-files.ts";
import { packTar, type TarEntry } from "../../packages/swarmctl/src/local/tar.ts";
import { compress } from "./compress.ts";
import { type Architecture, findDirs, type TreeFile } from "./install-tree.ts";

export interface DebianPackage {
  readonly version: string;
  readonly architecture: Architecture;
  readonly tree: readonly TreeFile[];
  readonly timeSeconds: number;
}

const prefix = "usr";

/**
 * The postinst script. Restarts swarmd only if the unit starts the package's program, if its KillMode lets tasks keep
 * running, and if the new program can serve the node's networks.
 */
const afterInstall = `#!/bin/sh
set -e
[ "$1" = configure ] || exit 0
${exemptFromRestartsScript}[ ! -d /run/systemd/system ] || systemctl daemon-reload
${findSwarmdFunction}if find_swarmd && [ ! "$program" -ef ${packagedProgram} ]; then
  echo "Warning: $program hides this package, so swarmd keeps running that installation and was not restarted." >&2
  echo "To switch to the package, uninstall the other one and restart swarmd, or run: swarmctl up HOST --upgrade --package FILE.deb" >&2
  exit 0
fi
if [ -x /usr/local/bin/swarmctl ] && [ ! /usr/local/bin/swarmctl -ef /usr/bin/swarmctl ]; then
  echo "Warning: /usr/local/bin/swarmctl hides the swarmctl of this package. Uninstall it to use this release." >&2
fi
[ -d /run/systemd/system ] || exit 0
systemctl --quiet is-active swarmd.service || exit 0
case $(systemctl show --property=KillMode --value swarmd.service) in
  process | none)
    swarmd prepare-upgrade > /dev/null || if [ $? = ${refusedUpgradeStatus} ]; then
      echo "swarmd is still running the old version. Fix this error, then run: dpkg --configure swarmkit" >&2
      exit 1
    fi
    systemctl try-restart swarmd.service
    ;;
  *)
    echo "swarmd is still running the old version: its unit lacks KillMode=process, so a restart would stop tasks." >&2
    echo "Add that line to the unit, then run: systemctl daemon-reload && systemctl restart swarmd" >&2
    ;;
esac
`;

/** swarmd leaves its keepalived running for the next swarmd. On SIGTERM, keepalived hands the address over. */
export function releaseFloatingIpScript(runDirectory: string): string {
  return `for directory in ${runDirectory}/swarmkit-vrrp-*; do
  [ -d "$directory" ] || continue
  pid=$(cat "$directory/keepalived.pid") && grep -qsF "$directory" "/proc/$pid/cmdline" && kill "$pid" || true
  iptables -w -S INPUT | sed -n '/sk-float/s/^-A/-D/p' | xargs -rL1 iptables -w || true
  rm -rf "$directory"
done
`;
}

/** The prerm script. Stops swarmd on removal, unless it runs another installation. During an upgrade, swarmd keeps running until postinst. */
const beforeRemoval = `#!/bin/sh
set -e
[ "$1" = remove ] && [ -d /run/systemd/system ] || exit 0
${findSwarmdFunction}if find_swarmd && [ ! "$program" -ef ${packagedProgram} ]; then exit 0; fi
if systemctl --quiet is-active swarmd.service; then
  case $(systemctl show --property=KillMode --value swarmd.service) in
    process | none) systemctl stop swarmd.service ;;
  esac
fi
systemctl stop swarmd-standby.socket || true
${releaseFloatingIpScript("/run")}`;

const afterRemoval = `#!/bin/sh
set -e
# The compile cache is specific to this release.
rm -rf /var/cache/swarmctl /var/cache/swarmd
if [ "$1" = upgrade ]; then
${removeOrphanedFilterScript(`/${prefix}`)}fi
if [ "$1" = purge ]; then
${removeExemptionScript}fi
[ -d /run/systemd/system ] || exit 0
systemctl daemon-reload
`;

/** Returns the package: an `ar` archive of the format version, the control files and the data. */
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
  const dirs = findDirs(installed.map(({ path }) => path));
  const data: readonly TarEntry[] = [
    ...dirs.map((path): TarEntry => ({ type: "directory", path })),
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

/** Returns the control file. The recommended packages are required for overlay networks. */
export function describePackage({ version, architecture, tree }: DebianPackage): string {
  const kibibytes = tree.reduce((sum, { data }) => sum + Math.ceil(data.length / 1024), 0);
  return `Package: swarmkit
Version: ${version}
Architecture: ${architecture}
Maintainer: SwarmKit in TypeScript
Installed-Size: ${kibibytes}
Depends: libatomic1, libc6 (>= 2.28), libgcc-s1 | libgcc1, libstdc++6 (>= 8)
Recommends: conntrack, iproute2, nftables, openssh-client, restic, rsync, wireguard-tools
Suggests: docker.io | docker-ce
Section: admin
Priority: optional
Description: container orchestrator that implements the SwarmKit protocol
 swarmd runs on every host, as a manager or a worker. swarmctl manages the
 swarm from the command line, with the commands and flags of "docker service".
 The package includes the Node.js runtime that both programs use.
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

/** Creates an `ar` archive, the container format of Debian packages. */
export function packAr(members: readonly Member[], timeSeconds: number): Uint8Array {
  const parts = members.flatMap(({ name, data }) => {
    const fields = [name.padEnd(16), String(timeSeconds).padEnd(12), "0".padEnd(6), "0".padEnd(6)];
    const header = `${fields.join("")}${"100644".padEnd(8)}${String(data.length).padEnd(10)}\`\n`;
    return [Buffer.from(header), data, Buffer.from(data.length % 2 === 0 ? "" : "\n")];
  });
  return Buffer.concat([Buffer.from("!<arch>\n"), ...parts]);
}
