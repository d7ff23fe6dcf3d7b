import { basename, posix, resolve } from "node:path";
import { CliError, usageError } from "../../base/errors.ts";
import { isWindows } from "../../base/windows.ts";
import { type ContainerFlags, containerFlags } from "../../cli/flags/process-flags.ts";
import type { EngineCall, EngineReply } from "../../client/engine-call.ts";
import { toRefusal } from "../../operations/ask-engine.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { findRunning } from "../../operations/task/find-running.ts";
import { refuseLentPath } from "../../stack/loans/lent-paths.ts";

interface TaskPath {
  readonly task: string;
  readonly path: string;
}

type ArchiveCall = (
  method: EngineCall["method"],
  path: string,
  upload?: AsyncIterable<Uint8Array>,
) => Promise<EngineReply>;

/** The bits for a device, a named pipe and a socket in the engine's file mode, which is Go's `fs.FileMode`. */
const specialFileBits = (1 << 26) | (1 << 25) | (1 << 24);

export const taskCp: AnyCommand = defineCommand<ContainerFlags>({
  summary: "Copy files between a task (TASK:PATH) and this machine (a path, or - for a tar stream)",
  argument: { name: "source" },
  moreArguments: [{ name: "destination" }],
  flags: containerFlags,
  async run(context, { names: [source], more: [destination = ""], flags }) {
    const [from, to] = [toTaskPath(source), toTaskPath(destination)];
    const remote = from ?? to;
    if (remote === undefined || (from && to) || destination === "") {
      const why = "exactly one of the source and the destination must be TASK:PATH";
      throw usageError(
        "cannot copy",
        why,
        "use a command such as 'swarmctl task cp db.1:/etc/hosts .'",
      );
    }
    await refuseLentPath(context, from ? destination : source);
    const { nodeId, containerId } = await findRunning(context, remote.task, flags.container);
    const call: ArchiveCall = (method, path, upload) =>
      context.client.callEngine({
        nodeId,
        method,
        // Without the option, a file would silently replace a directory and everything in it.
        path: `/containers/${containerId}/archive?noOverwriteDirNonDir=true&path=${encodeURIComponent(path)}`,
        isTransfer: true,
        ...(upload && { upload }),
      });
    if (from === undefined) await copyToTask(context, call, source, remote.path);
    else await copyFromTask(context, call, remote.path, destination);
  },
});

/** As in Docker, a local path that contains a colon must start with `/` or `.`, or with a drive on Windows. */
function toTaskPath(text: string): TaskPath | undefined {
  if (isWindows && /^(?:[a-z]:[\\/]|\\)/i.test(text)) return undefined;
  const [, task, path] = /^([^/.:][^/:]*):(.+)$/s.exec(text) ?? [];
  return task === undefined || path === undefined ? undefined : { task, path };
}

async function copyFromTask(
  context: CommandContext,
  call: ArchiveCall,
  path: string,
  destination: string,
): Promise<void> {
  if (destination === "-" && context.outputs.stdout.isTerminal) {
    const remedy = "name a local path, or redirect the output";
    throw usageError("cannot write the archive", "standard output is a terminal", remedy);
  }
  const { body } = await succeeded(call("GET", path));
  const isContents = posix.basename(path) === "." || posix.resolve("/", path) === "/";
  const layout = isContents ? "contents" : "entry";
  if (destination !== "-") await (await context.openLocalFiles()).unpack(body, destination, layout);
  else for await (const chunk of body) await context.outputs.stdout.write(chunk);
}

async function copyToTask(
  context: CommandContext,
  call: ArchiveCall,
  source: string,
  path: string,
): Promise<void> {
  const files = await context.openLocalFiles();
  const probe = await call("HEAD", `${path}/.`);
  for await (const _ of probe.body);
  const isInto = probe.status === 200;
  if (!isInto && (source === "-" || path.endsWith("/"))) {
    const why = "it is not a directory in the task's container";
    throw new CliError("not-found", {
      what: `cannot copy to ${path}`,
      why,
      remedy: "create it first",
    });
  }
  const name = isInto ? nameSource(context, source) : posix.basename(path);
  if (source !== "-") await refuseSpecialFile(call, isInto ? posix.join(path, name) : path);
  const upload = await (source === "-" ? files.readArchive(source) : files.pack(source, name));
  const { body } = await succeeded(call("PUT", isInto ? path : posix.dirname(path), upload));
  for await (const _ of body);
}

/** The name `..` would put the copy outside the destination. */
function nameSource({ dir }: CommandContext, source: string): string {
  const name = basename(source);
  return name === ".." ? basename(resolve(dir, source)) : name;
}

/** The engine would replace it with a regular file. */
async function refuseSpecialFile(call: ArchiveCall, path: string): Promise<void> {
  const { body, headers } = await call("HEAD", path);
  for await (const _ of body);
  const stat = Buffer.from(headers["x-docker-container-path-stat"] ?? "", "base64").toString();
  const { mode = 0 } = JSON.parse(stat || "{}") as { readonly mode?: number };
  if ((mode & specialFileBits) === 0) return;
  throw new CliError("failed", {
    what: `cannot overwrite ${path}`,
    why: "it is a device, a FIFO or a socket in the task's container",
    remedy: "nothing was copied; choose another destination",
  });
}

async function succeeded(replying: Promise<EngineReply>): Promise<EngineReply> {
  const reply = await replying;
  if (reply.status >= 400) throw await toRefusal(reply);
  return reply;
}
