// Compares `swarmctl stack` with Docker Compose on real-world Compose files and prints each difference with its reason.
// Fails if a difference is unexplained.
//
// The directory contains one subdirectory per stack and a list of cases, CASES.tsv, with these columns: directory,
// case, files, env files and profiles. `compose-go[.CASE].yml` in a stack's directory holds the model that Compose
// produces. If `docker-compose` is installed, its `config` output must also describe the same application as the
// original files.
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { parse } from "yaml";
import { buildPrograms } from "./build.ts";
import { describeError, type RunResult, run, say } from "./lib/base/run.ts";
import { isOnPath } from "./lib/debian/debian-packages.ts";
import { LocalSwarm } from "./lib/swarm/local-swarm.ts";

const usage =
  "Usage: pnpm compare-compose DIRECTORY [FILTER] (runs the cases whose names contain FILTER)";
const swarmctl = resolve("packages/swarmctl/dist/swarmctl.cjs");
const commandTimeoutMs = 60_000;

interface Case {
  readonly name: string;
  readonly dir: string;
  /** Flags for `config` and `deploy`. */
  readonly flags: readonly string[];
  /** The model that Compose produces, or undefined if Compose rejects the files. */
  readonly expected: unknown;
}

interface Difference {
  readonly path: string;
  readonly ours: unknown;
  readonly theirs: unknown;
}

/** Intentional differences, each with a predicate that recognizes it. */
const reasons: readonly (readonly [what: string, fits: (difference: Difference) => boolean])[] = [
  [
    "concatenated volume options such as `roz` are parsed as separate options",
    ({ path }) => /\.volumes\.\d+\.(?:bind|read_only)$/.test(path),
  ],
  [
    "a `$` that would truncate a default value is rejected",
    ({ ours }) => String(ours).includes("a default value contains $"),
  ],
  [
    "Compose omits resources that no service uses",
    ({ path, ours }) =>
      /^\.(?:volumes|networks|secrets|configs)\.?[^.]*$/.test(path) && ours === undefined,
  ],
];

function readCases(root: string, word: string): readonly Case[] {
  const [, ...lines] = readFileSync(join(root, "CASES.tsv"), "utf8").trim().split("\n");
  const list = (cell = "-"): readonly string[] => (cell === "-" ? [] : cell.split(" "));
  return lines.flatMap((line) => {
    const [stack = "", variant = "-", files, envFiles, profiles] = line.split("\t");
    const suffix = variant === "-" ? "" : `.${variant}`;
    const name = `${stack}${suffix}`;
    if (!name.includes(word)) return [];
    const dir = join(root, stack);
    const model = join(dir, `compose-go${suffix}.yml`);
    const flags = [
      ...list(files).flatMap((file) => ["--file", file]),
      ...list(envFiles).flatMap((file) => ["--env-file", file]),
      ...list(profiles).flatMap((profile) => ["--profile", profile]),
    ];
    const expected = existsSync(model) ? parse(readFileSync(model, "utf8")) : undefined;
    return [{ name, dir, flags, expected }];
  });
}

/** Runs a command with a clean environment: only PATH, and the HOME that the expected models assume. */
async function type(
  { dir }: Pick<Case, "dir">,
  words: readonly string[],
  program: readonly string[] = [process.execPath, "--", swarmctl, "stack"],
): Promise<RunResult> {
  const [first = "", ...rest] = [...program, ...words];
  const environment = { HOME: "/HOME", PATH: process.env["PATH"] ?? "" };
  return await run(first, rest, { cwd: dir, environment, timeoutMs: commandTimeoutMs });
}

async function compareModel(one: Case): Promise<readonly Difference[]> {
  const { status, stdout, stderr } = await type(one, ["config", ...one.flags, "app"]);
  const refusal = stderr.split("\n").filter((line) => line.startsWith("Error"));
  if (one.expected === undefined) return [];
  if (status !== 0) return [{ path: "", ours: refusal.join("\n"), theirs: "a model" }];
  // Like `docker compose config`, swarmctl escapes $ as $$ so that the output can be parsed again.
  const text = stdout.replaceAll("$$", "$").replaceAll(one.dir, "/PROJECT");
  const above = join(one.dir, "..");
  return findDifferences(parse(text.replaceAll(`${above}/`, "/PROJECT/../")), one.expected, "");
}

