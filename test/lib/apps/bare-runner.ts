// The image of a CI runner that has a shell and curl, but neither Node.js nor libatomic.
import { buildProgramImage } from "../../../scripts/lib/images/program-image.ts";
import type { ImportOptions } from "../../../scripts/lib/images/test-image.ts";

const tools = "curl gzip id install mkdir mktemp mv readlink rm tail tar uname".split(" ");

export async function buildBareRunner(name: string): Promise<ImportOptions> {
  const image = await buildProgramImage({
    name,
    programs: {
      ...Object.fromEntries(tools.map((tool) => [`/usr/bin/${tool}`, `/usr/bin/${tool}`])),
      // The job runs as root.
      "/usr/bin/sudo": "/usr/bin/env",
      // Only its libraries are kept.
      "/usr/local/bin/node": process.execPath,
    },
  });
  return { ...image, entries: image.entries.filter(({ path }) => !/\/node$|libatomic/.test(path)) };
}
