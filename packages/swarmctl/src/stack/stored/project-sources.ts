// The two places that a deployment's files come from: a checkout, whose reads are recorded, and the swarm.

import type { ProjectFile, ProjectFiles } from "@swarmkit/proto/types";
import { relativePath } from "@swarmkit/spec/compose-paths";
import { CliError } from "../../base/errors.ts";
import type { InputKind } from "../../base/input-limits.ts";
import type { FoundFile } from "../../local/input-reader.ts";
import type { TreeFile } from "../../local/list-tree.ts";
import type { LocalFiles } from "../../local/local-files.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { FlagValues } from "../../operations/command/define-command.ts";
import type { FileFlags } from "../load/file-flags.ts";
import type { StackFiles } from "../load/load-files.ts";

/** Reads each file once, because a pipe cannot be read again, and remembers all but the secrets. */
export class RecordedFiles {
  readonly context: CommandContext;
  readonly #composeFiles = new Map<string, FoundFile>();
  readonly #otherFiles = new Map<string, Uint8Array>();
  readonly #executables = new Set<string>();

  constructor(given: CommandContext) {
    const findFile = async (path: string, kind: InputKind): Promise<FoundFile> => {
      const found =
        (kind === "compose" ? this.#composeFiles.get(path) : undefined) ??
        (path === "-"
          ? { ok: true, bytes: await given.readInput(path, kind) }
          : await given.findFile(path, kind));
      if (kind === "compose") this.#composeFiles.set(path, found);
      else if (found.ok && kind !== "secret") this.#otherFiles.set(path, found.bytes);
      return found;
    };
    this.context = {
      ...given,
      findFile,
      readInput: async (path, kind) => {
        const found = path === "-" ? await findFile(path, kind) : undefined;
        return found?.ok ? found.bytes : await given.readInput(path, kind);
      },
      openLocalFiles: async () => this.#watch(await given.openLocalFiles()),
    };
  }

  get composePaths(): readonly string[] {
    return [...this.#composeFiles.keys()];
  }

  /** Call it after the deployment has been planned. */
  collect(
    { loaded }: StackFiles,
    flags: FlagValues<{ build: boolean; profile: readonly string[]; uploadBinds: boolean }>,
  ): Omit<ProjectFiles, "images"> {
    const { environment } = this.context;
    const { sources, variables } = loaded;
    const toName = (path: string): string => nameIn(loaded.folder, path);
    const envFiles = [...sources.envFiles, ...variables.envFiles];
    const texts = [...sources.files, ...sources.others]
      .filter((path) => !envFiles.includes(path))
      .flatMap((path) => {
        const found = this.#composeFiles.get(path);
        return found?.ok ? [[path, found.bytes] as const] : [];
      });
    const contents = new Map([...texts, ...this.#otherFiles].map(([at, it]) => [toName(at), it]));
    const executables = new Set([...this.#executables].map(toName));
    return {
      profiles: flags.profile ?? [],
      buildsAll: flags.build === true,
      uploadsBinds: flags.uploadBinds === true,
      directory: loaded.folder,
      userDirectory: environment["HOME"] ?? environment["USERPROFILE"] ?? "",
      composeFiles: sources.files.map(toName),
      envFiles: variables.envFiles.map(toName),
      files: [...contents].map(([path, data]) => ({
        path,
        data,
        isExecutable: executables.has(path),
      })),
    };
  }

  /** An uploaded file that is empty is listed, but never read. */
  #watch(files: LocalFiles): LocalFiles {
    const listTree: LocalFiles["listTree"] = async (root, filesMax) => {
      const tree = await files.listTree(root, filesMax);
      for (const { isExecutable, path, size } of tree.ok ? tree.files : []) {
        if (size === 0) this.#otherFiles.set(`${root}/${path}`, new Uint8Array());
        if (isExecutable) this.#executables.add(`${root}/${path}`);
      }
      return tree;
    };
    return { ...files, listTree };
  }
}

/**
 * Returns a context that has the stored files, and nothing of this machine: a deployer may have written them. It keeps
 * the directory that they came from, so that every path in them means what it did.
 */
export function confineToFiles(context: CommandContext, project: ProjectFiles): CommandContext {
  const { directory, envFiles, files, userDirectory } = project;
  const byPath = new Map(files.map((file) => [file.path, file]));
  const findFile = async (path: string, kind: InputKind): Promise<FoundFile> => {
    const name = nameIn(directory, path);
    const isEnvFile = kind === "compose" && envFiles.includes(name);
    const bytes = isEnvFile ? new Uint8Array() : byPath.get(name)?.data;
    return bytes ? { ok: true, bytes } : { ok: false, isMissing: true, ...notStored };
  };
  const refuse = (): never => {
    throw new CliError("failed", { what: "a local file or image cannot be used", ...notStored });
  };
  const localFiles: LocalFiles = {
    listTree: async (root, filesMax) => {
      const listed = listBelow(files, nameIn(directory, root));
      if (listed.length > filesMax) return { ok: false, why: `it has more than ${filesMax} files` };
      return listed.length > 0 ? { ok: true, files: listed } : { ok: false, why: notStored.why };
    },
    hasFiles: async () => false,
    realPath: async (path) => path,
    readArchive: refuse,
    pack: refuse,
    unpack: refuse,
  };
  const home = userDirectory === "" ? {} : { HOME: userDirectory, USERPROFILE: userDirectory };
  return {
    ...context,
    dir: directory,
    environment: { ...home, PWD: directory, COMPOSE_DISABLE_ENV_FILE: "true" },
    findFile,
    readInput: async (path) => byPath.get(nameIn(directory, path))?.data ?? refuse(),
    openLocalFiles: async () => localFiles,
    openLocalEngine: refuse,
    describeCommit: async () => "",
  };
}

export function toFileFlags(project: ProjectFiles): FlagValues<FileFlags> {
  const { composeFiles, directory, profiles } = project;
  return { file: composeFiles, projectDirectory: directory, profile: profiles };
}

const notStored = {
  why: "it is not among the stack's stored files",
  remedy: "deploy from the project's directory",
};

export function nameIn(directory: string, path: string): string {
  return path === "-" ? path : relativePath(directory, path);
}

/** Lists as `listTree` does, level by level, because another order would change the service. */
function listBelow(files: readonly ProjectFile[], root: string): readonly TreeFile[] {
  const toKey = ({ path }: TreeFile): string =>
    String(path.split("/").length).padStart(4) + path.replaceAll("/", "\0");
  const prefix = root === "" ? "" : `${root}/`;
  return files
    .filter(({ path }) => `${path}/`.startsWith(prefix) && !path.startsWith("../", prefix.length))
    .map(({ data, isExecutable, path }) => ({
      path: path.slice(prefix.length),
      size: data.length,
      isExecutable,
    }))
    .sort((left, right) => (toKey(left) < toKey(right) ? -1 : 1));
}
