// Reads flags from a file, which keeps them out of the process list. Command-line flags take precedence.
import { statSync } from "node:fs";
import { type KnownSetting, parseSettings, type Setting } from "@swarmkit/spec/swarmd-settings";
import type { Command, Option } from "commander";
import { FileTooLarge, readBoundedFileSync } from "../base/bounded-file.ts";
import { SwarmdError } from "../base/errors.ts";
import { invalid } from "./flag-sources.ts";

/** A file that sets every flag is about 2 kB. */
const fileBytesMax = 1_000_000;

/** Flags that control the invocation instead of configuring the node. */
const commandLineOnly: readonly string[] = ["config-file", "help", "version"];

/** Flags whose values let a reader join the swarm or decrypt a manager's keys. */
const secrets: readonly string[] = ["join-token", "unlock-key"];

export interface FileFlagsOptions<T> {
  readonly path: string;
  /** The parsed command line, used to find out which flags it already sets. */
  readonly command: Command;
  readonly argv: readonly string[];
  /** Validates arguments; throws `flag-invalid`. */
  readonly read: (argv: readonly string[]) => T;
}

export interface FileFlags<T> {
  readonly flags: T;
  readonly warning: string | undefined;
}

/** Merges the file with the command line. Throws `flag-invalid`, with a line number if the error is in the file. */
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
    // A conflict between flags cannot be attributed to a single line.
    const place = culprit === undefined ? path : `${path}:${culprit.line}`;
    throw invalid(`${place}: ${(error as Error).message}`, error);
  }
}

function findExposure(settings: readonly Setting[], path: string): string | undefined {
  const secret = settings.find(({ name }) => secrets.includes(name));
  const isOpenToAll = (statSync(path).mode & 0o004) !== 0;
  if (secret === undefined || !isOpenToAll) return undefined;
  return `the ${secret.name} in ${path} is readable by every user on this host: run chmod 600 ${path}`;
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

/** Accepts UTF-8, and UTF-16 with a byte order mark, which some editors write. */
function readText(path: string): string {
  const bytes = readBytes(path);
  const mark = bytes.toString("latin1", 0, 2);
  const encoding = mark === "\xff\xfe" ? "utf-16le" : mark === "\xfe\xff" ? "utf-16be" : "utf-8";
  try {
    const text = new TextDecoder(encoding, { fatal: true }).decode(bytes);
    if (!text.includes("\0")) return text;
  } catch {
    // Reported below.
  }
  throw invalid(`--config-file ${path} is not valid UTF-8 text: save it as UTF-8`);
}

function readBytes(path: string): Buffer {
  try {
    return readBoundedFileSync(path, fileBytesMax);
  } catch (error) {
    if (error instanceof FileTooLarge) {
      const remedy = "check that the path is correct";
      throw invalid(`--config-file ${path} is larger than ${fileBytesMax} bytes: ${remedy}`);
    }
    const reason = (error as Error).message;
    const remedy =
      "create it with one flag per line, for example: listen-remote-api = 10.0.0.1:4242";
    const isMissing = (error as NodeJS.ErrnoException).code === "ENOENT";
    const what = isMissing ? `does not exist: ${remedy}` : `cannot be read: ${reason}`;
    throw invalid(`--config-file ${path} ${what}`, error);
  }
}
