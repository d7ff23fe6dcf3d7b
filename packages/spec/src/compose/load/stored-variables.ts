// Fills in the variables that a checkout lacks from those that the swarm stores, and notes where each used one came from.

import type { ProjectVariable } from "@swarmkit/proto/types";
import type { Lookup } from "../source/interpolate.ts";
import type { Vet } from "../source/interpolate-tree.ts";
import { relativePath } from "../source/paths.ts";
import type { Place } from "../source/place.ts";
import type { Problems } from "../source/problems.ts";
import { staysInSwarm } from "./swarm-keys.ts";
import { type StoredEnvFiles, type VariableFile, Variables } from "./variables.ts";

export interface StoredOptions {
  readonly variables: readonly ProjectVariable[];
  /** Whether the files are on the user's machine, from which a deployer's variable must not choose what to read. */
  readonly isCheckout: boolean;
}

export interface VariableUse {
  /** From the user's environment and env files. */
  readonly supplied: readonly Pick<ProjectVariable, "file" | "name" | "value">[];
  /** The names of the shell's variables that choose what is released, such as a commit's tag. */
  readonly versions: readonly string[];
  /** The names of the shell's other variables that services use. */
  readonly fromShell: readonly string[];
  /** From the swarm, including the removed ones that the files have asked for. */
  readonly taken: readonly ProjectVariable[];
  /** The deployers' variables that name an image. */
  readonly inImages: readonly ProjectVariable[];
  /** The absolute paths of the env files that services and includes have used. */
  readonly envFiles: readonly string[];
}

/** In a shell, these describe the machine or a single command, and not the project. */
const personalNames =
  /^(?:(?:COMPOSE|XDG)_\w+|HOME|HOSTNAME|LOGNAME|PATH|PWD|SHELL|SSH_AUTH_SOCK|SWARM_CREDENTIAL|TERM|TMPDIR|USER|USERNAME|USERPROFILE)$/i;
/** The names that CI systems give to a commit, its branch and its tag. */
const commitNames = /^(?:CI_COMMIT_|GIT(?:HUB)?_(?:COMMIT|REF|SHA))/;

/** A password may be a build's argument too, but then the service also gets it. */
function isVersion(keys: ReadonlySet<string>): boolean {
  return keys.has("image") || (keys.has("build") && keys.isSubsetOf(new Set(["build", "labels"])));
}

export class StoredVariables implements StoredEnvFiles {
  readonly #problems: Problems;
  readonly #isCheckout: boolean;
  readonly #byFile: ReadonlyMap<string, ReadonlyMap<string, ProjectVariable>>;
  readonly #supplied = new Map<string, VariableUse["supplied"][number]>();
  readonly #taken = new Set<ProjectVariable>();
  readonly #inImages = new Set<ProjectVariable>();
  readonly #envFiles = new Set<string>();
  /** For each variable of the shell, the keys of services that use it. */
  readonly #shellKeys = new Map<string, Set<string>>();
  /** The deployers' variables in services' environments, by the entry's name. An env file can refer to an entry. */
  readonly #inEnvironments = new Map<string, ProjectVariable>();
  #shell: Variables | undefined;
  /** The project's variables in the checkout, as far as they have been read. */
  #local: Variables | undefined;
  /** The project directory, to which the names of env files are relative. */
  folder = "";

