// A client's view of all copy records.
import type { Service } from "@swarmkit/proto/types";
import type { CopyRecord } from "../records/volume-copies.ts";
import { type CopyStatus, findCopyStatus } from "./copy-status.ts";
import { type CurrentCopy, findCurrentCopies } from "./current-copies.ts";

export class VolumeIndex {
  readonly all: readonly CopyRecord[];
  readonly #byName: ReadonlyMap<string, readonly CopyRecord[]>;
  readonly #serviceIds: ReadonlySet<string>;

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
    return this.copiesOf(name).find((copy) => copy.nodeId === nodeId);
  }

  currentOf(name: string): readonly CurrentCopy[] {
    return findCurrentCopies(this.copiesOf(name), (id) => this.hasService(id));
  }

  /** Returns the data that the name most plainly means: that of an existing service, if any has some. */
  meantBy(name: string): readonly CurrentCopy[] {
    const all = this.currentOf(name);
    const used = all.filter(({ record }) => this.hasService(record.serviceId));
    return used.length > 0 ? used : all;
  }

  statusOf(copy: CopyRecord): CopyStatus {
    return findCopyStatus(copy, this.copiesOf(copy.name), this.currentOf(copy.name));
  }
}
