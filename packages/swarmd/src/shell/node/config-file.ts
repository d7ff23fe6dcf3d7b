// Flags from a file, where no list of processes shows them: they count as if they were on the command line, which wins.
import { readFileSync, statSync } from "node:fs";
import { type KnownSetting, parseSettings, type Setting } from "@swarmkit/spec/swarmd-settings";
import type { Command, Option } from "commander";
import { SwarmdError } from "../base/errors.ts";

/** A file with a line for each flag has some 2000. */
const fileBytesMax = 1_000_000;

/** Those that say what to do with the command line, not how the node is. */
const commandLineOnly: readonly string[] = ["config-file", "help", "version"];

/** Who reads them may take part in the swarm, or open a manager's keys. */
const secrets: readonly string[] = ["join-token", "unlock-key"];

export interface FileFlagsOptions<T> {
  readonly path: string;
  /** As parsed, to see what it has already. */
  readonly command: Command;
  readonly argv: readonly string[];
  /** Checks arguments; throws `flag-invalid`. */
  readonly read: (argv: readonly string[]) => T;
}

export interface FileFlags<T> {
  readonly flags: T;
  readonly warning: string | undefined;
}

/** What the file and the command line say together. Throws `flag-invalid`, with the line if it is that of the file. */
export function readWithFile<T>(options: FileFlagsOptions<T>): FileFlags<T> {
  const { command, path } = options;
  const flags = command.options.filter(({ long }) => !commandLineOnly.includes(toName(long)));
  const outcome = parseSettings(readText(path), flags.map(toKnownSetting));
  if (!outcome.ok) throw invalid(`${path}:${outcome.line}: ${outcome.why}`);
  const given = new Set(
    flags
      .filter((flag) => command.getOptionValueSource(flag.attributeName()) === "cli")
      .map(({ long }) => toName(long)),
  );
  const settings = outcome.settings.filter(({ name }) => !given.has(name));
  return { flags: readTogether(settings, options), warning: findExposure(outcome.settings, path) };
}

function readTogether<T>(
  settings: readonly Setting[],
  { argv, path, read }: FileFlagsOptions<T>,
): T {
  try {
    return read([...settings.flatMap(toArguments), ...argv]);
  } catch (error) {
    const refuses = (words: readonly string[]): boolean => refusesAlike(error, () => read(words));
    if (refuses(argv) || (error instanceof SwarmdError && error.code !== "flag-invalid"))
      throw error;
    const culprit = settings.find((setting) => refuses(toArguments(setting)));
    // Flags that contradict each other are no single line's fault.
    const place = culprit === undefined ? path : `${path}:${culprit.line}`;
    throw invalid(`${place}: ${(error as Error).message}`, error);
  }
}

function findExposure(settings: readonly Setting[], path: string): string | undefined {
  const secret = settings.find(({ name }) => secrets.includes(name));
  const isOpenToAll = (statSync(path).mode & 0o004) !== 0;
  if (secret === undefined || !isOpenToAll) return undefined;
  return `every user of this host can read the ${secret.name} in ${path}: chmod 600 ${path}`;
}

function refusesAlike(error: unknown, act: () => unknown): boolean {
  try {
    act();
    return false;
  } catch (other) {
    return (other as Error).message === (error as Error).message;
  }
}

function toArguments({ name, value }: Setting): readonly string[] {
  if (value === "false") return [];
  return [value === "true" ? `--${name}` : `--${name}=${value}`];
}

function toKnownSetting(option: Option): KnownSetting {
  const kind = option.isBoolean() ? "switch" : "value";
  return { name: toName(option.long), kind: Array.isArray(option.defaultValue) ? "values" : kind };
}

function toName(long: string | undefined): string {
  return (long ?? "").replace(/^--/, "");
}

/** In UTF-8, or UTF-16 with its mark, as editors save it. */
function readText(path: string): string {
  const bytes = readBytes(path);
  const mark = bytes.toString("latin1", 0, 2);
  const encoding = mark === "\xff\xfe" ? "utf-16le" : mark === "\xfe\xff" ? "utf-16be" : "utf-8";
  try {
    const text = new TextDecoder(encoding, { fatal: true }).decode(bytes);
    if (!text.includes("\0")) return text;
  } catch {
    // Told below.
  }
  throw invalid(`--config-file ${path} is no text in UTF-8: save it in that encoding`);
}

function readBytes(path: string): Buffer {
  let bytes: Buffer;
  try {
    bytes = readFileSync(path);
  } catch (error) {
    const reason = (error as Error).message;
    const remedy = "write a flag on each line, such as: listen-remote-api = 10.0.0.1:4242";
    const isMissing = (error as NodeJS.ErrnoException).code === "ENOENT";
    const what = isMissing ? `does not exist: ${remedy}` : `cannot be read: ${reason}`;
    throw invalid(`--config-file ${path} ${what}`, error);
  }
  if (bytes.length <= fileBytesMax) return bytes;
  throw invalid(`--config-file ${path} has more than ${fileBytesMax} bytes: it is another file`);
}

function invalid(message: string, cause?: unknown): SwarmdError {
  return new SwarmdError("flag-invalid", message, cause === undefined ? {} : { cause });
}
