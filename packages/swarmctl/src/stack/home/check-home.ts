// Reports, before any change, the files and the data that a stack's tasks would not find.
import { posix } from "node:path";
import type { Node } from "@swarmkit/proto/types";
import { isWanted } from "@swarmkit/spec";
import type { Problems } from "@swarmkit/spec/compose";
import { findHost, hostPathOf, type StackHome } from "@swarmkit/spec/directories";
import { formatShellLine, nameSome } from "@swarmkit/spec/parse";
import { directoriesFeature, findUnawareManagers } from "@swarmkit/spec/policies";
import { nodeName } from "../../format/names.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { inspectPath } from "../../operations/local-data/volume-index.ts";
import { wasUploaded } from "../load/upload-binds.ts";
import { unfoldPresent } from "../plan/pod-parts.ts";
import { byName, ofStack } from "../present.ts";
import { type HomeFacts, isEligible } from "./choose-home.ts";
import { type RelativeMount, resolveIn } from "./relative-mounts.ts";

interface HomeChange {
  readonly stack: string;
  readonly before: StackHome;
  readonly home: StackHome;
}

export async function checkHome(
  context: CommandContext,
  { stack, home }: HomeChange,
  facts: HomeFacts,
  problems: Problems,
): Promise<void> {
  const { present, relative } = facts;
  const deployed = unfoldPresent(
    byName(ofStack(present.services, stack)),
    relative.map(({ part }) => part),
  );
  const unaware = findUnawareManagers(present.nodes, directoriesFeature);
  for (const mount of relative) {
    const { owner, part, place, written } = mount;
    const path = resolveIn(home, mount);
    const what = `${nameMount(mount)} resolves to ${path} on each node`;
    const running = deployed.get(part.name);
    const eligible = present.nodes.filter(
      (it) => it.spec.availability !== "DRAIN" && isEligible(owner, it),
    );
    if (!path.startsWith("/")) {
      problems.refuse(place, {
        what: `${nameMount(mount)} cannot be mounted`,
        why: `the nodes do not have the Windows path ${path}`,
        remedy: `${offerUpload(mount)}use a volume or an absolute Linux path, or name the project's directory with --home NODE:DIRECTORY`,
      });
    } else if (
      running !== undefined &&
      wasUploaded(stack, part.key, mount, running) &&
      !written.startsWith("/")
    ) {
      problems.refuse(place, {
        what,
        why: "the running service has uploaded files there, and would lose them",
        remedy: `${mount.isReadOnly ? "" : "add :ro and "}use --upload-binds or set x-upload-binds: true, or write an absolute path to mount the node's files`,
      });
    } else if (unaware.length > 0 && eligible.length > 1) {
      problems[isPlainlyRelative(mount) ? "cannot" : "warn"](place, {
        what,
        why: `${eligible.length} nodes can run the service, and manager ${nameSome(unaware)} would not keep it on ${home.hostname}`,
        remedy: `upgrade the managers, or set deploy.placement.constraints: [node.hostname == ${home.hostname}]`,
      });
    } else {
      const nodes = home.exempt.includes(owner.name)
        ? eligible
        : eligible.filter(({ id }) => id === home.nodeId);
      await checkFiles(context, { mount, path, nodes }, facts, problems);
    }
  }
}

interface Destination {
  readonly mount: RelativeMount;
  readonly path: string;
  /** The nodes that can get a task. */
  readonly nodes: readonly Node[];
}

