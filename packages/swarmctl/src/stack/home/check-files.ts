// Finds the mounts whose files a node lacks, and reports them together, with one command that copies them all.

import type { Node } from "@swarmkit/proto/types";
import { adviseAcceptance, nameRisk } from "@swarmkit/spec/admission";
import type { Problems } from "@swarmkit/spec/compose";
import { findOutdatedHosts } from "@swarmkit/spec/data-model";
import { fitsOnOneNode, isWithin, type StackHome } from "@swarmkit/spec/directories";
import { nameSome } from "@swarmkit/spec/parse";
import { nodeName } from "../../format/names.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { Risk } from "../../operations/risks.ts";
import { isProtected, isProtectedData } from "./check-checkout.ts";
import { findLastNode, type HomeFacts } from "./choose-home.ts";
import { formatCopy } from "./copy-command.ts";
import {
  findTail,
  hasLocalFiles,
  inspectContents,
  inspectExcept,
  trimSlash,
} from "./home-contents.ts";
import { type Destination, isPlainlyRelative, offerUpload } from "./relative-mounts.ts";

/** A mount whose files one node lacks. */
export interface Gap extends Pick<Destination, "mount" | "path"> {
  readonly node: Node;
  /** The node that has the files, or undefined for the checkout. */
  readonly source: Node | undefined;
  /** The inner mounts for which the node has files. */
  readonly filled: readonly string[];
  /** False if the node has not answered. */
  readonly isCertain: boolean;
  /** Whether no node has used the path yet. */
  readonly isNew: boolean;
  readonly outcome: "risk" | "refusal" | "warning";
}

/** A global service can lack its files on every node. The next deployment names the others. */
const copiedNodesMax = 3;

/** Only a mount's first use on a node is checked. */
export async function findGaps(
  context: CommandContext,
  { mount, nodes: eligible, path }: Destination,
  home: StackHome,
  facts: HomeFacts,
): Promise<readonly Gap[]> {
  const { data, present, self, stack, state } = facts;
  // A task that waits for a label, or for the end of a drain, starts at the home without another deployment.
  const isWaiting = eligible.length === 0 && !home.exempt.includes(mount.owner.name);
  const nodes = isWaiting ? present.nodes.filter(({ id }) => id === home.nodeId) : eligible;
  const had = data.filter((it) => it.name === path);
  const hasIt = (node: Node): boolean => had.some(({ nodeId }) => nodeId === node.id);
  const last = findLastNode(facts, mount, path);
  const source = nodes.some(hasIt) ? undefined : last;
  // Replicas follow data that has moved, and this host's files may be the outdated ones.
  const hasMoved = findOutdatedHosts(state, path, stack).size > 0;
  if (hasMoved && last && !source && fitsOnOneNode(mount.owner.spec)) return [];
  const isSource = (node: Node): boolean => !source && node === self && path === mount.path;
  const others = nodes.filter((node) => !hasIt(node) && !isSource(node));
  if (others.length === 0 || !(source || (await hasLocalFiles(context, mount.path)))) return [];
  const isNew = had.length === 0;
  const compare = async (node: Node) => {
    const found = await inspectContents(context, node, path, home.relativePaths);
    const { filled = [], hasFiles = false, hasOwnFiles = false } = found ?? {};
    // A node that cannot answer is mentioned once, when the path is new.
    if (hasOwnFiles || !(found || isNew || source)) return [];
    const isWanted = source
      ? !hasFiles || (await inspectExcept(context, source, path, filled))?.hasOwnFiles
      : await hasLocalFiles(context, mount.path, filled);
    return isWanted ? [{ node, filled, hasFiles, isCertain: found !== undefined }] : [];
  };
  const lacking = (await Promise.all(others.map(compare))).flat();
  const isLacking = lacking.length === nodes.length && lacking.some((it) => it.isCertain);
  // Without protection, a directory with any entry has always been accepted.
  const isExcused = !isProtected(mount, facts) && lacking.some((it) => it.hasFiles);
  const isRisk = isNew && isProtectedData(mount, facts);
  const judge = (): Gap["outcome"] => {
    if (!isLacking || isExcused) return "warning";
    if (isRisk) return "risk";
    return isPlainlyRelative(mount) ? "refusal" : "warning";
  };
  return lacking.map((it) => ({ ...it, mount, path, source, isNew, outcome: judge() }));
}

