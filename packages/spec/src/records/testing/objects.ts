// Builds the objects of a swarm that the rules for local data read.
import { getCodec } from "@swarmkit/proto";
import type { DeepPartial, Node, Resource, Service } from "@swarmkit/proto/types";
import type { RecordKind } from "../record-kind.ts";
import { blankMarker, type CopyRecord, copyKey, copyRecords } from "../volume-copies.ts";

/** The fields that are not given have their initial values. */
export function aRecord<T>(kind: RecordKind<T>, key: string, fields: Partial<T>): Resource {
  const blank = getCodec("Resource").create({ id: kind.namePrefix + key, kind: kind.kind });
  return { ...blank, annotations: kind.write(key, { ...kind.read(blank), ...fields }) };
}

/** A current copy of the volume `data`, which its node has reported. */
export function aCopy(nodeId: string, fields: Partial<CopyRecord> = {}): Resource {
  const marker = { ...blankMarker, dataId: "rows", generation: 1, state: "current" } as const;
  const copy = { ...marker, name: "data", nodeId, hostname: nodeId, ...fields };
  return aRecord(copyRecords, copyKey(copy), { presence: "reported", ...copy });
}

export function aNode(id: string, init: DeepPartial<Node> = {}): Node {
  const ready = { description: { hostname: id }, status: { state: "READY" } } as const;
  return getCodec("Node").create({ id, ...ready, ...init });
}

/** The service `db`, whose replica writes to the volume `data`. */
export function aDatabase(constraints: readonly string[] = []): Service {
  const mounts = [{ type: "VOLUME", source: "data", target: "/data" } as const];
  const task = { container: { mounts }, placement: { constraints } };
  const spec = { annotations: { name: "db" }, replicated: { replicas: 1 }, task };
  return getCodec("Service").create({ id: "db", spec });
}
