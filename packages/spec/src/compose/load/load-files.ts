// Loads a project's files and merges their YAML documents in order, resolving `include` first and then `extends`.
import { type ComposeFile, type ComposeInclude, file as fileShape } from "../model/file.ts";
import { keepOrigin, placeOf } from "../shape/origin.ts";
import type { Lookup } from "../source/interpolate.ts";
import { interpolateTree } from "../source/interpolate-tree.ts";
import { folderOf, resolvePath } from "../source/paths.ts";
import type { Place } from "../source/place.ts";
import type { Problems } from "../source/problems.ts";
import { readYamlWithin } from "../source/read-yaml.ts";
import { type Budget, checkSize, LimitExceeded, Sizes } from "../source/size.ts";
import type { Tree } from "../source/tree.ts";
import { isBundle, toCompose } from "./bundle.ts";
import { resolveExtends } from "./extends.ts";
import { type Loading, readNeeded } from "./files.ts";
import { formatCycle } from "./format-cycle.ts";
import type { StoredVariables } from "./stored-variables.ts";
import { readDotEnv, readVariableFiles, Variables } from "./variables.ts";

interface Result<T> {
  readonly value: T;
  /** The variables that were looked up while loading the file. */
  readonly used: ReadonlyMap<string, string | undefined>;
  readonly usedAnyCase: ReadonlyMap<string, string | undefined>;
}

const filesMax = 500;
/** Maximum nesting of includes. Loading is recursive, and Node's stack allows about 500 levels. */
const includeDepthMax = 200;
/** A document is counted again each time it is read with different variables or from another directory. */
const documentsMax = 2000;
const includesMax = 10_000;

export interface FileScope {
  /** The base directory for relative paths. */
  readonly folder: string;
  readonly variables: Variables;
}

export interface LoaderOptions {
  readonly problems: Problems;
  readonly budget: Budget;
  /** The user's home directory, for expanding `~`. */
  readonly home: string | undefined;
  /** Formats a path for messages. */
  readonly showPath: (path: string) => string;
  /** Disables variable interpolation. */
  readonly keepsVariables: boolean;
  readonly stored: StoredVariables;
}

export class FileLoader {
  readonly #options: LoaderOptions;
  readonly #documents = new Map<string, readonly Tree[]>();
  /** The variables in scope in each file, keyed by `Place.file`. */
  readonly #scopes = new Map<string, Variables>();
  readonly #loaded = new LoadCache<ComposeFile>();
  readonly #sizes = new Sizes();
  /** The stack of files being loaded; each is included by the previous one. */
  readonly #open: string[] = [];
  #documentsRead = 0;
  #includes = 0;

  constructor(options: LoaderOptions) {
    this.#options = options;
  }

  /** The variables in scope at a position. */
  variablesAt(place: Place | undefined): Variables | undefined {
    return place === undefined ? undefined : this.#scopes.get(place.file);
  }

  /** Reads a file's YAML documents, without interpolation. */
  *readDocuments(path: string): Loading<readonly Tree[]> {
    const known = this.#documents.get(path);
    if (known !== undefined) return known;
    const { problems, budget } = this.#options;
    const name = this.#nameOf(path);
    if (this.#documents.size >= filesMax) {
      throw new LimitExceeded(
        undefined,
        `with ${name}, the project has more than ${filesMax} files`,
      );
    }
    const text = yield* readNeeded(path, { problems, what: `${name} cannot be read` });
    const read = text === undefined ? [] : readYamlWithin(budget, { name, text }, problems);
    const documents = read.map((tree) => (isBundle(tree) ? toCompose(tree) : tree));
    this.#documents.set(path, documents);
    return documents;
  }

  /** Throws LimitExceeded. */
  *load(paths: readonly string[], scope: FileScope): Loading<ComposeFile> {
    const { problems, budget, showPath } = this.#options;
    const readBase = (path: string) => this.#readBase(path, scope.variables);
    const context = { problems, budget, showPath, sizes: this.#sizes, readBase };
    let model: ComposeFile = {};
    for (const path of paths) {
      this.#open.push(path);
      for (const document of yield* this.readDocuments(path)) {
        const own = this.#read(document, path, scope);
        if (own === undefined) continue;
        const whole = yield* this.#include(own, scope);
        model = this.#merge(model, yield* resolveExtends(whole, path, context), document.place);
      }
      this.#open.pop();
    }
    return model;
  }

  #read(document: Tree, path: string, { folder, variables }: FileScope): ComposeFile | undefined {
    const { problems, budget, home, keepsVariables, stored } = this.#options;
    this.#documentsRead += 1;
    if (this.#documentsRead > documentsMax) {
      throw new LimitExceeded(document.place, `it has more than ${documentsMax} YAML documents`);
    }
    this.#scopes.set(this.#nameOf(path), variables);
    const lookup = keepsVariables ? undefined : variables.substitute;
    const tree = interpolateTree(document, { lookup, problems, budget, vet: stored.vet });
    if (tree === undefined) return undefined;
    const reading = { problems, budget, home, folder, path: "", keepsVariables };
    return fileShape.read(tree, {
      ...reading,
      lookup: (name, at) =>
        stored.vetKey(name, at, document.place) ? variables.lookup(name) : undefined,
    });
  }