async function checkFiles(
  context: CommandContext,
  { mount, nodes, path }: Destination,
  { present, self, uses }: HomeFacts,
  problems: Problems,
): Promise<void> {
  const had = uses.filter((it) => it.path === path);
  const hasIt = (node: Node): boolean => had.some(({ nodeId }) => nodeId === node.id);
  const holder = present.nodes.find(({ id }) =>
    had.some((it) => it.nodeId === id && it.isWritable && it.service === mount.owner.name),
  );
  const leavesData = holder !== undefined && !nodes.some(hasIt);
  const isSource = (node: Node): boolean => !leavesData && node === self && path === mount.path;
  const others = nodes.filter((node) => !hasIt(node) && !isSource(node));
  if (others.length === 0) return;
  if (!leavesData && !(await (await context.openLocalFiles()).hasFiles(mount.path))) return;
  const answers = await Promise.all(others.map((node) => inspectPath(context, node, path)));
  // A node that cannot answer is mentioned once, when the path is new.
  const lacking = others.filter(
    (_, at) => !(answers[at]?.hasFiles ?? (had.length > 0 && !leavesData)),
  );
  const [first] = lacking.map(nodeName);
  if (first === undefined) return;
  const isCertain = answers.some((it) => it?.hasFiles === false);
  const origin = leavesData ? path : mount.path;
  const copy = formatCopy(origin, first, path);
  const isFatal = isCertain && lacking.length === nodes.length && isPlainlyRelative(mount);
  problems[isFatal ? "cannot" : "warn"](mount.place, {
    what: `${nameMount(mount)} ${isCertain ? "has no files" : "may be missing"} on ${nameSome(lacking.map(nodeName))}`,
    why: `the service mounts ${path} there, and the files are on ${leavesData ? nodeName(holder) : "this host"}`,
    remedy: `${offerUpload(mount)}copy them while nothing writes to them: ${copy}${isFatal ? "; --lenient deploys without them" : ""}`,
  });
}

/** Keeps owners and modes, and overwrites no file. */
function formatCopy(from: string, host: string, to: string): string {
  const isRenamed = posix.basename(from) !== posix.basename(to);
  const parent = formatShellLine([isRenamed ? to : posix.dirname(to)]);
  const source = isRenamed ? [from, "."] : [posix.dirname(from), posix.basename(from)];
  const unpack = `sudo mkdir -p ${parent} && sudo tar --numeric-owner -xkf - -C ${parent}`;
  return `sudo tar -cf - -C ${formatShellLine(source)} | ${formatShellLine(["ssh", host, unpack])}`;
}

/** The user copies the files to a new home, which is safe only if no task writes to them any more. */
export async function checkMove(
  context: CommandContext,
  { stack, before, home }: HomeChange,
  { present, relative, uses }: HomeFacts,
  problems: Problems,
): Promise<void> {
  const node = findHost(present.nodes, home);
  for (const mount of relative.filter(
    (it) => !it.isReadOnly && !home.exempt.includes(it.owner.name),
  )) {
    const from = resolveIn(before, mount);
    const to = resolveIn(home, mount);
    const isLeft = present.tasks
      .filter((it) => isWanted(it) && it.status.state === "RUNNING")
      .filter(({ nodeId }) => from !== to || nodeId !== home.nodeId)
      .some(({ spec }) => spec.container?.mounts.some((it) => hostPathOf(it) === from));
    const what = `${nameMount(mount)} cannot move to ${to} on ${home.hostname}`;
    const copy = `copy the files from ${before.hostname}: ${formatCopy(from, home.hostname, to)}`;
    const hadData = from !== to && uses.some(({ path }) => path === from);
    if (isLeft)
      problems.refuse(mount.place, {
        what,
        why: `a task is writing to ${from}`,
        remedy: `run 'swarmctl stack rm ${stack}', which keeps the data, and then ${copy}`,
      });
    else if (hadData && node && (await inspectPath(context, node, to))?.pathType === "missing")
      problems.refuse(mount.place, {
        what,
        why: "that path does not exist",
        remedy: `create it to start empty, or ${copy}`,
      });
  }
}

function nameMount({ part, written }: RelativeMount): string {
  return `services.${part.key}.volumes: ${written}`;
}

/** False for a device and for a path that starts with a variable. Those deploy without --lenient. */
function isPlainlyRelative({ part, target, written }: RelativeMount): boolean {
  return !written.startsWith("/") && part.bindSources.some((it) => it.target === target);
}

function offerUpload({ isReadOnly, written }: RelativeMount): string {
  return isReadOnly && written.startsWith(".")
    ? "use --upload-binds to send it to the nodes, or "
    : "";
}
