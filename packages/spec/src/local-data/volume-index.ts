// A view of the copy records, which also answers what the removal of a copy would lose.
import type { Service } from "@swarmkit/proto/types";
import { type CopyRecord, copyKeyPrefix, copyRecords } from "../records/volume-copies.ts";
import { cacheByIdentity, listRecords, type SwarmState } from "../swarm-state.ts";
import { type CopyStatus, judgeCopies, type VolumeInspection } from "./copy-status.ts";
import { type CurrentCopy, findCurrentCopies, withRivals } from "./current-copies.ts";
import { type SlotRecord, slotRecords } from "./records.ts";
import { stagingName } from "./volume-mounts.ts";

/** A move keeps the data that it replaces under such a name. */
export const replacedName: RegExp = /\.replaced-\w+$/;
const onlyCopy = "it holds the only copy of its data";

/** What the nodes have told. A copy has files unless its node has denied it. */
interface Evidence extends Partial<VolumeInspection> {
  readonly isUp: (nodeId: string) => boolean;
  /** A slot that has last run on the copy. */
  readonly owner?: string | undefined;
}

const groupByNode = cacheByIdentity((copies: readonly CopyRecord[]) =>
  Map.groupBy(copies, ({ nodeId }) => nodeId),
);

export class VolumeIndex {
  readonly all: readonly CopyRecord[];
  readonly #byName: ReadonlyMap<string, readonly CopyRecord[]>;
  readonly #serviceIds: ReadonlySet<string>;
  readonly #findCurrent = cacheByIdentity((copies: readonly CopyRecord[]) =>
    findCurrentCopies(copies, (id) => this.hasService(id)),
  );
  readonly #judge = cacheByIdentity((copies: readonly CopyRecord[]) =>
    judgeCopies(copies, this.#findCurrent(copies)),
  );

  constructor(copies: readonly CopyRecord[], services: readonly Pick<Service, "id">[]) {
    this.all = copies;
    this.#byName = Map.groupBy(copies, ({ name }) => name);
    this.#serviceIds = new Set(services.map(({ id }) => id));
  }

  hasService(id: string): boolean {
    return this.#serviceIds.has(id);
  }

  copiesOf(name: string): readonly CopyRecord[] {
    return this.#byName.get(name) ?? [];
  }

  find(name: string, nodeId: string): CopyRecord | undefined {
    return groupByNode(this.copiesOf(name)).get(nodeId)?.[0];
  }

  currentOf(name: string): readonly CurrentCopy[] {
    return this.#findCurrent(this.copiesOf(name));
  }

  /** Returns the data that the name most plainly means: that of an existing service, if any has some. */
  meantBy(name: string): readonly CurrentCopy[] {
    const all = this.currentOf(name);
    const used = all.filter(({ record }) => this.hasService(record.serviceId));
    return used.length > 0 ? used : all;
  }

  statusOf(copy: CopyRecord): CopyStatus {
    return this.#judge(this.copiesOf(copy.name))(copy);
  }

  /** Returns the other copies that have all of this one's data. Only a move proves that. */
  successorsOf(copy: CopyRecord): readonly CopyRecord[] {
    if (!isLeftByMove(copy.state) || this.statusOf(copy) !== copy.state) return [];
    return this.currentOf(copy.name.replace(replacedName, ""))
      .flatMap(withRivals)
      .flatMap(({ onNodes }) => onNodes)
      .filter(({ dataId }) => dataId === copy.dataId);
  }

  /** Returns why removing the copy would lose data. A discarded copy counts, as the only way back from a wrong choice. */
  findLoss(
    copy: CopyRecord,
    { isUp, hasFiles = true, isModified, owner }: Evidence,
  ): string | undefined {
    const status = this.statusOf(copy);
    if (status === "missing" || status === "remote") return undefined;
    if (isLeftByMove(status)) {
      // No move has ended its use, as with a volume that was copied to another host by hand.
      if (copy.state === "current") return "it may have writes that the current copy lacks";
      if (isModified) return "it has been written to since its data was moved";
      if (this.successorsOf(copy).some(({ nodeId }) => isUp(nodeId))) return undefined;
      return "no node that is up has the current copy of its data";
    }
    const writer = (this.hasService(copy.serviceId) && copy.writer) || owner;
    if (writer && status !== "discarded") return `it holds the current data of ${writer}`;
    return hasFiles ? onlyCopy : undefined;
  }
}

function isLeftByMove(status: string): boolean {
  return status === "outdated" || status === "incoming";
}

/** Returns the part of the index that concerns these volumes. */
export function readVolumeIndex(state: SwarmState, ...names: readonly string[]): VolumeIndex {
  const copies = [...new Set(names.flatMap((it) => [it, it.replace(replacedName, "")]))].flatMap(
    (name) => [...listRecords(state, copyRecords, copyKeyPrefix(name)).values()],
  );
  const services = copies.flatMap(({ serviceId }) => state.get("service", serviceId) ?? []);
  return new VolumeIndex(copies, services);
}

/** Extends `VolumeIndex.findLoss` to the volumes that the index lacks. */
export function findVolumeLoss(
  state: SwarmState,
  { name, nodeId }: Pick<CopyRecord, "name" | "nodeId">,
  evidence: Evidence,
): string | undefined {
  if (stagingName.test(name)) return undefined;
  const index = readVolumeIndex(state, name);
  const copy = index.find(name, nodeId);
  const [owner] =
    listVolumeOwners(state, name).find(
      ([, it]) => it.nodeId === nodeId && state.get("service", it.serviceId),
    ) ?? [];
  if (copy !== undefined) return index.findLoss(copy, { ...evidence, owner });
  if (owner !== undefined) return `it holds the current data of ${owner}`;
  return evidence.hasFiles ? onlyCopy : undefined;
}

/** Returns the slots whose current data is in the volume, with their keys. */
export function listVolumeOwners(
  state: SwarmState,
  volume: string,
): readonly (readonly [string, SlotRecord])[] {
  return [...listRecords(state, slotRecords)].filter(([key, slot]) =>
    slot.volumes.some((source) =>
      source.includes("{{") ? toPattern(source, key, slot).test(volume) : source === volume,
    ),
  );
}

/** Templates that the record cannot expand match any text. */
function toPattern(source: string, key: string, record: SlotRecord): RegExp {
  const known: Readonly<Record<string, string>> = {
    "{{.Task.Slot}}": String(record.slot),
    "{{.Service.Name}}": key.slice(0, key.lastIndexOf(".")),
    "{{.Service.ID}}": record.serviceId,
  };
  const parts = source.split(/(\{\{.*?\}\})/).map((part) => {
    const text = part.startsWith("{{") ? known[part.replaceAll(" ", "")] : part;
    return text?.replace(/\W/g, "\\$&") ?? ".*";
  });
  return new RegExp(`^${parts.join("")}$`);
}

/** Whether a service, even a removed one, or an import has put the data there, as opposed to a standalone container. */
export function isSwarmData({ name, serviceId, usedBy }: CopyRecord): boolean {
  return serviceId !== "" || usedBy === "volume import" || replacedName.test(name);
}