  #nameOf(path: string): string {
    return path === "-" ? "standard input" : this.#options.showPath(path);
  }

  /** Merging concatenates lists, so a file included through many paths can multiply their size. */
  #merge(earlier: ComposeFile, later: ComposeFile, place: Place | undefined): ComposeFile {
    const merged = fileShape.merge(earlier, later);
    checkSize(this.#sizes.of(merged), place);
    return merged;
  }

  *#include(own: ComposeFile, scope: FileScope): Loading<ComposeFile> {
    const { include = [], ...rest } = own;
    let model: ComposeFile = keepOrigin(own, rest);
    const merged = new Set<ComposeFile>();
    for (const [index, entry] of include.entries()) {
      const place = placeOf(include, index) ?? placeOf(own, "include");
      this.#includes += 1;
      if (this.#includes > includesMax) {
        throw new LimitExceeded(place, `it has more than ${includesMax} includes`);
      }
      const included = yield* this.#loadIncluded(entry, place, scope);
      if (included === undefined || merged.has(included)) continue;
      merged.add(included);
      // The including file takes precedence, and supplies the project name.
      const { name, version, ...parts } = included;
      model = this.#merge(keepOrigin(included, parts), model, place);
    }
    return model;
  }

  *#loadIncluded(
    { path, project_directory, env_file }: ComposeInclude,
    place: Place | undefined,
    scope: FileScope,
  ): Loading<ComposeFile | undefined> {
    const { problems, home } = this.#options;
    const remote = path.find((part) =>
      /^(?:[a-z][a-z0-9+.-]+:\/\/|git@|github\.com\/)/i.test(part),
    );
    if (remote !== undefined) {
      const what = `${remote} cannot be included`;
      const remedy = "download it, and include the file";
      problems.refuse(place, { what, why: "it is not a local file", remedy });
      return undefined;
    }
    const resolve = (part: string): string => resolvePath(scope.folder, part, home);
    const paths = path.map(resolve);
    const repeated = paths.find((one) => this.#open.includes(one));
    if (repeated !== undefined) {
      const chain = this.#open.map((one) => this.#nameOf(one));
      problems.refuse(place, {
        what: `${this.#nameOf(repeated)} cannot be included`,
        why: `it includes itself: ${formatCycle(chain, this.#open.indexOf(repeated))}`,
        remedy: "remove one of these includes",
      });
      return undefined;
    }
    if (this.#open.length > includeDepthMax) {
      throw new LimitExceeded(place, `its includes are nested more than ${includeDepthMax} deep`);
    }
    const folder =
      project_directory === undefined ? folderOf(paths[0] ?? "") : resolve(project_directory);
    const envFiles = env_file?.filter((name) => name !== "/dev/null").map(resolve);
    const key = JSON.stringify([paths, folder, envFiles]);
    return yield* this.#loaded.get(key, scope.variables, (variables) =>
      this.#loadProject(paths, envFiles, { folder, variables }),
    );
  }

  *#loadProject(
    paths: readonly string[],
    envFiles: readonly string[] | undefined,
    { folder, variables }: FileScope,
  ): Loading<ComposeFile> {
    const { problems, budget, stored } = this.#options;
    const context = { variables, problems, budget, stored };
    const more =
      envFiles === undefined
        ? yield* readDotEnv(folder, context)
        : yield* readVariableFiles(envFiles, context);
    return yield* this.load(paths, { folder, variables: variables.with(more) });
  }

  /** Reads a file named by `extends`, ignoring its includes. */
  #readBase(path: string, variables: Variables): Loading<ComposeFile> {
    return this.#loaded.get(path, variables, (inner) => this.#mergeDocuments(path, inner));
  }

  *#mergeDocuments(path: string, variables: Variables): Loading<ComposeFile> {
    let model: ComposeFile = {};
    for (const document of yield* this.readDocuments(path)) {
      const own = this.#read(document, path, { folder: folderOf(path), variables });
      if (own !== undefined) model = this.#merge(model, own, document.place);
    }
    return model;
  }
}

/**
 * Caches loaded files, so that a file is loaded once no matter how many others include or extend it. Each include path
 * to a file can supply different variables, from the `.env` files along that path. A cached result is reused if the
 * variables that it actually used have the same values.
 */
class LoadCache<T> {
  readonly #results = new Map<string, Result<T>[]>();

  *get(key: string, outer: Variables, load: (variables: Variables) => Loading<T>): Loading<T> {
    const results = this.#results.get(key) ?? [];
    this.#results.set(key, results);
    const known = results.find(
      ({ used, usedAnyCase }) =>
        [...used].every(([name, value]) => outer.lookup(name) === value) &&
        [...usedAnyCase].every(([name, value]) => outer.lookupAnyCase?.(name) === value),
    );
    if (known !== undefined) return known.value;
    const used = new Map<string, string | undefined>();
    const usedAnyCase = new Map<string, string | undefined>();
    const anyCase = outer.lookupAnyCase && memoize(outer.lookupAnyCase, usedAnyCase);
    const value = yield* load(new Variables(memoize(outer.lookup, used), anyCase));
    results.push({ value, used, usedAnyCase });
    return value;
  }
}

function memoize(lookup: Lookup, used: Map<string, string | undefined>): Lookup {
  return (name) => {
    if (!used.has(name)) used.set(name, lookup(name));
    return used.get(name);
  };
}
