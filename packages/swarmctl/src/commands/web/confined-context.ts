// The context in which a command runs for the page. The server's files, variables, registry credentials and Docker
// Engine belong to whoever started it, so the context lists every capability instead of inheriting them.
import { posix } from "node:path";
import { CliError } from "../../base/errors.ts";
import { type InputKind, inputLimits } from "../../base/input-limits.ts";
import type { CommandContext } from "../../operations/command/context.ts";

export const directory = "/project";

/** `files` has the texts that the user has entered, by relative path or `-` for standard input. */
export function confine(
  parent: CommandContext,
  files: Readonly<Record<string, string>>,
): CommandContext {
  const { conclude, report, tell, write } = parent;
  const texts = new Map(Object.entries(files));
  const read = async (path: string, kind: InputKind): Promise<Uint8Array> => {
    const name = path === "-" ? path : posix.relative(directory, posix.resolve(directory, path));
    const text = texts.get(name);
    if (text === undefined) throw needsDirectory(`the file ${name.startsWith("..") ? path : name}`);
    const { bytesMax, remedy, why } = inputLimits[kind];
    if (Buffer.byteLength(text) <= bytesMax) return Buffer.from(text);
    throw new CliError("failed", { what: "cannot use the text", why, remedy });
  };
  const refuse = (): never => {
    throw needsDirectory("a local file or image");
  };
  const raw = {
    isTerminal: false,
    write: async (bytes: Uint8Array) => tell(Buffer.from(bytes).toString()),
  };
  const { client, connectAgain, findPlace, now, nowMs, pause, random, signal, timeoutMs } = parent;
  return {
    client,
    connectAgain,
    findPlace,
    now,
    nowMs,
    pause,
    random,
    signal,
    timeoutMs,
    tell,
    write,
    outputs: { stdout: raw, stderr: raw },
    widthMax: Infinity,
    resolvesNames: true,
    acceptedRisks: parent.acceptedRisks,
    report,
    conclude,
    terminal: undefined,
    confirm: undefined,
    showTop: undefined,
    environment: {},
    dir: directory,
    readInput: read,
    async findFile(path, kind) {
      const bytes = await read(path, kind);
      // An empty field is not an empty file, with which `env_file` would clear a service's environment.
      if (Buffer.from(bytes).toString().trim() !== "") return { ok: true, bytes };
      return {
        ok: false,
        isMissing: true,
        why: "its field is empty",
        remedy: "fill in the Compose file and its Variables",
      };
    },
    describeCommit: async () => "",
    findRegistryAuth: async () => undefined,
    findHost: async () => ({
      identify: () => ({ hostname: "", addresses: [] }),
      readLink: async () => undefined,
      runScript: refuse,
      probeManager: refuse,
    }),
    openLocalFiles: refuse,
    openLocalEngine: refuse,
    openKeyboard: refuse,
    buildOwnImage: refuse,
    createFile: refuse,
    listenTcp: refuse,
    serveTeam: refuse,
    serveWeb: refuse,
    // Spreading a context reads its properties, so these must fail only when they are used.
    contexts: new Proxy(parent.contexts, { get: refuse }),
    hosts: new Proxy(parent.hosts, { get: refuse }),
  };
}

export function needsDirectory(what: string): CliError {
  return new CliError("failed", {
    what: `${what} needs the project's directory`,
    why: "the page has only the Compose file and its variables",
    remedy: "run 'swarmctl stack deploy' in that directory",
  });
}
