// The built release with a script in place of its Node, which takes seconds to compress and to unpack on each host.
// test/gate/up.test.ts, up-upgrade.test.ts and up-macos.test.ts install the real Node.
import { formatShellLine } from "../../packages/spec/src/parse/index.ts";
import { nodePath } from "../../packages/swarmctl/src/hosts/up/release-files.ts";
import { makeDebianPackage } from "../release/debian-package.ts";
import { type TreeFile, textFile } from "../release/install-tree.ts";
import { readManifest } from "../release/manifest.ts";
import { ownArchitecture } from "../release/pinned-node.ts";
import { readTree } from "../release/read-tree.ts";

/** Every Debian test host has this machine's Node here, outside its PATH. */
export const sharedNode = "/opt/shared/node";

const script = `#!/bin/sh
[ ! -x ${sharedNode} ] || exec ${sharedNode} "$@"
exec ${formatShellLine([process.execPath])} "$@"
`;

let kept: readonly TreeFile[] | undefined;

export async function readSmallTree(): Promise<readonly TreeFile[]> {
  kept ??= (await readTree(ownArchitecture())).map((file) =>
    file.path === nodePath ? textFile(nodePath, script, file.mode) : file,
  );
  return kept;
}

/** Returns the Debian package, without the file `omitted` if given. */
export async function makeSmallPackage(omitted?: string): Promise<Uint8Array> {
  const tree = (await readSmallTree()).filter(({ path }) => path !== omitted);
  const { version } = readManifest();
  return await makeDebianPackage({
    version,
    architecture: ownArchitecture(),
    tree,
    timeSeconds: 1,
  });
}