/** Returns the risks, which a refusal only names. */
export async function reportGaps(
  context: CommandContext,
  gaps: readonly Gap[],
  facts: HomeFacts,
  problems: Problems,
): Promise<readonly Risk[]> {
  const risks: Risk[] = [];
  const isOpen = (gap: Gap): boolean =>
    gap.outcome === "risk" && !context.acceptedRisks?.includes(nameDrop(gap));
  const open = [...new Set(gaps.filter(isOpen).map(nameDrop))];
  // A refused deployment asks about no risk, so the refusal names the missing files.
  const needsLenient =
    problems.count("unsupported") > 0 || gaps.some(({ outcome }) => outcome === "refusal");
  const isRefused = problems.count("error") > 0 || (needsLenient && !facts.isLenient);
  const groups = Map.groupBy(
    gaps,
    (it) => `${it.source?.id} ${it.isCertain || it.outcome !== "warning"}`,
  );
  for (const group of groups.values()) {
    const sorted = group.toSorted((left, right) => rank(left) - rank(right));
    const copy = `copy them while nothing writes to them: ${await formatCopies(context, sorted, facts)}`;
    const risky = sorted.filter(({ outcome }) => outcome === "risk");
    const isFatal = sorted.some((it) => it.outcome === "refusal" || (isRefused && isOpen(it)));
    const listed = isFatal ? sorted : sorted.filter(({ outcome }) => outcome === "warning");
    const [first] = listed;
    const waiver = open.length > 0 ? adviseAcceptance(open) : "--lenient deploys without them";
    if (first !== undefined)
      problems[isFatal ? "cannot" : "warn"](first.mount.place, {
        ...describeGaps(first, listed),
        remedy: `${offerOthers(first, listed)}${copy}${isFatal && !facts.isLenient ? `; ${waiver}` : ""}`,
      });
    const unique = [...new Map(risky.map((it) => [nameDrop(it), it])).values()];
    const advised = unique.findLast(isOpen) ?? unique.at(-1);
    const remedy = `if a server has the project's files, add --home NODE:DIRECTORY; otherwise ${copy}`;
    risks.push(...unique.map((it) => toRisk(it, it === advised ? remedy : "")));
  }
  return risks;
}

function rank({ outcome }: Gap): number {
  return ["refusal", "risk", "warning"].indexOf(outcome);
}

function nameDrop({ mount }: Gap): string {
  return nameRisk("drop", mount.owner.name, mount.target);
}

function toRisk(gap: Gap, remedy: string): Risk {
  const { mount, node, path } = gap;
  const reason = `service ${mount.owner.name} will not see the files in this checkout's ${mount.written}, because ${path} on ${nodeName(node)} starts empty`;
  return { risk: nameDrop(gap), reason, remedy };
}

function describeGaps({ mount, source }: Gap, gaps: readonly Gap[]): { what: string; why: string } {
  const list = (name: (gap: Gap) => string): readonly string[] => [...new Set(gaps.map(name))];
  const written = list((it) => it.mount.written);
  const isOneService = gaps.every((it) => it.mount.part.key === mount.part.key);
  const verb = written.length === 1 ? "has no files" : "have no files";
  const state = gaps.some((it) => it.isCertain) ? verb : "may be missing";
  return {
    what: `${isOneService ? `services.${mount.part.key}.volumes` : "services"}: ${written.join(", ")} ${state} on ${nameSome(list((it) => nodeName(it.node)))}`,
    why: `${isOneService ? "the service mounts" : "the services mount"} ${nameSome(list((it) => it.path))} there, and the files are on ${source ? nodeName(source) : "this host"}`,
  };
}

function offerOthers({ isNew, mount, node, path }: Gap, gaps: readonly Gap[]): string {
  const hint =
    isNew && (path !== mount.path || gaps.some(({ outcome }) => outcome === "risk"))
      ? `if the project's files are in another directory or on another server, add --home ${path === mount.path ? "NODE" : nodeName(node)}:DIRECTORY; otherwise `
      : "";
  return hint + (gaps.every((it) => offerUpload(it.mount)) ? offerUpload(mount) : "");
}

/** The gaps have one source. Copies only the outermost directories, and the mounts that a link leads to from there. */
async function formatCopies(
  context: CommandContext,
  gaps: readonly Gap[],
  { self }: HomeFacts,
): Promise<string> {
  const files = await context.openLocalFiles();
  const commands: string[] = [];
  for (const here of [...Map.groupBy(gaps, (it) => it.node).values()].slice(0, copiedNodesMax)) {
    const unique = [...new Map(here.map((it) => [trimSlash(it.path), it])).values()];
    const located = await Promise.all(
      unique.map(async (it) => ({
        ...it,
        real: it.source ? it.path : await files.realPath(it.mount.path),
      })),
    );
    const copied = located
      .filter(
        (it) =>
          !located.some(({ path, real }) => findTail(path, it.path) && isWithin(it.real, real)),
      )
      .sort((left, right) => left.path.length - right.path.length);
    for (const { filled, mount, node, path, source } of copied)
      commands.push(
        formatCopy({
          from: source ? path : mount.path,
          host: !source && node === self ? undefined : nodeName(node),
          to: path,
          skipped: [...filled, ...copied.flatMap((it) => findTail(path, it.path) ?? [])],
        }),
      );
  }
  return commands.join(" && ");
}
