import type { Node } from "@swarmkit/proto/types";
import { compareText } from "@swarmkit/spec";
import {
  type DisplacedCopy,
  listDirectories,
  listDisplaced,
  nameAnonymousVolume,
} from "@swarmkit/spec/data-model";
import { isOnShare } from "@swarmkit/spec/directories";
import { readDisplacement } from "@swarmkit/spec/local-data-operations";
import { filterObjects } from "../../cli/filters/filter-key.ts";
import { commonKeys } from "../../cli/filters/keys/common.ts";
import { type ListFlags, showsTable, writeList } from "../../cli/print/output-flags.ts";
import type { LocalVolume } from "../../format/local-data/local-volumes.ts";
import { nameSome } from "../../format/names.ts";
import { formatBytes } from "../../format/quantity.ts";
import { formatRelative } from "../../format/time.ts";
import { checkNotHidden, findGrant } from "../../operations/caller-rights.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { FlagValues } from "../../operations/command/define-command.ts";
import { findNode } from "../../operations/find-object.ts";
import { loadLocalVolumes } from "../../operations/local-data/local-volumes.ts";
import { readLocalData } from "../../operations/local-data/requests.ts";
import { inspectCopy, inspectPath } from "../../operations/local-data/volume-index.ts";
import { checkLocalFilters } from "./list-local.ts";

interface ListedCopy extends Omit<DisplacedCopy, "hostname"> {
  readonly node: string;
  /** Undefined if its node does not say. */
  readonly bytes: number | undefined;
  readonly labels: LocalVolume["labels"];
}

const headings = {
  Name: "NAME",
  Node: "NODE",
  CopyOf: "COPY OF",
  Reason: "REASON",
  Date: "DATE",
  Size: "SIZE",
} as const;

export async function listOld(
  context: CommandContext,
  flags: FlagValues<ListFlags & { readonly node: string }>,
): Promise<void> {
  checkLocalFilters(flags.filter);
  const described = (await loadOldCopies(context, flags.node)).map((copy) => ({
    id: copy.name,
    spec: { annotations: copy },
    copy,
  }));
  if (described.length === 0) await checkNotHidden(context.client, "old copies", ["deployer"]);
  const copies = filterObjects(commonKeys, flags.filter, described)
    .map(({ copy }) => copy)
    .sort((left, right) => right.atMs - left.atMs || compareText(left.name, right.name));
  const originals = await readLocalData(context.client, (state) =>
    copies.map(({ copyOf }) => nameAnonymousVolume(state, copyOf) ?? copyOf),
  );
  const rows = copies.map(({ atMs, bytes, labels, name, node, reason }, index) => {
    const date = atMs === 0 ? "" : formatRelative(atMs, context.nowMs);
    const size = bytes === undefined ? "" : formatBytes(bytes);
    const values = {
      Name: name,
      Node: node,
      CopyOf: originals[index] ?? "",
      Reason: reason,
      Date: date,
      Size: size,
    };
    return { values, labels };
  });
  await writeList(context, flags, {
    objects: copies,
    makeTable: () => ({
      columns: Object.values(headings),
      rows: rows.map(({ values }) => Object.values(values)),
    }),
    makeRows: async () => ({ headings, rows }),
  });
  if (copies.length === 0 || !showsTable(flags)) return;
  const isDeployer = (await findGrant(context.client))?.role === "deployer";
  const who = isDeployer ? "ask an administrator to " : "";
  context.tell(`To put one back, ${who}run 'swarmctl volume revert NAME --node NODE'\n`);
  await noteShares(context, copies);
}

/** A share that no service mounts is listed so that it can be put back, but its node has no separate copy. */
async function noteShares(context: CommandContext, copies: readonly ListedCopy[]): Promise<void> {
  const shares = await readLocalData(context.client, (state) =>
    copies.filter(
      ({ name, nodeId, reason }) =>
        reason === "unmounted" &&
        listDirectories(state, name).some((it) => it.nodeId === nodeId && isOnShare(it)),
    ),
  );
  if (shares.length === 0) return;
  const paths = nameSome([...new Set(shares.map(({ name }) => name))]);
  context.tell(
    `Note: a share is not a separate copy; deleting ${paths} would delete the files for every host that mounts it\n`,
  );
}

/** Omits the copies that their nodes say are empty or gone. */
async function loadOldCopies(
  context: CommandContext,
  wanted: string | undefined,
): Promise<readonly ListedCopy[]> {
  const { client } = context;
  const only = wanted === undefined ? undefined : await findNode(context, wanted);
  const { nodes } = await client.call("ListNodes", {});
  const all = await readLocalData(client, listDisplaced);
  const copies = all.filter(({ nodeId }) => nodeId === (only?.id ?? nodeId));
  // The list includes the copies on nodes that cannot be asked, so the notes about those do not apply.
  const quiet = { ...context, report: () => undefined, tell: () => undefined };
  const hasVolumes = copies.some(({ kind }) => kind === "volume");
  const volumes = hasVolumes ? await loadLocalVolumes(quiet, wanted) : [];
  const listed = copies.map(async ({ hostname, ...copy }): Promise<ListedCopy> => {
    const { kind, name, nodeId } = copy;
    const node = nodes.find(({ id }) => id === nodeId);
    const volume = volumes.find((it) => it.name === name && it.nodeId === nodeId);
    const { labels = {} } = volume ?? {};
    const bytes = kind === "path" ? await measurePath(context, node, name) : volume?.bytes;
    const {
      operationId: _,
      slot: _slot,
      ...displacement
    } = (copy.reason === "unmounted" ? undefined : readDisplacement(labels)) ?? {};
    const shown = context.resolvesNames ? hostname : nodeId;
    const atMs = (volume && (await askForDate(context, node, copy))) ?? copy.atMs;
    return { ...copy, atMs, ...displacement, node: shown, bytes, labels };
  });
  // The engine measures a volume with only empty files as 0 bytes, and those can be data too.
  return (await Promise.all(listed)).filter(
    ({ bytes, kind, reason }) => bytes !== 0 || (kind === "volume" && reason !== "unmounted"),
  );
}

/** A recovery writes all records again, so only the copy's marker has a lasting date. */
async function askForDate(
  { client }: CommandContext,
  node: Node | undefined,
  { name, reason }: Pick<DisplacedCopy, "name" | "reason">,
): Promise<number | undefined> {
  if (node === undefined || (reason !== "move" && reason !== "choice")) return undefined;
  return (await inspectCopy(client, node, name).catch(() => undefined))?.supersededAt;
}

/** Measuring a large directory may take longer than the client waits, so the first request only looks for files. */
async function measurePath(
  context: CommandContext,
  node: Node | undefined,
  path: string,
): Promise<number | undefined> {
  const inspection = node && (await inspectPath(context, node, path));
  if (node === undefined || inspection === undefined) return undefined;
  return inspection.hasFiles ? (await inspectPath(context, node, path, { size: true }))?.bytes : 0;
}
