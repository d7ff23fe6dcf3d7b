// Reports, before any change, the files and the data that a stack's tasks would not find.

import type { Node, Task } from "@swarmkit/proto/types";
import { isWanted } from "@swarmkit/spec";
import type { Problems } from "@swarmkit/spec/compose";
import { findOutdatedHosts, isLaterDirectory, listDirectories } from "@swarmkit/spec/data-model";
import {
  findHost,
  fitsOnOneNode,
  hasSameShare,
  hostPathOf,
  isOnShare,
  replicasPerNodeMax,
  type StackHome,
  toHostName,
} from "@swarmkit/spec/directories";
import { featureTable, isRefused } from "@swarmkit/spec/features";
import { nameSome } from "@swarmkit/spec/parse";
import { findUnawareManagers } from "@swarmkit/spec/policies";
import { nodeName } from "../../format/names.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { Risk } from "../../operations/risks.ts";
import { wasUploaded } from "../load/upload-binds.ts";
import { unfoldPresent } from "../plan/pod-parts.ts";
import { byName, ofStack } from "../present.ts";
import { checkUnseenFiles, isProtectedData } from "./check-checkout.ts";
import { findGaps, type Gap, reportGaps } from "./check-files.ts";
import { checkIdentity, findWritten, isRenamed } from "./check-identity.ts";
import { judgeCopy, tellIfRefused } from "./check-partial.ts";
import { findLastNode, findLastWrites, type HomeFacts, isEligible } from "./choose-home.ts";
import { formatCopy } from "./copy-command.ts";
import { type Contents, inspectContents, inspectExcept } from "./home-contents.ts";
import {
  type Destination,
  isPlainlyRelative,
  nameMount,
  offerUpload,
  type RelativeMount,
  resolveIn,
} from "./relative-mounts.ts";

interface HomeChange {
  readonly before: StackHome;
  readonly home: StackHome;
  /** Set by --home and --adopt. */
  readonly isForced: boolean;
}

/** `doubtful` has the copies that --lenient confirms. */
export async function checkHome(
  context: CommandContext,
  change: HomeChange,
  facts: HomeFacts,
  problems: Problems,
): Promise<{ readonly doubtful: readonly Destination[]; readonly risks: readonly Risk[] }> {
  const gaps: Gap[] = [];
  const doubtful: Destination[] = [];
  const risks: Risk[] = [];
  const { home, isForced } = change;
  const { present, relative, stack } = facts;
  const deployed = unfoldPresent(
    byName(ofStack(present.services, stack)),
    relative.map(({ part }) => part),
  );
  const unaware = findUnawareManagers(present.nodes, "directories");
  const needsConsent = isRefused(featureTable.directories.firstUse, present.cluster);
  for (const mount of relative) {
    const { owner, part, place, written } = mount;
    const path = resolveIn(home, mount);
    const what = `${nameMount(mount)} resolves to ${path} on each node`;
    const running = deployed.get(part.name);
    const eligible = present.nodes.filter(
      (it) => it.spec.availability !== "DRAIN" && isEligible(owner, it),
    );
    const isMoved = isForced && (await checkMove(context, change, mount, facts, problems, risks));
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
        remedy: `to keep them, ${mount.isReadOnly ? "" : "add :ro and "}use --upload-binds or set x-upload-binds: true; to mount the node's files instead, write an absolute path`,
      });
    } else if (unaware.length > 0 && eligible.length > 1) {
      problems[needsConsent && isPlainlyRelative(mount) ? "cannot" : "warn"](place, {
        what,
        why: `${eligible.length} nodes can run the service, and manager ${nameSome(unaware)} would not keep it on ${home.hostname}`,
        remedy: `upgrade the managers, or set deploy.placement.constraints: [node.hostname == ${home.hostname}]`,
      });
    } else if (!isMoved) {
      const nodes = home.exempt.includes(owner.name)
        ? eligible
        : eligible.filter(({ id }) => id === home.nodeId);
      const destination = { mount, path, nodes };
      const hosts =
        checkSpread(destination, facts, problems) ?? checkCopy(destination, path, facts, problems);
      const named = nodes.filter((it) => hosts?.includes(toHostName(it).hostname));
      if (hosts) doubtful.push({ ...destination, nodes: named });
      else gaps.push(...(await findGaps(context, destination, home, facts)));
      // The files of an earlier home have been left on purpose.
      const isLeft =
        home.movedPaths.has(mount.path) || findOutdatedHosts(facts.state, path, stack).size > 0;
      if (!isLeft && facts.data.some(({ name }) => name === path))
        await checkUnseenFiles(context, destination, facts, problems);
      await checkIdentity(context, destination, facts, problems);
    }
  }
  const ofGaps = await reportGaps(context, gaps, facts, problems);
  tellIfRefused(context, risks, facts, problems);
  return {
    doubtful: doubtful.filter(({ nodes }) => nodes.length > 0),
    risks: [...risks, ...ofGaps],
  };
}

