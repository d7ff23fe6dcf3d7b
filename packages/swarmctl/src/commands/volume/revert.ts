import { listRecords } from "@swarmkit/proto/records";
import type { Revert } from "@swarmkit/proto/types";
import { isRestoreActive, restoreRecords } from "@swarmkit/spec/backups";
import {
  type DisplacedCopy,
  findSuccessor,
  listDisplaced,
  listMountings,
} from "@swarmkit/spec/data-model";
import { isWithin } from "@swarmkit/spec/directories";
import type { Labels } from "@swarmkit/spec/labels";
import { readDisplacement } from "@swarmkit/spec/local-data-operations";
import { formatShellLine } from "@swarmkit/spec/parse";
import { splitMark } from "@swarmkit/spec/pods";
import type { SwarmState } from "@swarmkit/spec/swarm-state";
import { CliError, usageError } from "../../base/errors.ts";
import { textFlag } from "../../cli/flags/flag-records.ts";
import { isUnknownCall } from "../../client/rpc-error.ts";
import { nameSome } from "../../format/names.ts";
import { askEngine } from "../../operations/ask-engine.ts";
import { followRestores } from "../../operations/backups/await-restores.ts";
import { checkNotHidden } from "../../operations/caller-rights.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { redirectOutput } from "../../operations/command/print-steps.ts";
import { findNode } from "../../operations/find-object.ts";
import { isSetAside } from "../../operations/local-data/old-copies.ts";
import { readLocalData } from "../../operations/local-data/requests.ts";
import { withConsent } from "../../operations/risks.ts";
import { findCompanions } from "./companions.ts";
import { nodeFlag } from "./local-volume.ts";

interface Flags {
  readonly node: string;
  readonly to: string;
}

type Target = Pick<Revert, "subpath" | "target">;

export const volumeRevert: AnyCommand = defineCommand<Flags>({
  summary: "Put old copies back, and keep the present data as old copies",
  examples: [
    ["Undo a restore", "swarmctl volume revert shop_db.replaced-1f0c9a3e"],
    ["Undo it for two volumes at once", "swarmctl volume revert a.replaced-1f0c b.replaced-9a3e"],
    ["Fill a renamed volume with its former data", "swarmctl volume revert shop_old --to shop_new"],
  ],
  argument: { name: "old-copy", isVariadic: true },
  flags: {
    node: nodeFlag("node that has the old copies, if several have one of that name"),
    to: textFlag(
      "target",
      "volume or host path that gets the data (default: the one that has taken its place)",
    ),
  },
  async run(context, { names, flags }) {
    const all = names.join(", ");
    if (flags.to !== undefined && names.length > 1)
      throw usageError(`cannot put ${all} back`, "--to takes one old copy", "name only one");
    const reverts = await findReverts(context, names, flags.node, flags.to);
    await warnOfCompanions(context, reverts);
    await putBack(context, reverts);
  },
});

/** Changes nothing. */
export async function findReverts(
  context: CommandContext,
  names: readonly string[],
  node: string | undefined,
  to?: string,
): Promise<readonly Revert[]> {
  const nodeId = node === undefined ? undefined : (await findNode(context, node)).id;
  const plan = async (name: string): Promise<Revert> =>
    await toRevert(context, await findOldCopy(context, name, nodeId), to);
  return (
    (await findUnfinished(context, names, nodeId, to)) ??
    (await Promise.all([...new Set(names)].map(plan)))
  );
}

export async function putBack(context: CommandContext, reverts: readonly Revert[]): Promise<void> {
  const request = reverts.length === 1 ? { ...reverts[0] } : { several: reverts };
  const { restoreId, service } = await context.client
    .call("RevertCopy", withConsent(request, context.acceptedRisks))
    .catch((error: unknown) => {
      if (!isUnknownCall(error)) throw error;
      const all = reverts.map(({ name }) => name).join(", ");
      throw cannotRevert(all, "the leader's release cannot do that", "upgrade the managers");
    });
  for (const { name, target } of reverts)
    context.report({
      kind: "progress",
      text: `${service}: replacing ${target} with the old copy ${name}`,
    });
  await followRestores(redirectOutput(context, "stderr"), new Map([[service, restoreId]]), []);
  for (const { target } of reverts) context.report([], { write: `${target}\n` });
}

