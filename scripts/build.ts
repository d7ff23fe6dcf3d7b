// Builds the two programs as single files: packages/*/dist/{swarmd,swarmctl}.cjs. They need nothing beside a Node of the
// pinned major version. Two parts of swarmctl are files of their own, which few commands load.
import { createHash } from "node:crypto";
import { chmodSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { type BuildOptions, build, type Metafile, type Plugin } from "esbuild";
import { keepCompiled, swarmctlOptions, swarmdOptions } from "./lib/base/node-options.ts";

/**
 * Modules that a dependency loads and this project never uses, replaced by nothing: docker over SSH
 * (with its native code), BuildKit sessions, React's developer tools, protobufjs' numbers of 64 bits, in place of
 * which `packages/proto` has its own, and what Commander starts other programs with.
 */
const unused: readonly (readonly [module: RegExp, importer: RegExp])[] = [
  [
    /^(?:ssh2|cpu-features|\.\/ssh|\.\/session|\.\/devtools\.js|long)$/,
    /\/(?:docker-modem|dockerode|ink|protobufjs)\//,
  ],
  [/^node:(?:child_process|fs)$/, /\/commander\//],
];

const leaveOut: Plugin = {
  name: "leave-out",
  setup(builder) {
    for (const [filter, importers] of unused) {
      builder.onResolve({ filter }, ({ path, importer }) =>
        importers.test(importer) ? { path, namespace: "left-out" } : undefined,
      );
    }
    builder.onLoad({ filter: /.*/, namespace: "left-out" }, () => ({ contents: "" }));
  },
};

/**
 * Parts of swarmctl that are files of their own, since most commands do without them. What `swarmctl top` shows comes as
 * modules that await while they load, which CommonJS cannot.
 */
const parts = [
  {
    name: /\/ui\/run-top\.tsx$/,
    entry: "packages/swarmctl/src/ui/run-top.tsx",
    output: "packages/swarmctl/dist/swarmctl-ui.mjs",
  },
  {
    name: /\/compose\.ts$/,
    entry: "packages/swarmctl/src/stack/compose.ts",
    output: "packages/swarmctl/dist/swarmctl-compose.mjs",
  },
];

/** Has swarmctl load these parts from the files beside it. */
const partsBeside: Plugin = {
  name: "parts-beside",
  setup(builder) {
    for (const { name, output } of parts) {
      builder.onResolve({ filter: name }, ({ kind }) =>
        kind === "dynamic-import" ? { path: `./${basename(output)}`, external: true } : undefined,
      );
    }
  },
};

/** What the programs are built for. */
const nodeMajor = 24;
/** In place of a program's digest, until the program is there. */
const noDigest = "program's digest";

interface ProgramRecord {
  readonly name: string;
  readonly entry: string;
  /** What Node is told when it runs it. */
  readonly nodeOptions: readonly string[];
  /** Whether functions are called in the text as in the sources. (esbuild's `keepNames` names them when they are made, each time.) */
  readonly keepNames: boolean;
}

const programs: readonly ProgramRecord[] = [
  {
    name: "swarmd",
    entry: "packages/swarmd/src/shell/node/main.ts",
    nodeOptions: swarmdOptions,
    // For its stack traces and profiles.
    keepNames: true,
  },
  {
    name: "swarmctl",
    entry: "packages/swarmctl/src/main.ts",
    nodeOptions: swarmctlOptions,
    // It is read whole at each command, and the names are a sixteenth of it.
    keepNames: false,
  },
];

const outputOf = ({ name }: ProgramRecord): string => `packages/${name}/dist/${name}.cjs`;

/** What the programs consist of; the files of each must be in one folder. */
export const builtFiles: readonly string[] = [
  ...programs.map(outputOf),
  ...parts.map(({ output }) => output),
];

/**
 * The first lines of a program. Node runs it with options, and with `--` before the program's own: Node would read its
 * `--env-file` wherever it stands. To a shell the second line starts Node; to Node it is a text and a comment.
 */
function startByShell({ name, nodeOptions }: ProgramRecord): string {
  return `#!/bin/sh\n":" //; ${keepCompiled(name)}; exec node ${nodeOptions.join(" ")} -- "$0" "$@"`;
}

/** A line that old versions of Node understand, unlike all that follows it. */
function refuseOldNode({ name }: ProgramRecord): string {
  const message = `${name}: error: Node " + process.versions.node + " is too old: use Node ${nodeMajor} or later\\n`;
  return `if (parseInt(process.versions.node) < ${nodeMajor}) { process.stderr.write("${message}"); process.exit(1); }`;
}

const common = {
  bundle: true,
  platform: "node",
  target: `node${nodeMajor}`,
  conditions: ["@swarmkit/source"],
  minifySyntax: true,
  minifyWhitespace: true,
  sourcemap: "linked",
  metafile: true,
  logLevel: "warning",
} as const satisfies BuildOptions;

/** Builds both programs with their parts, and says how large they are. Answers the files that went into them. */
export async function buildPrograms(): Promise<readonly string[]> {
  const inputs: string[] = [];
  for (const program of programs) {
    inputs.push(...(await buildProgram(program)));
  }
  for (const { entry, output } of parts) {
    const { metafile } = await build({
      ...common,
      minifyIdentifiers: true,
      entryPoints: [entry],
      outfile: output,
      format: "esm",
      // Some of Ink's dependencies are CommonJS and load Node's modules.
      banner: {
        js: 'import { createRequire } from "node:module"; const require = createRequire(import.meta.url);',
      },
      define: { "process.env.NODE_ENV": '"production"', "process.env.DEV": '"false"' },
      plugins: [leaveOut],
    });
    inputs.push(...findBundled(metafile));
    refuseWideLetters(output);
    tellSize(output);
  }
  return [...new Set(inputs)].sort();
}

async function buildProgram(program: ProgramRecord): Promise<readonly string[]> {
  const output = outputOf(program);
  const head = [startByShell(program), refuseOldNode(program), await buildStarter()].join("\n");
  const place = `{ path: __filename, line: ${head.split("\n").length}, digest: "${noDigest}" }`;
  const { metafile } = await build({
    ...common,
    minifyIdentifiers: !program.keepNames,
    entryPoints: [program.entry],
    outfile: output,
    format: "cjs",
    banner: {
      js: `${head}\nvar program = (require, module, __dirname, Import, keepCompiled) => {`,
    },
    footer: {
      js: `};\nstarter.start(program, ${place}, require, module, __dirname, (name) => import(name));`,
    },
    plugins: [leaveOut, partsBeside],
  });
  finishText(output);
  chmodSync(output, 0o755);
  writeManifest(program);
  refuseWideLetters(output);
  tellSize(output);
  return findBundled(metafile);
}

/** What `scripts/start` exports, as a variable. */
async function buildStarter(): Promise<string> {
  const { outputFiles } = await build({
    ...common,
    ...{ minifyIdentifiers: true, sourcemap: false, write: false },
    entryPoints: ["scripts/start/start.ts"],
    format: "iife",
    globalName: "starter",
  });
  return outputFiles[0]?.text.trim() ?? "";
}

/** Nothing changes its place here, for the source map. */
function finishText(path: string): void {
  const text = readFileSync(path, "utf8");
  const digest = createHash("sha256").update(text).digest("hex").slice(0, noDigest.length);
  if (text.split(noDigest).length !== 2) throw new Error(`${path} has "${noDigest}" in its text`);
  // Node warns of an `import()` in what it has not loaded itself, so that of the whole file is used.
  const finished = text.replace(/\bimport\((?=")/g, "Import(").replace(noDigest, digest);
  writeFileSync(path, finished);
}

/** The files of which something is left in what was built. */
function findBundled({ outputs }: Metafile): readonly string[] {
  return Object.values(outputs).flatMap(({ inputs }) =>
    Object.entries(inputs).flatMap(([path, { bytesInOutput }]) => (bytesInOutput > 0 ? path : [])),
  );
}

/** Makes the folder a package that npm can install: the programs have all that they need in them. */
function writeManifest(program: ProgramRecord): void {
  const { name } = program;
  const output = outputOf(program);
  const folder = dirname(output);
  const { license, version } = JSON.parse(readFileSync(join(folder, "../package.json"), "utf8"));
  const manifest = {
    name: `@swarmkit/${name}`,
    version,
    license,
    type: "module",
    bin: { [name]: basename(output) },
    files: ["*.cjs", "*.mjs"],
    engines: { node: `>=${nodeMajor}` },
  };
  writeFileSync(join(folder, "package.json"), `${JSON.stringify(manifest, undefined, 2)}\n`);
}

/** One letter beyond ASCII would have Node keep the whole file at two bytes a letter. Comments, which have some, are left out. */
function refuseWideLetters(output: string): void {
  if (!common.minifyWhitespace) return;
  const [wide] = /.{0,40}[^\0-\x7f]/.exec(readFileSync(output, "utf8")) ?? [];
  if (wide !== undefined) {
    const remedy = "in a regular expression write \\u and its number";
    throw new Error(`${output} has a letter beyond ASCII: ${remedy}: ${wide}`);
  }
}

function tellSize(output: string): void {
  console.error(`built ${output} (${Math.round(statSync(output).size / 1024)} KiB)`);
}

if (import.meta.main) await buildPrograms();