/**
 * Reports a node with files of its own that could get the service instead of the node on which it last used `from`.
 * Returns the hosts to confirm, of which a warning has none.
 */
function checkCopy(
  { mount, nodes, path }: Destination,
  from: string,
  facts: HomeFacts,
  problems: Problems,
): readonly string[] | undefined {
  const { data, present, stack, state } = facts;
  const own = findLastWrites(facts, mount.owner.name, from);
  const last = own.length > 0 ? own : data.filter((it) => it.name === from && it.isWritable);
  const lastNodes = present.nodes.filter(({ id }) => last.some((it) => it.nodeId === id));
  const reached = lastNodes.filter((it) => from === path && nodes.includes(it));
  const outdated = findOutdatedHosts(state, path, stack);
  const hasFiles = (node: Node): boolean =>
    outdated.has(toHostName(node).hostname) ||
    data.some((it) => it.name === path && it.nodeId === node.id && it.isOnOwnDisk);
  const [target] = nodes.filter(hasFiles).map((it) => toHostName(it).hostname);
  const [source] = lastNodes.map((it) => toHostName(it).hostname);
  if (target === undefined || source === undefined) return undefined;
  const isCommon = ({ id }: Node): boolean =>
    own.every(({ service }) => own.some((it) => it.service === service && it.nodeId === id));
  if (reached.length === 1 || reached.some(isCommon)) return undefined;
  const isUnchanged = present.tasks
    .filter((it) => isWanted(it) && it.serviceAnnotations.name === mount.owner.name)
    .some((task) => nodes.some(({ id }) => id === task.nodeId) && mountsPath(task, path));
  problems[isUnchanged ? "warn" : "cannot"](mount.place, {
    what: `${nameMount(mount)} may get an outdated copy on ${target}`,
    why: `the files were last used in ${from} on ${nameSome(lastNodes.map(nodeName))}`,
    remedy:
      reached.length > 1
        ? "choose a copy with deploy.placement.constraints: [node.hostname == NODE]"
        : `keep the service there, with the constraint node.hostname == ${source} and without --home, or copy them from ${source} while nothing writes to them: ${formatCopy({ from, host: target, to: path })}; --lenient then uses the files that are on ${target}`,
  });
  return isUnchanged ? [] : [target];
}

/** Returns the hosts with outdated copies, if the service needs so many nodes that a task would wait for one of them. */
function checkSpread(
  { mount, nodes, path }: Destination,
  { data, stack, state }: HomeFacts,
  problems: Problems,
): readonly string[] | undefined {
  const { name, spec } = mount.owner;
  const successors = findOutdatedHosts(state, path, stack);
  // A reader may stay on the copy that it has.
  const outdated = nodes
    .filter(
      ({ id }) => !data.some((it) => it.name === path && it.service === name && it.nodeId === id),
    )
    .map((it) => toHostName(it).hostname)
    .filter((host) => successors.has(host));
  if (outdated.length === 0 || fitsOnOneNode(spec)) return undefined;
  const room = (nodes.length - outdated.length) * replicasPerNodeMax(spec);
  if (spec.replicated && (spec.replicated.replicas ?? 1) <= room) return undefined;
  problems.cannot(mount.place, {
    what: `${nameMount(mount)} may get an outdated copy on ${outdated.join(", ")}`,
    why: `the files were last used in ${path} on ${nameSome([...new Set(successors.values())])}`,
    remedy: "run the service on other nodes, or replace the outdated files and add --lenient",
  });
  return outdated;
}

