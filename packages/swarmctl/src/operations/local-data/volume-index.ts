import { json } from "node:stream/consumers";
import { listRecords, type RecordClient, type Stored } from "@swarmkit/proto/records";
import type { Node } from "@swarmkit/proto/types";
import { type DirectoryRecord, directoryRecords, toRequestName } from "@swarmkit/spec/directories";
import type { VolumeInspection } from "@swarmkit/spec/local-data";
import { formatVolumeRequest } from "@swarmkit/spec/local-data-operations";
import { hasFeature, hasVolumeIndex } from "@swarmkit/spec/policies";
import { copyRecords } from "@swarmkit/spec/records";
import { type SwarmState, toSwarmState } from "@swarmkit/spec/swarm-state";
import type { ControlClient } from "../../client/control-client.ts";
import { toRefusal } from "../ask-engine.ts";
import type { CommandContext } from "../command/context.ts";

/** Loads the records of all volumes. There are none if the leader keeps no index. */
export async function loadVolumeIndex(client: ControlClient): Promise<SwarmState> {
  const [{ nodes }, { services }] = await Promise.all([
    client.call("ListNodes", {}),
    client.call("ListServices", {}),
  ]);
  const stored = hasVolumeIndex(nodes) ? await listRecords(client, copyRecords) : [];
  return toSwarmState({
    node: nodes,
    service: services,
    resource: stored.map((it) => it.resource),
  });
}

interface InspectionQuery {
  /** Also measures a path of the host. */
  readonly size?: boolean;
  /** Returns only `digests`. */
  readonly digest?: boolean;
  /** Makes the digests cover the files' contents. */
  readonly contents?: boolean;
  /** The entries that `isBare` and the digests omit. */
  readonly ignore?: readonly string[];
}

/** Also makes the node report its volumes. Returns undefined if it keeps no markers. */
export async function inspectCopy(
  client: ControlClient,
  node: Node,
  volume: string,
  query: InspectionQuery = {},
): Promise<VolumeInspection | undefined> {
  if (!hasFeature(node, "volume-markers")) return undefined;
  const path = formatVolumeRequest(volume, "inspect", { ...query });
  const reply = await client.callEngine({
    nodeId: node.id,
    method: "POST",
    path,
    isTransfer: true,
  });
  if (reply.status !== 200) throw await toRefusal(reply);
  return (await json(reply.body)) as VolumeInspection;
}

const pathAnswerMsMax = 10_000;
/** A digest visits every file. */
const digestMsMax = 120_000;

/** Returns undefined if the node cannot tell, or the user may not ask. `path` can also be a volume's name. */
export async function inspectPath(
  { client, pause }: CommandContext,
  node: Node,
  path: string,
  query: InspectionQuery = {},
): Promise<VolumeInspection | undefined> {
  if (node.status.state !== "READY" || !hasFeature(node, "host-paths")) return undefined;
  const answered = new AbortController();
  const limitMs = query.digest ? digestMsMax : pathAnswerMsMax;
  const timeout = pause(limitMs, answered.signal).then(() => undefined);
  return await Promise.race([inspectCopy(client, node, toRequestName(path), query), timeout])
    .catch(() => undefined)
    .finally(() => answered.abort());
}

/** Returns the directories that another host's files may supersede. */
export async function listContested(
  client: RecordClient,
): Promise<readonly Stored<DirectoryRecord>[]> {
  const all = await listRecords(client, directoryRecords);
  return all.filter(({ record }) => record.rivalHostnames?.length);
}