/** Checks that the output of `docker-compose config` describes the same application as the original files. */
async function compareOutput(one: Case): Promise<readonly Difference[]> {
  const flags = one.flags.map((flag) => (flag === "--file" ? "-f" : flag));
  const printed = await type(one, ["-p", "app", ...flags, "config"], ["docker-compose"]);
  if (printed.status !== 0) return [];
  const dir = mkdtempSync(join(tmpdir(), "swarmkit-compose-"));
  try {
    const path = join(dir, "compose.yaml");
    writeFileSync(path, printed.stdout);
    const profiles = one.flags.flatMap((flag, at) =>
      flag === "--profile" ? [flag, one.flags[at + 1] ?? ""] : [],
    );
    const place = ["--file", path, "--project-directory", one.dir];
    const again = await type(one, ["config", ...place, ...profiles, "app"]);
    const files = await type(one, ["config", ...one.flags, "app"]);
    if (files.status !== 0) return [];
    if (again.status !== 0) return [{ path: "", ours: again.stderr, theirs: "a model" }];
    return findDifferences(
      withoutFiles(parse(again.stdout)),
      withoutFiles(parse(files.stdout)),
      "",
    );
  } finally {
    rmSync(dir, { recursive: true });
  }
}

/** Removes env files, profiles and extensions, because Compose inlines the variables and omits these keys. */
function withoutFiles(model: { readonly services?: object }): unknown {
  const services = Object.entries(model.services ?? {}).map(([name, service]) => {
    const { env_file, profiles, ...rest } = service;
    return [name, rest];
  });
  const entries = Object.entries(model).filter(([key]) => !key.startsWith("x-"));
  return { ...Object.fromEntries(entries), services: Object.fromEntries(services) };
}

function findDifferences(ours: unknown, theirs: unknown, path: string): readonly Difference[] {
  if (isDeepStrictEqual(ours, theirs)) return [];
  if (!isObject(ours) || !isObject(theirs)) return [{ path, ours, theirs }];
  const keys = new Set([...Object.keys(ours), ...Object.keys(theirs)]);
  return [...keys].flatMap((key) => findDifferences(ours[key], theirs[key], `${path}.${key}`));
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null;
}

/** Summarizes a dry run of the deployment, or the errors that reject it. */
async function plan(one: Case, socket: string): Promise<string> {
  const words = ["deploy", "--socket", socket, "--dry-run", "--resolve-image", "never"];
  const { status, stdout, stderr } = await type(one, [...words, ...one.flags, "app"]);
  if (status === 0)
    return `${stdout.split("\n").filter((line) => line.startsWith("+")).length} objects to create`;
  const errors = stderr.split("\n").filter((line) => line.startsWith("Error"));
  return `refused\n${errors.map((line) => `    ${line}`).join("\n")}`;
}

async function compareAll(root: string, word: string): Promise<boolean> {
  await buildPrograms();
  const cases = readCases(resolve(root), word);
  const directory = mkdtempSync(join(tmpdir(), "swarmkit-"));
  const swarm = new LocalSwarm({ directory, flags: ["--executor", "process"] });
  let unexplained = 0;
  try {
    const { controlSocket } = await swarm.startManager();
    for (const one of cases) {
      const found = [
        ...(await compareModel(one)),
        ...(isOnPath("docker-compose") ? await compareOutput(one) : []),
      ];
      say(`${one.name}: ${await plan(one, controlSocket)}`);
      for (const difference of found) {
        const [reason] = reasons.find(([, fits]) => fits(difference)) ?? [];
        if (reason === undefined) unexplained += 1;
        const { path, ours, theirs } = difference;
        const values = `${JSON.stringify(ours)}, not ${JSON.stringify(theirs)}`.slice(0, 400);
        say(`  ${path} is ${values} (${reason ?? "UNEXPLAINED"})`);
      }
    }
  } finally {
    await swarm.stopAll();
    rmSync(directory, { recursive: true, force: true });
  }
  say(`${cases.length} cases: ${unexplained} unexplained differences.`);
  return unexplained === 0;
}

const [root, word = ""] = process.argv.slice(2);
try {
  if (root === undefined) throw new Error(usage);
  if (!(await compareAll(root, word))) process.exitCode = 1;
} catch (error) {
  say(`error: ${describeError(error)}`);
  process.exitCode = 1;
}
