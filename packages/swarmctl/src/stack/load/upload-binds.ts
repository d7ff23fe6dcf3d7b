// `--upload-binds` and `x-upload-binds` turn read-only bind mounts of the project's files into configs, which travel with the stack and get
// a new version when they change.
import { createHash } from "node:crypto";
import { join, posix } from "node:path";
import type { ConfigSpec, DeepPartial, Mount, Service } from "@swarmkit/proto/types";
import type { BindSource, Problems, Stack, StackData, StackService } from "@swarmkit/spec/compose";
import { stackLabel } from "@swarmkit/spec/stack";
import type { TreeFile } from "../../local/list-tree.ts";
import type { CommandContext } from "../../operations/command/context.ts";

/** Each file is one config and one mount. */
const uploadedFilesMax = 100;
/** Every manager keeps the configs in memory. */
const uploadedBytesMax = 4 * 1024 * 1024;

/** The mode of the tmpfs that covers an uploaded directory. */
const coverMode = 0o755;

interface Upload {
  readonly config: StackData<ConfigSpec>;
  readonly file: {
    readonly name: string;
    readonly uid: string;
    readonly gid: string;
    readonly mode: number;
  };
}

/** With `uploadsAll`, also for the services whose files do not ask for it. */
export async function uploadBinds(
  context: CommandContext,
  stack: Stack,
  problems: Pick<Problems, "refuse" | "warn">,
  uploadsAll: boolean,
): Promise<Stack> {
  const configs = new Map<string, StackData<ConfigSpec>>();
  const services: StackService[] = [];
  for (const original of stack.services) {
    let service = original;
    const binds = uploadsAll || original.uploadsBinds === true ? original.bindSources : [];
    for (const bind of binds.filter(isUploadable)) {
      const files = await listFiles(context, service, bind, problems);
      const uploads = files
        .map((file) => toUpload(stack.name, service, bind, file))
        .filter(({ file }) => !isHidden(original, bind, file.name));
      for (const { config } of uploads) configs.set(config.name, config);
      service = replaceBind(service, bind, uploads, files[0]?.path !== "");
    }
    services.push(service);
  }
  return { ...stack, services, configs: [...stack.configs, ...configs.values()] };
}

/** Whether the deployed service has uploaded files where the bind would now mount a path of the node. */
export function wasUploaded(
  stack: string,
  key: string,
  bind: BindSource,
  { spec }: Service,
): boolean {
  const { configs = [], mounts = [] } = spec.task.container ?? {};
  const here = mounts.find(({ target }) => target === bind.target);
  // An uploaded directory has a cover, and an uploaded file has no mount.
  if (here !== undefined)
    return here.type === "TMPFS" && here.readonly && here.tmpfsOptions?.mode === coverMode;
  return configs.some(
    ({ configName, file }) =>
      file !== undefined &&
      file.name === posix.join(bind.target) &&
      configName.startsWith(toConfigPrefix(stack, key, file.name)),
  );
}

/** An absolute path names something on the nodes. */
function isUploadable({ isReadOnly, written }: BindSource): boolean {
  return isReadOnly && written.startsWith(".");
}

/** Whether something else is mounted over a file of a directory. */
function isHidden({ spec }: StackService, bind: BindSource, target: string): boolean {
  const { configs = [], mounts = [], secrets = [] } = spec.task?.container ?? {};
  const others = [
    ...mounts.map((mount) => mount.target),
    ...[...configs, ...secrets].map(({ file }) => file?.name),
  ];
  const toPrefix = (path = ""): string => posix.join(path, "/");
  return others
    .map(toPrefix)
    .some(
      (other) => other.length > toPrefix(bind.target).length && toPrefix(target).startsWith(other),
    );
}

async function listFiles(
  context: CommandContext,
  { key }: StackService,
  bind: BindSource,
  problems: Pick<Problems, "refuse" | "warn">,
): Promise<readonly TreeFile[]> {
  const refuse = (why: string, remedy: string): readonly TreeFile[] => {
    problems.refuse(bind.place, {
      what: `services.${key}.volumes: ${bind.written} cannot be uploaded`,
      why,
      remedy,
    });
    return [];
  };
  const tree = await (await context.openLocalFiles()).listTree(bind.path, uploadedFilesMax);
  if (!tree.ok) return refuse(tree.why, "mount something else, or copy the files into the image");
  if (tree.files.some(({ hasAddedCrlf }) => hasAddedCrlf)) {
    problems.warn(bind.place, {
      what: `services.${key}.volumes: ${bind.written} is uploaded with CRLF line endings`,
      why: "it has LF in Git, so a deployment from Linux differs, and scripts may not run",
      remedy: "add '* text=auto eol=lf' to .gitattributes, and convert the files to LF",
    });
  }
  const bytes = tree.files.reduce((total, { size }) => total + size, 0);
  return bytes <= uploadedBytesMax
    ? tree.files
    : refuse("it is larger than 4 MiB", "copy the files into the image");
}

/** The hash comes early in a config's name, because the name of a later version is cut short. */
function toConfigPrefix(stack: string, key: string, target: string): string {
  const hash = createHash("sha256").update(`${stack}\0${key}\0${target}`).digest("hex").slice(0, 8);
  return `${stack.slice(0, 30)}_bind-${hash}`;
}

function toUpload(
  stack: string,
  { key }: StackService,
  bind: BindSource,
  { isExecutable, path, size }: TreeFile,
): Upload {
  const target = posix.join(bind.target, path);
  const name =
    `${toConfigPrefix(stack, key, target)}-${posix.basename(target).replace(/[^a-zA-Z0-9.]+/g, "-")}`
      .slice(0, 51)
      .replace(/[-.]+$/, "");
  // A config cannot be empty, but a template's result can.
  const templating = size === 0 ? { templating: { name: "golang" } } : {};
  const config: StackData<ConfigSpec> = {
    key: posix.join(bind.written, path),
    name,
    isNamed: false,
    spec: { annotations: { name, labels: { [stackLabel]: stack } }, ...templating },
    source:
      size === 0 ? { kind: "text", text: '{{""}}' } : { kind: "file", path: join(bind.path, path) },
    place: bind.place,
  };
  return { config, file: { name: target, uid: "0", gid: "0", mode: isExecutable ? 0o555 : 0o444 } };
}

function replaceBind(
  service: StackService,
  bind: BindSource,
  uploads: readonly Upload[],
  isDirectory: boolean,
): StackService {
  const { task = {} } = service.spec;
  const { configs = [], mounts = [] } = task.container ?? {};
  // Like the bind mount, this hides what the image has in the directory.
  const cover: DeepPartial<Mount> = {
    type: "TMPFS",
    target: bind.target,
    readonly: true,
    tmpfsOptions: { mode: coverMode },
  };
  const container = {
    ...task.container,
    mounts: mounts.flatMap((mount) =>
      mount.target !== bind.target ? [mount] : isDirectory ? [cover] : [],
    ),
    configs: [
      ...configs,
      ...uploads.map(({ config, file }) => ({ configName: config.name, file })),
    ],
  };
  return {
    ...service,
    bindSources: service.bindSources.filter((other) => other !== bind),
    spec: { ...service.spec, task: { ...task, container } },
  };
}