  constructor(options: StoredOptions | undefined, problems: Problems) {
    const groups = Map.groupBy(options?.variables ?? [], ({ file }) => file);
    this.#problems = problems;
    this.#isCheckout = options?.isCheckout ?? true;
    this.#byFile = new Map(
      [...groups].map(([file, all]) => [file, new Map(all.map((it) => [it.name, it]))]),
    );
  }

  /** The stored variables that are used after this call still appear in the result. */
  describeUse(useMore: () => void): VariableUse {
    const supplied = [...this.#supplied.values()];
    useMore();
    const [taken, inImages] = [[...this.#taken], [...this.#inImages]];
    const versions = [...this.#shellKeys].flatMap(([name, keys]) =>
      commitNames.test(name) || isVersion(keys) ? name : [],
    );
    const fromShell = [...this.#shellKeys.keys()].filter((name) => !versions.includes(name));
    return { supplied, versions, fromShell, taken, inImages, envFiles: [...this.#envFiles] };
  }

  /** Returns the project's variables: the checkout's, and then the stored ones. */
  complete(local: Variables, shell: Variables): Variables {
    this.#local = local;
    this.#shell = shell;
    const note = (name: string, value: string | undefined): string | undefined =>
      personalNames.test(name) && shell.substitute(name) !== undefined
        ? value
        : this.#supply("", name, value);
    const { lookupAnyCase } = local;
    const lookup: Lookup = (name) => {
      const own = note(name, local.lookup(name));
      if (own !== undefined || lookupAnyCase?.(name) !== undefined) return own;
      // Compose's own variables choose files and profiles.
      return name.startsWith("COMPOSE_") ? this.fallBack(name) : this.#take("", name);
    };
    return new Variables(lookup, lookupAnyCase && ((name) => note(name, lookupAnyCase(name))));
  }

  /** For a name in one of the project's env files that neither the shell nor an earlier line has set. */
  readonly fallBack: Lookup = (name) =>
    this.#allows(this.#byFile.get("")?.get(name), undefined) ? this.#take("", name) : undefined;

  guard(lookup: Lookup, path: string): Lookup {
    const place = { file: path, line: 1, column: 1 };
    return (name) => {
      if (!this.#allows(this.#findForeign(name), place)) return undefined;
      const value = lookup(name);
      if (value === undefined) this.#allows(this.#inEnvironments.get(name), place);
      return value;
    };
  }

  readonly vet: Vet = (name, node, keys) => {
    const [section, , key = "", item = ""] = keys;
    if (section === "services") this.#noteKey(name, key);
    const variable = this.#findForeign(name);
    if (variable === undefined) return true;
    if (!staysInSwarm(keys, node.text)) return this.#allows(variable, node.place);
    if (key === "image") this.#inImages.add(variable);
    if (key === "environment")
      this.#inEnvironments.set(item === "[]" ? node.text.replace(/=.*/s, "") : item, variable);
    return true;
  };

  /** Like `vet`, for a name without a value in an environment or in a build's arguments. */
  vetKey(name: string, path: string, place: Place | undefined): boolean {
    const isBuild = path.endsWith(".build.args");
    this.#noteKey(name, isBuild ? "build" : "environment");
    return !isBuild || this.#allows(this.#findForeign(name), place);
  }

  has(path: string): boolean {
    return this.#byFile.has(relativePath(this.folder, path));
  }

  fill(path: string, own: VariableFile): VariableFile {
    const file = relativePath(this.folder, path);
    const known = new Set(own.names);
    const lacking = [...(this.#byFile.get(file)?.values() ?? [])].filter(
      ({ name }) => !known.has(name),
    );
    this.#envFiles.add(path);
    // A service asks only for the names that the file has, so it would never ask for these.
    for (const variable of lacking) if (variable.isRemoved) this.#taken.add(variable);
    return {
      names: [...own.names, ...lacking.flatMap(({ isRemoved, name }) => (isRemoved ? [] : name))],
      lookup: (name) => this.#supply(file, name, own.lookup(name)) ?? this.#take(file, name),
    };
  }

  #noteKey(name: string, key: string): void {
    if (this.#shell?.substitute(name) === undefined) return;
    this.#shellKeys.set(name, new Set(this.#shellKeys.get(name)).add(key));
  }

  #supply(file: string, name: string, value: string | undefined): string | undefined {
    if (value !== undefined) this.#supplied.set(`${name}=${file}`, { file, name, value });
    return value;
  }

  #take(file: string, name: string): string | undefined {
    const variable = this.#byFile.get(file)?.get(name);
    if (variable !== undefined) this.#taken.add(variable);
    return variable?.isRemoved === false ? variable.value : undefined;
  }

  /** Returns a deployer's variable that may decide the name's value. An included file falls back on its own env files. */
  #findForeign(name: string): ProjectVariable | undefined {
    if (this.#byFile.size === 0 || this.#local?.substitute(name) !== undefined) return undefined;
    const own = this.#byFile.get("")?.get(name);
    if (own?.isRemoved === false) return own.limit && own;
    return [...this.#byFile.values()].map((all) => all.get(name)).find((it) => it?.limit);
  }

  #allows(variable: ProjectVariable | undefined, place: Place | undefined): boolean {
    if (variable?.limit === undefined || !this.#isCheckout) return true;
    const { author, isRemoved, name } = variable;
    const approval = isRemoved ? `rm ${name}` : `set ${name}=VALUE`;
    this.#problems.refuse(place, {
      what: `the stored variable ${name} cannot be used here`,
      why: `${author}, a deployer, has ${isRemoved ? "removed" : "set"} it, and here it could choose what is read from this machine`,
      remedy: `set it in your shell, or have an administrator confirm it with 'swarmctl stack env ${approval}'`,
    });
    return false;
  }
}
