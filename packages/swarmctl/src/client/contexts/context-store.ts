// Stores the user's contexts. Each has its own file, so concurrent commands cannot overwrite each other's changes, and
// one more file names the current context. Every command reads them, so reads are synchronous and load little code.
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { CliError, usageError } from "../../base/errors.ts";
import { describeFileTrouble } from "../../base/file-trouble.ts";
import type { KnownSwarm } from "../ssh/manager-place.ts";

/** May hold a private key, so it must never be printed. */
export interface StoredContext extends KnownSwarm {
  readonly description: string;
  /** The `--rule` of the last login. A renewal without it could get a stronger role. */
  readonly loginRule?: string;
}

/** The built-in context for this host's manager. It has no file, and applies when no other is selected. */
export const defaultContext = "default";

const suffix = ".json";

export class ContextStore {
  readonly #dir: string;
  readonly #current: string;

  constructor(settingsDir: string) {
    this.#dir = join(settingsDir, "contexts");
    this.#current = join(settingsDir, "current-context");
  }

  /** Returns the name of the current context. */
  findCurrent(): string {
    return readText(this.#current)?.trim() || defaultContext;
  }

  /** Returns the sorted names of all saved contexts. */
  list(): readonly string[] {
    try {
      const files = readdirSync(this.#dir).filter((name) => name.endsWith(suffix));
      return files.map((name) => name.slice(0, -suffix.length)).sort();
    } catch (error) {
      if (isMissing(error)) return [];
      throw unreadable(this.#dir, describeFileTrouble(error));
    }
  }

  /** Returns the name as it was saved, which can differ on a case-insensitive file system. */
  findSavedName(name: string): string {
    if (name === defaultContext || !existsSync(join(this.#dir, name + suffix))) return name;
    const similar = this.list().filter((it) => it.toLowerCase() === name.toLowerCase());
    return similar.includes(name) ? name : (similar[0] ?? name);
  }

  /** Throws CliError if the context does not exist or its file is corrupt. */
  read(name: string): StoredContext {
    const path = this.#find(name);
    const text = readText(path);
    if (text === undefined) {
      const why = "no context has that name";
      const remedy = "run 'swarmctl context ls' to list contexts";
      throw new CliError("not-found", { what: `context ${name} not found`, why, remedy });
    }
    return parse(path, text);
  }

  /** Throws CliError if the name is taken, even by a corrupt context. */
  async create(name: string, context: StoredContext): Promise<void> {
    const path = this.#find(name);
    if (name === defaultContext)
      throw taken(name, "the name is reserved for the manager on this host", "");
    mkdirSync(this.#dir, { recursive: true, mode: 0o700 });
    try {
      await write(path, format(context), { replaces: false });
    } catch (error) {
      if (!(error instanceof CliError && error.kind === "conflict")) throw error;
      const update = `, or change it with 'swarmctl context update ${name}'`;
      throw taken(name, "it already exists", update);
    }
  }

  /** Creates the context if it does not exist. */
  async replace(name: string, context: StoredContext): Promise<void> {
    if (name === defaultContext) return await this.create(name, context);
    mkdirSync(this.#dir, { recursive: true, mode: 0o700 });
    await write(this.#find(name), format(context), { replaces: true });
  }

  /**
   * Saves what a command has learned about the swarm, unless the context has been changed or removed since. It is
   * synchronous, because the command may exit at any moment.
   */
  remember(name: string, known: KnownSwarm): void {
    const path = this.#find(name);
    const temporary = join(this.#dir, `.${name}.${process.pid}.tmp`);
    try {
      const { description, fallbackHosts, host, key, loginRule } = this.read(name);
      const isSame = host === known.host && `${fallbackHosts}` === `${known.fallbackHosts}`;
      if (!isSame || key !== known.key) return;
      const options = { mode: 0o600, flag: "wx", flush: true };
      writeFileSync(
        temporary,
        format({ ...known, description, ...(loginRule && { loginRule }) }),
        options,
      );
      renameSync(temporary, path);
    } catch {
      // In a read-only directory, each command learns the managers again.
      if (existsSync(temporary)) rmSync(temporary);
    }
  }

  /** Sets the current context. Throws CliError if it is unusable. */
  async use(name: string): Promise<void> {
    if (name === defaultContext) return rmSync(this.#current, { force: true });
    this.read(name);
    await write(this.#current, `${this.findSavedName(name)}\n`, { replaces: true });
  }

  /** Throws CliError if the context does not exist. A corrupt context can be removed. */
  remove(name: string): void {
    const path = this.#find(name);
    if (readText(path) === undefined) this.read(name);
    rmSync(path);
  }

  #find(name: string): string {
    if (/^[a-z\d][\w.+-]*$/i.test(name)) return join(this.#dir, `${name}${suffix}`);
    const why = "it must start with a letter or digit and contain only letters, digits and _.+-";
    throw usageError(`invalid context name "${name}"`, why, "use a name such as production");
  }
}

/** Returns swarmctl's configuration directory. */
export function findSettingsDir(environment: Readonly<Record<string, string | undefined>>): string {
  return join(environment["XDG_CONFIG_HOME"] || join(homedir(), ".config"), "swarmkit");
}

async function write(
  path: string,
  text: string,
  options: { readonly replaces: boolean },
): Promise<void> {
  const { createFile } = await import("../../local/create-file.ts");
  const file = await createFile(path, options);
  try {
    await file.write(Buffer.from(text));
    await file.commit();
  } finally {
    await file.discard();
  }
}

function readText(path: string): string | undefined {
  try {
    return readFileSync(path, "utf8");
  } catch (error) {
    if (isMissing(error)) return undefined;
    throw unreadable(path, describeFileTrouble(error));
  }
}

function isMissing(error: unknown): boolean {
  const { code } = error as NodeJS.ErrnoException;
  return code === "ENOENT" || code === "ENOTDIR";
}

function format(context: StoredContext): string {
  return `${JSON.stringify(context, undefined, 2)}\n`;
}

function parse(path: string, text: string): StoredContext {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    throw unreadable(path, "it is not valid JSON");
  }
  const fields: Partial<Record<string, unknown>> = { description: "", ...Object(value) };
  if (!isText(fields["host"])) throw unreadable(path, '"host" is missing or not a string');
  const invalid = Object.entries(optionalFields).find(
    ([field, isValid]) => fields[field] !== undefined && !isValid(fields[field]),
  );
  if (invalid !== undefined) throw unreadable(path, `"${invalid[0]}" is invalid`);
  return fields as unknown as StoredContext;
}

const isText = (value: unknown): boolean => typeof value === "string";
const isList = (value: unknown): boolean => Array.isArray(value) && value.every(isText);
const optionalFields = {
  description: isText,
  fallbackHosts: isList,
  managers: isList,
  preferred: isText,
  clusterId: isText,
  ca: isText,
  key: isText,
  loginRule: isText,
};

function unreadable(path: string, why: string): CliError {
  const remedy = "fix the file, or remove the context and create it again";
  return new CliError("failed", { what: `cannot read ${path}`, why, remedy });
}

function taken(name: string, why: string, orElse: string): CliError {
  const remedy = `choose another name${orElse}`;
  return new CliError("conflict", { what: `cannot create context ${name}`, why, remedy });
}
