// Writes all release artifacts to dist/. The output is reproducible for a given commit.
import { createHash } from "node:crypto";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { parseArgs } from "node:util";
import { makeExecutable } from "../packages/swarmctl/src/local/executable.ts";
import { packTar, type TarEntry } from "../packages/swarmctl/src/local/tar.ts";
import { buildPrograms } from "./build.ts";
import { describeError, runOrThrow, say } from "./lib/base/run.ts";
import { makeBillOfMaterials } from "./release/bill-of-materials.ts";
import { type BundledPackage, findBundledPackages } from "./release/bundled-packages.ts";
import { compress } from "./release/compress.ts";
import { makeContainerImage } from "./release/container-image.ts";
import { makeDebianPackage } from "./release/debian-package.ts";
import { readHostFiles } from "./release/host-files.ts";
import { type Architecture, architectures } from "./release/install-tree.ts";
import { buildLibrary, libraries } from "./release/libraries.ts";
import { type Manifest, readManifest } from "./release/manifest.ts";
import { makeProgramPackage, makeWindowsPackage, packForNpm } from "./release/npm-package.ts";
import { ownArchitecture } from "./release/pinned-node.ts";
import { readPrograms, readTree } from "./release/read-tree.ts";
import { writeTree } from "./release/write-tree.ts";

const usage = `Usage: pnpm package [--arch ARCHITECTURE]... [--only KIND]... [--output DIRECTORY]

Kinds: archive, deb, executable, image, npm, libraries. By default, all kinds are built for amd64 and arm64.
The image is built only for this machine's architecture.
"pnpm release" takes the same options, and first verifies that the full test suite has passed on this tree.
`;

const kinds = ["archive", "deb", "executable", "image", "npm", "libraries"] as const;
/** The artifact kinds that are built once per architecture. */
const hostKinds: readonly Kind[] = ["archive", "deb", "executable"];
type Kind = (typeof kinds)[number];

interface Order {
  readonly kinds: readonly Kind[];
  readonly architectures: readonly Architecture[];
  readonly output: string;
}

/** The inputs shared by all release artifacts. */
interface Source {
  readonly manifest: Manifest;
  readonly bundled: readonly BundledPackage[];
  readonly timeSeconds: number;
}

async function release(order: Order): Promise<void> {
  const timeSeconds = await findTime();
  const bundled = findBundledPackages(await buildPrograms());
  const source = { manifest: readManifest(), bundled, timeSeconds };
  mkdirSync(order.output, { recursive: true });
  const files: string[] = [];
  const write = (name: string, data: Uint8Array | string, mode = 0o644): void => {
    writeFileSync(join(order.output, name), data, { mode });
    files.push(name);
    console.log(`${join(order.output, name)} (${(data.length / 1e6).toFixed(1)} MB)`);
  };
  for (const architecture of order.architectures) {
    await releaseFor(architecture, order, source, write);
  }
  const { version } = source.manifest;
  const architecture = ownArchitecture();
  if (order.kinds.includes("image") && order.architectures.includes(architecture)) {
    const image = await makeContainerImage({ version, architecture, timeSeconds });
    write(`swarmkit-${version}-image-${architecture}.tar.gz`, image);
  }
  if (order.kinds.includes("npm")) {
    const programs = readPrograms(bundled);
    const hostFiles = await readHostFiles(bundled, timeSeconds);
    const files = makeProgramPackage([...programs, ...hostFiles], source.manifest);
    write(`swarmkit-${version}.tgz`, await packForNpm(files, timeSeconds));
    const windows = makeWindowsPackage(programs, source.manifest);
    write(`swarmkit-${version}-windows.tgz`, await packForNpm(windows, timeSeconds));
  }
  for (const name of order.kinds.includes("libraries") ? libraries : []) {
    const files = await buildLibrary(name);
    write(`swarmkit-${name}-${version}.tgz`, await packForNpm(files, timeSeconds));
  }
  write(`swarmkit-${version}.cdx.json`, makeBillOfMaterials(source.manifest, bundled, timeSeconds));
  write("SHA256SUMS", sumFiles(order.output, files));
}

/** Writes the install tree for one architecture, and the packages that contain it. */
async function releaseFor(
  architecture: Architecture,
  { kinds, output }: Order,
  { manifest: { version }, bundled, timeSeconds }: Source,
  write: (name: string, data: Uint8Array, mode?: number) => void,
): Promise<void> {
  if (!hostKinds.some((kind) => kinds.includes(kind))) return;
  const tree = await readTree(architecture, bundled);
  const name = `swarmkit-${version}-linux-${architecture}`;
  rmSync(join(output, name), { recursive: true, force: true });
  writeTree(join(output, name), tree);
  // Omit directory entries, so that extracting the archive does not modify the host's existing directories.
  const entries = tree.map((file): TarEntry => ({ type: "file", ...file }));
  const archive = await compress(packTar(entries, timeSeconds));
  if (kinds.includes("archive")) write(`${name}.tar.gz`, archive);
  if (kinds.includes("executable")) write(`${name}.run`, makeExecutable(archive), 0o755);
  if (kinds.includes("deb")) {
    const content = { version, architecture, tree, timeSeconds };
    write(`swarmkit_${version}_${architecture}.deb`, await makeDebianPackage(content));
  }
}

/** Returns the commit time, which is used as the modification time of all files. */
async function findTime(): Promise<number> {
  const { stdout } = await runOrThrow("git", ["log", "-1", "--format=%ct"]);
  return Number(stdout);
}

/** Returns checksums in the `sha256sum` format. */
function sumFiles(dir: string, names: readonly string[]): string {
  const lines = names.toSorted().map((name) => {
    const digest = createHash("sha256").update(readFileSync(join(dir, name)));
    return `${digest.digest("hex")}  ${basename(name)}\n`;
  });
  return lines.join("");
}

function readOrder(): Order | undefined {
  const { values } = parseArgs({
    options: {
      arch: { type: "string", multiple: true, default: Object.keys(architectures) },
      only: { type: "string", multiple: true, default: [...kinds] },
      output: { type: "string", default: "dist" },
      help: { type: "boolean", default: false },
    },
  });
  if (values.help) return undefined;
  return {
    architectures: choose("--arch", values.arch, Object.keys(architectures) as Architecture[]),
    kinds: choose("--only", values.only, kinds),
    output: values.output,
  };
}

function choose<Name extends string>(
  flag: string,
  given: readonly string[],
  known: readonly Name[],
): readonly Name[] {
  const unknown = given.find((name) => !known.some((other) => other === name));
  if (unknown === undefined) return known.filter((name) => given.includes(name));
  throw new Error(`${flag} ${unknown} is unknown: choose from ${known.join(", ")}`);
}

async function main(): Promise<void> {
  const order = readOrder();
  if (order === undefined) process.stdout.write(usage);
  else await release(order);
}

if (import.meta.main) {
  main().catch((error: unknown) => {
    say(`error: ${describeError(error)}`);
    process.exitCode = 1;
  });
}
