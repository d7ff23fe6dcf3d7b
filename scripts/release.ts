// Writes all release artifacts to dist/. The output is reproducible for a given commit.
import { existsSync, mkdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { makeExecutable } from "../packages/swarmctl/src/local/executable.ts";
import { packTar, type TarEntry } from "../packages/swarmctl/src/local/tar.ts";
import { buildPrograms } from "./build.ts";
import { describeError, runOrThrow, say } from "./lib/base/run.ts";
import { makeBillOfMaterials } from "./release/bill-of-materials.ts";
import { type BundledPackage, findBundledPackages } from "./release/bundled-packages.ts";
import { compress } from "./release/compress.ts";
import { makeContainerImage } from "./release/container-image.ts";
import { describePackage, makeDebianPackage } from "./release/debian-package.ts";
import { readHostFiles } from "./release/host-files.ts";
import {
  type Architecture,
  architectures,
  type TreeFile,
  withFiles,
} from "./release/install-tree.ts";
import { buildLibrary, libraries } from "./release/libraries.ts";
import { type Manifest, readManifest } from "./release/manifest.ts";
import { makeProgramPackage, makeWindowsPackage, packForNpm } from "./release/npm-package.ts";
import { ownArchitecture } from "./release/pinned-node.ts";
import {
  type AptEntry,
  loadPublication,
  makeOriginFiles,
  publish,
  sumFiles,
  sumsName,
} from "./release/publication.ts";
import { readPrograms, readTree } from "./release/read-tree.ts";
import { writeTree } from "./release/write-tree.ts";

const usage = `Usage: pnpm package [--arch ARCHITECTURE]... [--only KIND]... [--output DIRECTORY] [--url URL --signing-key KEY]

Kinds: archive, deb, executable, image, npm, libraries. By default, all kinds are built for amd64 and arm64.
The image is built only for this machine's architecture.
With --url and --signing-key, the directory is a signed release to serve at URL, with install.sh and an apt repository.
KEY is a secret key in your GnuPG home directory.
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
  readonly signing: { readonly url: string; readonly key: string } | undefined;
}

/** The inputs shared by all release artifacts. */
interface Source {
  readonly manifest: Manifest;
  readonly bundled: readonly BundledPackage[];
  readonly timeSeconds: number;
  /** The address and key of a published release. */
  readonly origin: readonly TreeFile[];
}

async function release(order: Order): Promise<void> {
  const publication =
    order.signing && (await loadPublication(order.signing.url, order.signing.key));
  const origin = publication === undefined ? [] : makeOriginFiles(publication);
  const timeSeconds = await findTime();
  const bundled = findBundledPackages(await buildPrograms());
  const source = { manifest: readManifest(), bundled, timeSeconds, origin };
  mkdirSync(order.output, { recursive: true });
  const files: string[] = [];
  const write = (name: string, data: Uint8Array | string, mode = 0o644): void => {
    writeFileSync(join(order.output, name), data, { mode });
    files.push(name);
    console.log(`${join(order.output, name)} (${(data.length / 1e6).toFixed(1)} MB)`);
  };
  const debs: AptEntry[] = [];
  for (const architecture of order.architectures) {
    debs.push(...(await releaseFor(architecture, order, source, write)));
  }
  const { version } = source.manifest;
  const architecture = ownArchitecture();
  if (order.kinds.includes("image") && order.architectures.includes(architecture)) {
    const image = await makeContainerImage({ version, architecture, timeSeconds });
    write(`swarmkit-${version}-image-${architecture}.tar.gz`, image);
  }
  if (order.kinds.includes("npm")) {
    const programs = [...readPrograms(bundled), ...origin];
    const hostFiles = await readHostFiles(bundled, timeSeconds, origin);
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
  if (publication === undefined) return write(sumsName, sumFiles(order.output, files));
  await publish(order.output, { names: files, debs }, publication, timeSeconds);
  console.log(`Serve ${order.output} at ${publication.url}/`);
}

/** Writes the install tree for one architecture, and the packages that contain it. Returns the Debian packages. */
async function releaseFor(
  architecture: Architecture,
  { kinds, output }: Order,
  { manifest: { version }, bundled, timeSeconds, origin }: Source,
  write: (name: string, data: Uint8Array, mode?: number) => void,
): Promise<readonly AptEntry[]> {
  if (!hostKinds.some((kind) => kinds.includes(kind))) return [];
  const tree = withFiles(await readTree(architecture, bundled), origin);
  const name = `swarmkit-${version}-linux-${architecture}`;
  rmSync(join(output, name), { recursive: true, force: true });
  writeTree(join(output, name), tree);
  // Omit directory entries, so that extracting the archive does not modify the host's existing directories.
  const entries = tree.map((file): TarEntry => ({ type: "file", ...file }));
  const archive = await compress(packTar(entries, timeSeconds));
  if (kinds.includes("archive")) write(`${name}.tar.gz`, archive);
  if (kinds.includes("executable")) write(`${name}.run`, makeExecutable(archive), 0o755);
  if (!kinds.includes("deb")) return [];
  const content = { version, architecture, tree, timeSeconds };
  const deb = `swarmkit_${version}_${architecture}.deb`;
  write(deb, await makeDebianPackage(content));
  return [{ name: deb, control: describePackage(content) }];
}

/** Returns the commit time, which is used as the modification time of all files. */
async function findTime(): Promise<number> {
  // A source archive from "git archive" gives its files the commit time.
  if (!existsSync(".git")) return Math.floor(statSync("package.json").mtimeMs / 1000);
  const { stdout } = await runOrThrow("git", ["log", "-1", "--format=%ct"]);
  return Number(stdout);
}

function readOrder(): Order | undefined {
  const { values } = parseArgs({
    options: {
      arch: { type: "string", multiple: true, default: Object.keys(architectures) },
      only: { type: "string", multiple: true, default: [...kinds] },
      output: { type: "string", default: "dist" },
      url: { type: "string" },
      "signing-key": { type: "string" },
      help: { type: "boolean", default: false },
    },
  });
  if (values.help) return undefined;
  const { url, "signing-key": key } = values;
  if ((url === undefined) !== (key === undefined)) {
    throw new Error("a release needs both --url and --signing-key; pass both, or neither");
  }
  return {
    architectures: choose("--arch", values.arch, Object.keys(architectures) as Architecture[]),
    kinds: choose("--only", values.only, kinds),
    output: values.output,
    signing: url === undefined || key === undefined ? undefined : { url, key },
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
