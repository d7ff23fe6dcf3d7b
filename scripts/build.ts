// Bundles the two programs into packages/*/dist/{swarmd,swarmctl}.cjs. They depend only on the pinned major version of
// Node, and swarmd on the native module beside it. Rarely used parts of swarmctl are separate bundles, loaded on demand.
import { createHash } from "node:crypto";
import { chmodSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { type BuildOptions, build, type Metafile, type Plugin } from "esbuild";
import { bypassBarrels } from "./build/bypass-barrels.ts";
import { templatesFile, writeClientTemplates } from "./build/client-templates.ts";
import { deferLibraries } from "./build/defer-libraries.ts";
import { copyNativeModules, nativeModules } from "./build/native-modules.ts";
import { buildPage } from "./build/page.ts";
import { keepCompiled, swarmctlOptions, swarmdOptions } from "./lib/base/node-options.ts";

/**
 * Modules that dependencies import but this project never uses, replaced with empty stubs: Docker over SSH (which has
 * native code), BuildKit sessions, React's developer tools, the 64-bit integers of protobufjs (`packages/proto` has its
 * own), Commander's support for executable subcommands, dockerode's image builds, gRPC's channelz and ORCA services, and
 * all of node-forge except ASN.1.
 */
const unused: readonly (readonly [module: RegExp, importer: RegExp])[] = [
  [
    /^(?:ssh2|cpu-features|\.\/ssh|\.\/session|\.\/devtools\.js|long)$/,
    /\/(?:docker-modem|dockerode|ink|protobufjs)\//,
  ],
  [/^node:(?:child_process|fs)$/, /\/commander\//],
  [/^(?:tar-fs|@balena\/dockerignore|\.\/buildkit)$/, /\/dockerode\//],
  [/^@grpc\/proto-loader$/, /\/grpc-js\//],
  [/^\.\/(?!forge$|asn1$)/, /\/node-forge\/lib\/index\.js$/],
];

const leaveOut: Plugin = {
  name: "leave-out",
  setup(builder) {
    // esbuild's own filters have no lookahead.
    builder.onResolve({ filter: /.*/ }, ({ path, importer }) =>
      unused.some(([module, importers]) => module.test(path) && importers.test(importer))
        ? { path, namespace: "left-out" }
        : undefined,
    );
    builder.onLoad({ filter: /.*/, namespace: "left-out" }, () => ({ contents: "" }));
  },
};

/**
 * Parts of swarmctl that are bundled separately because most commands do not need them. The `swarmctl top` UI depends
 * on modules with top-level await, which CommonJS does not support.
 */
const parts = [
  {
    name: /\/run-top\.tsx$/,
    entry: "packages/swarmctl/src/ui/terminal/run-top.tsx",
    output: "packages/swarmctl/dist/swarmctl-ui.mjs",
  },
  {
    name: /\/code-flow\.ts$/,
    entry: "packages/swarmctl/src/client/oidc/code-flow.ts",
    output: "packages/swarmctl/dist/swarmctl-login.mjs",
  },
  {
    name: /\/run-web\.ts$/,
    entry: "packages/swarmctl/src/ui/web/server/run-web.ts",
    output: "packages/swarmctl/dist/swarmctl-web.mjs",
    embedsPage: true,
  },
];

/** Makes swarmctl load these parts from files in its own directory. */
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

/** The major version of Node that the bundles target. */
const nodeMajor = 26;
/** Placeholder for a program's digest, replaced after bundling. */
const noDigest = "program's digest";

interface ProgramRecord {
  readonly name: string;
  readonly entry: string;
  /** Command-line options for Node. */
  readonly nodeOptions: readonly string[];
  /**
   * Whether to leave identifiers unminified. esbuild's `keepNames` is not used: it adds a cost to every closure
   * creation.
   */
  readonly keepNames: boolean;
  /** The oldest minor version of Node that has every API that the program uses. */
  readonly nodeMinor: number;
}

const programs: readonly ProgramRecord[] = [
  {
    name: "swarmd",
    entry: "packages/swarmd/src/shell/node/main.ts",
    nodeOptions: swarmdOptions,
    // Keeps stack traces and profiles readable.
    keepNames: true,
    // For `net.BoundSocket`.
    nodeMinor: 4,
  },
  {
    name: "swarmctl",
    entry: "packages/swarmctl/src/main.ts",
    nodeOptions: swarmctlOptions,
    // Every command reads the whole bundle, and identifiers make up a sixteenth of its size.
    keepNames: false,
    nodeMinor: 0,
  },
];

const outputOf = ({ name }: ProgramRecord): string => `packages/${name}/dist/${name}.cjs`;

/** All build outputs. The files of each program must be installed in the same directory. */
export const builtFiles: readonly string[] = [
  ...programs.map(outputOf),
  ...nativeModules,
  ...parts.map(({ output }) => output),
  templatesFile,
];

/**
 * The first two lines of a program. A shell runs the second line to start Node with options, while Node parses it as a
 * string and a comment. The `--` stops Node from interpreting the program's flags, such as `--env-file`.
 */
function startByShell({ name, nodeOptions }: ProgramRecord): string {
  return `#!/bin/sh\n":" //; ${keepCompiled(name)}; exec node ${nodeOptions.join(" ")} -- "$0" "$@"`;
}

/** A version check that old releases of Node can parse, unlike the rest of the bundle. */
function refuseOldNode(program: ProgramRecord): string {
  const oldest = formatOldestNode(program);
  const message = `${program.name}: error: Node " + process.versions.node + " is too old: use Node ${oldest} or later\\n`;
  const running =
    'parseInt(process.versions.node) * 1000 + parseInt(process.versions.node.split(".")[1])';
  return `if (${running} < ${nodeMajor * 1000 + program.nodeMinor}) { process.stderr.write("${message}"); process.exit(1); }`;
}

function formatOldestNode({ nodeMinor }: ProgramRecord): string {
  return nodeMinor === 0 ? String(nodeMajor) : `${nodeMajor}.${nodeMinor}`;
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

/** Builds both programs and their parts, and prints their sizes. Returns the paths of the bundled source files. */
export async function buildPrograms(): Promise<readonly string[]> {
  const inputs: string[] = [];
  for (const program of programs) {
    inputs.push(...(await buildProgram(program)));
  }
  const page = await buildPage();
  inputs.push(...findBundled(page.metafile));
  for (const { entry, output, embedsPage } of parts) {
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
      define: {
        "process.env.NODE_ENV": '"production"',
        "process.env.DEV": '"false"',
        // Stops ws from looking for its optional native modules.
        "process.env.WS_NO_BUFFER_UTIL": '"true"',
        "process.env.WS_NO_UTF_8_VALIDATE": '"true"',
        ...(embedsPage && { embeddedPage: JSON.stringify(page.assets) }),
      },
      plugins: [leaveOut, deferLibraries],
    });
    inputs.push(...findBundled(metafile));
    refuseWideLetters(output);
    tellSize(output);
  }
  writeClientTemplates(inputs);
  inputs.push(copyNativeModules());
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
    // Only the sources look for dependencies relative to their own file.
    define: { bundlePath: "module.filename", "import.meta.url": "undefined" },
    banner: {
      js: `${head}\nvar program = function () { return (function (require, module, __dirname, Import, keepCompiled) {`,
    },
    footer: {
      js: `})};\nstarter.start(program, ${place}, require, module, __dirname, (name) => import(name));`,
    },
    plugins: [leaveOut, deferLibraries, bypassBarrels, partsBeside],
  });
  finishText(output);
  chmodSync(output, 0o755);
  writeManifest(program);
  refuseWideLetters(output);
  tellSize(output);
  return findBundled(metafile);
}

/** Bundles `scripts/start` into code that assigns its exports to the variable `starter`. */
async function buildStarter(): Promise<string> {
  const { outputFiles } = await build({
    ...common,
    minifyIdentifiers: true,
    sourcemap: false,
    write: false,
    entryPoints: ["scripts/start/start.ts"],
    format: "iife",
    globalName: "starter",
  });
  return outputFiles[0]?.text.trim() ?? "";
}

/** Post-processes a bundle. Replacements preserve offsets, so that the source map stays valid. */
function finishText(path: string): void {
  const text = readFileSync(path, "utf8");
  const digest = createHash("sha256").update(text).digest("hex").slice(0, noDigest.length);
  if (text.split(noDigest).length !== 2)
    throw new Error(`${path} must contain the placeholder "${noDigest}" exactly once`);
  // Node warns about `import()` in code that it did not load itself, so use the `import()` of the enclosing file.
  const finished = text.replace(/\bimport\((?=")/g, "Import(").replace(noDigest, digest);
  writeFileSync(path, finished);
}

/** The source files that contribute code to the output. */
function findBundled({ outputs }: Metafile): readonly string[] {
  return Object.values(outputs).flatMap(({ inputs }) =>
    Object.entries(inputs).flatMap(([path, { bytesInOutput }]) => (bytesInOutput > 0 ? path : [])),
  );
}

/** Writes a package.json so that npm can install the output directory. The bundles have no dependencies. */
function writeManifest(program: ProgramRecord): void {
  const { name } = program;
  const output = outputOf(program);
  const dir = dirname(output);
  const { license, version } = JSON.parse(readFileSync(join(dir, "../package.json"), "utf8"));
  const manifest = {
    name: `@swarmkit/${name}`,
    version,
    license,
    type: "module",
    bin: { [name]: basename(output) },
    files: ["*.cjs", "*.mjs", "*.node"],
    engines: { node: `>=${formatOldestNode(program)}` },
  };
  writeFileSync(join(dir, "package.json"), `${JSON.stringify(manifest, undefined, 2)}\n`);
}

/**
 * Fails if a bundle contains a non-ASCII character, which would make Node store the whole source at two bytes per
 * character. Only minified output is checked, because comments contain such characters.
 */
function refuseWideLetters(output: string): void {
  if (!common.minifyWhitespace) return;
  const [wide] = /.{0,40}[^\0-\x7f]/.exec(readFileSync(output, "utf8")) ?? [];
  if (wide !== undefined) {
    const remedy = "in a regular expression, use a \\u escape";
    throw new Error(`${output} contains a non-ASCII character (${remedy}): ${wide}`);
  }
}

function tellSize(output: string): void {
  console.error(`built ${output} (${Math.round(statSync(output).size / 1024)} KiB)`);
}

if (import.meta.main) await buildPrograms();
