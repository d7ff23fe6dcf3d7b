import { listDirectoryCopies, listDisplaced } from "@swarmkit/spec/data-model";
import { findHost, hostPathOf } from "@swarmkit/spec/directories";
import { defaultsPolicy, readPolicy } from "@swarmkit/spec/policies";
import { stackLabel } from "@swarmkit/spec/stack";
import { findCluster } from "@swarmkit/spec/swarm-state";
import { usageError } from "../../base/errors.ts";
import { filterObjects } from "../../cli/filters/filter-key.ts";
import { commonKeys } from "../../cli/filters/keys/common.ts";
import { type ListFlags, showsTable, writeList } from "../../cli/print/output-flags.ts";
import { readSwarm } from "../../client/load-state.ts";
import { ignoring } from "../../client/rpc-error.ts";
import {
  type LocalVolume,
  toLocalVolumeRows,
  toLocalVolumeTable,
} from "../../format/local-data/local-volumes.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { FlagValues } from "../../operations/command/define-command.ts";
import { findNode } from "../../operations/find-object.ts";
import { loadLocalVolumes } from "../../operations/local-data/local-volumes.ts";
import { readLocalData } from "../../operations/local-data/requests.ts";
import { inspectPath } from "../../operations/local-data/volume-index.ts";

export async function listLocalVolumes(
  context: CommandContext,
  flags: FlagValues<ListFlags & { readonly node: string }>,
): Promise<void> {
  checkLocalFilters(flags.filter);
  const listed = await loadLocalVolumes(context, flags.node);
  const all = showsTable(flags) ? await markUnmounted(context, listed) : listed;
  // Scripts pass the names from the other formats to commands that take only volumes.
  const directories = showsTable(flags) ? await loadDirectories(context, flags.node) : [];
  const described = [...all, ...directories].map((volume) => ({
    id: volume.name,
    spec: { annotations: volume },
    volume,
  }));
  const volumes = filterObjects(commonKeys, flags.filter, described).map(({ volume }) => volume);
  await writeList(context, flags, {
    objects: volumes,
    makeTable: () => toLocalVolumeTable(volumes, context.nowMs),
    makeRows: async () => toLocalVolumeRows(volumes, context.nowMs),
  });
}

export function checkLocalFilters(filter: ListFlags["filter"] | undefined): void {
  const other = [...(filter?.keys() ?? [])].find((key) => !["name", "label"].includes(key));
  if (other !== undefined) {
    throw usageError(
      `cannot filter by ${other}`,
      "local volumes do not have it",
      "filter by name or label",
    );
  }
}

/** Scripts for earlier releases expect the state `current`, so it stays in the other formats and with Docker's defaults. */
async function markUnmounted(
  { client }: CommandContext,
  volumes: readonly LocalVolume[],
): Promise<readonly LocalVolume[]> {
  if (!volumes.some(({ state }) => state === "current")) return volumes;
  const old = await readLocalData(client, (state) => {
    const spec = findCluster(state)?.spec;
    return spec && readPolicy(defaultsPolicy, spec) === "safe" ? listDisplaced(state) : [];
  });
  const keys = new Set(old.map(({ name, nodeId }) => `${name}/${nodeId}`));
  return volumes.map((it) =>
    it.state === "current" && keys.has(`${it.name}/${it.nodeId}`)
      ? { ...it, state: "unmounted" }
      : it,
  );
}

/** Omits a directory that no task needs and that its node says is gone. */
async function loadDirectories(
  context: CommandContext,
  wanted: string | undefined,
): Promise<readonly LocalVolume[]> {
  const { client } = context;
  const directories = await readSwarm(client, listDirectoryCopies).catch(ignoring("UNIMPLEMENTED"));
  if (!directories?.length) return [];
  const { nodes } = await client.call("ListNodes", {});
  const { tasks } = await client.call("ListTasks", {
    filters: { desiredStates: ["READY", "RUNNING"] },
  });
  const only = wanted === undefined ? undefined : await findNode(context, wanted);
  const rows = directories.map(async (record): Promise<LocalVolume[]> => {
    const { hostname, path, service, stack } = record;
    const node = findHost(nodes, record);
    const nodeId = node?.id ?? record.nodeId;
    if (only !== undefined && only.id !== nodeId) return [];
    const mounting = tasks.filter(({ spec }) =>
      spec.container?.mounts.some((it) => hostPathOf(it) === path),
    );
    const users = mounting
      .filter((task) => task.nodeId === nodeId && task.status.state === "RUNNING")
      .map(({ serviceAnnotations, slot }) => `${serviceAnnotations.name}.${slot || nodeId}`);
    if (
      mounting.length === 0 &&
      node &&
      (await inspectPath(context, node, path))?.pathType === "missing"
    )
      return [];
    const place = { name: path, nodeId, node: context.resolvesNames ? hostname : nodeId };
    const labels = stack === "" ? {} : { [stackLabel]: stack };
    return [
      { ...place, bytes: undefined, users, labels, state: "bind", usedBy: service, usedAt: 0 },
    ];
  });
  return (await Promise.all(rows)).flat();
}