async function warnOfCompanions(
  context: CommandContext,
  reverts: readonly Revert[],
): Promise<void> {
  const { companions } = await findCompanions(context, reverts);
  const [first] = companions;
  if (first === undefined) return;
  const names = [...reverts, ...companions].map(({ name }) => name);
  const node = isSetAside(first) ? [] : ["--node", first.hostname];
  const command = formatShellLine(["swarmctl", "volume", "revert", ...names, ...node]);
  const others = nameSome(companions.map(({ name }) => name));
  context.report({
    kind: "warning",
    text: `the same operation has also left ${others}, so the service's data may now be from different times`,
    remedy: `to put all of it back, run '${command}'`,
  });
}

/** A revert that has begun may have changed what the old copies are, and a repeated command must still continue it. */
async function findUnfinished(
  { client }: CommandContext,
  names: readonly string[],
  nodeId: string | undefined,
  to: string | undefined,
): Promise<readonly Revert[] | undefined> {
  const isMeant = (it: Revert): boolean =>
    names.includes(it.name) &&
    it.nodeId === (nodeId ?? it.nodeId) &&
    it.target === (to ?? it.target);
  return (await listRecords(client, restoreRecords))
    .map(({ record }) => record)
    .filter((it) => isRestoreActive(it) || it.isIncomplete)
    .map(({ reverts }) => reverts)
    .find((reverts) => reverts.length === new Set(names).size && reverts.every(isMeant));
}

async function findOldCopy(
  { client }: CommandContext,
  name: string,
  nodeId: string | undefined,
): Promise<DisplacedCopy> {
  const copies = (await readLocalData(client, listDisplaced)).filter(
    (it) => it.name === name && it.nodeId === (nodeId ?? it.nodeId),
  );
  const [copy, other] = copies;
  if (copy === undefined) {
    await checkNotHidden(client, `the old copy ${name}`, ["deployer"]);
    const why = `${nodeId === undefined ? "the swarm" : "the node"} has no old copy of that name`;
    const remedy = "choose one from 'swarmctl volume ls --old'";
    throw new CliError("not-found", { what: `cannot put ${name} back`, why, remedy });
  }
  if (other === undefined) return copy;
  const hosts = nameSome(copies.map(({ hostname }) => hostname));
  throw cannotRevert(name, `${hosts} each have an old copy of that name`, "choose one with --node");
}

export async function toRevert(
  context: CommandContext,
  copy: DisplacedCopy,
  to: string | undefined,
): Promise<Revert> {
  const { name, nodeId } = copy;
  const isSetAside = copy.copyOf !== name;
  const volume = isSetAside
    ? await askEngine(context, { nodeId, method: "GET", path: `/volumes/${name}` })
    : {};
  const { copyOf, reason, slot } =
    readDisplacement((volume as { Labels?: Labels }).Labels ?? {}) ?? copy;
  const isOfContainer = reason === "adoption" || reason === "database";
  const found = await readLocalData(context.client, (state): Target | undefined => {
    if (isOfContainer) return findMountFor(state, copyOf, slot, to);
    const target = to ?? findSuccessor(state, copyOf, nodeId);
    return target === undefined ? undefined : { subpath: "", target };
  });
  if (found !== undefined) return { name, nodeId, ...found };
  const remedy = isOfContainer
    ? "mount a volume at that path, deploy the stack, and repeat this command"
    : `mount ${copyOf} again${isSetAside ? " and repeat this command" : ", which needs no revert"}, or name the volume or path that gets the data with --to`;
  throw cannotRevert(name, `no service has a mount in place of ${copyOf}`, remedy);
}

/** The old copy of a container's own files has them at their full paths. `copyOf` is `SERVICE:PATH`. */
function findMountFor(
  state: SwarmState,
  copyOf: string,
  slot?: number,
  to?: string,
): Target | undefined {
  const [, name = "", path = ""] = /^([^:]*):(.*)/s.exec(copyOf) ?? [];
  const [mounting] = state
    .find("service", { by: "name", name })
    .flatMap((service) => listMountings(state, service))
    .filter((it) => it.isWritable && isWithin(it.target, path) && it.name === (to ?? it.name))
    .filter((it) => to !== undefined || it.user.slot === (slot ?? it.user.slot))
    .sort((left, right) => left.target.length - right.target.length);
  if (mounting !== undefined)
    return { subpath: splitMark(mounting.target)[1], target: mounting.name };
  return to === undefined ? undefined : { subpath: splitMark(path)[1], target: to };
}

function cannotRevert(name: string, why: string, remedy: string): CliError {
  return new CliError("failed", { what: `cannot put ${name} back`, why, remedy });
}