/** The user copies the files to a new home, once no task writes to them. Returns whether the mount's data moves. */
async function checkMove(
  context: CommandContext,
  { before, home }: HomeChange,
  mount: RelativeMount,
  facts: HomeFacts,
  problems: Problems,
  risks: Risk[],
): Promise<boolean> {
  const { data, present, stack } = facts;
  if (mount.isReadOnly || home.exempt.includes(mount.owner.name)) return false;
  const from = resolveIn(before, mount);
  const to = resolveIn(home, mount);
  const target = findHost(present.nodes, home);
  if (target && from !== to && (await isRenamed(context, facts, target, from, to))) return true;
  const isLeft = (nodeId: string | undefined): boolean => from !== to || nodeId !== home.nodeId;
  const isWritten = present.tasks
    .filter((it) => isWanted(it) && it.status.state === "RUNNING" && isLeft(it.nodeId))
    .some((task) => mountsPath(task, from));
  const what = `${nameMount(mount)} cannot move to ${to} on ${home.hostname}`;
  const source = findLastNode(facts, mount, from) ?? findHost(present.nodes, before);
  const origin = source ? nodeName(source) : before.hostname;
  const judge = (it: Contents | undefined): Contents | undefined =>
    it && isProtectedData(mount, facts) ? { ...it, hasFiles: it.hasOwnFiles } : it;
  const found = judge(target && (await inspectContents(context, target, to, home.relativePaths)));
  const skipped = found?.filled ?? [];
  const left = judge(source && (await inspectExcept(context, source, from, skipped)));
  const copy = `copy the files from ${origin}: ${formatCopy({ from, host: home.hostname, to, skipped })}`;
  // A directory that has had files may only lack its disk.
  const share = listDirectories(facts.state, from).find((it) => it.isWritable && isOnShare(it));
  const isUnused =
    source && left?.hasFiles === false && !share && !findWritten(facts, source, from)?.identity;
  const stay = `the present ones stay in ${from} on ${origin}`;
  // Only another path changes the spec, and so replaces the task.
  const mustStop = isWritten && !(isUnused && found?.hasFiles && from !== to);
  const lacksFiles =
    !found?.hasFiles &&
    (found?.pathType !== "directory" || left?.pathType !== "directory" || left.hasFiles);
  const lack = found ? "that path has no files" : "that node does not say whether it has the files";
  if (mustStop) {
    const again = found?.hasFiles
      ? `bring the files that are already in ${to} up to date, and repeat this command; ${stay}`
      : "repeat this command";
    problems.refuse(mount.place, {
      what,
      why: `a task is writing to ${from}${lacksFiles ? `, and ${lack}` : ""}`,
      remedy: `run 'swarmctl stack rm ${stack}', which keeps the data, and then ${lacksFiles ? copy : again}`,
    });
  }
  // The other checks follow even then, so that the user learns of every obstacle while the stack still runs.
  if (!isLeft(source?.id) || !data.some(({ name }) => name === from)) return mustStop;
  if (found?.hasFiles && isLaterDirectory(facts.state, mount.owner.name, to, home)) return true;
  const isLocal = data.some((it) => it.name === from && it.isOnOwnDisk);
  const isSame = !isLocal && from === to && found?.hasFiles && hasSameShare(share, found);
  const isCompared = isProtectedData(mount, facts) && !isSame && !isUnused;
  const givenUp = { name: from, hostname: origin, node: source, isUnused: false };
  const move = target && { mount, left: givenUp, target, to, skipped, mustStop };
  const risk = isCompared && move && (await judgeCopy(context, move));
  if (risk) risks.push(risk);
  if (target && checkCopy({ mount, path: to, nodes: [target] }, from, facts, problems)) return true;
  if ((isCompared && move) || (isUnused && found?.hasFiles)) return true;
  if (found?.hasFiles && !mustStop)
    problems.warn(mount.place, {
      what: `${nameMount(mount)} will use the files that are already in ${to} on ${home.hostname}`,
      why: `they have not been compared with the current ones in ${from} on ${origin}`,
      remedy: `unless you have just copied them, compare the two; ${stay}`,
    });
  else if (lacksFiles && !mustStop)
    problems.cannot(mount.place, {
      what,
      why: lack,
      remedy: `${copy}; --lenient deploys without this check`,
    });
  return true;
}

function mountsPath({ spec }: Task, path: string): boolean {
  return spec.container?.mounts.some((it) => hostPathOf(it) === path) === true;
}
