// Deliberate bugs in the removal of down nodes, the collection of images and the ordering of certificates.
import type { Node, Service } from "../../packages/proto/gen/types.ts";
import { certificateRecords } from "../../packages/spec/src/gateway/index.ts";
import { DownNodeReaper } from "../../packages/swarmd/src/core/control/down-node-reaper.ts";
import { ImageCollector } from "../../packages/swarmd/src/core/images/image-collector.ts";
import type { Batch, TableName } from "../../packages/swarmd/src/core/store/types.ts";
import { noFaults, type PlantedBug, replace } from "./planted-bug.ts";
import type { RunConfig } from "./run-config.ts";

/** The earlier phases are as short as possible. */
const maintenance: Partial<RunConfig> = {
  ...noFaults,
  faultsMs: 1000,
  managersCount: 3,
  hasServices: false,
  hasMaintenance: true,
};

/** Returns a store whose reads, also in transactions, show each object of one table as `distort` returns it. */
function distorted<T>(store: Batch, name: TableName, distort: (object: T) => T): Batch {
  const wrap = <View extends object>(view: View): View =>
    new Proxy(view, {
      get:
        (target, method) =>
        (first: unknown, ...rest: unknown[]) => {
          const call = (...given: unknown[]) =>
            Reflect.get(target as object, method).apply(target, given);
          if (typeof first === "function") return call((tx: object) => first(wrap(tx)));
          const result = call(first, ...rest);
          if (first !== name || result === undefined) return result;
          if (method === "find") return result.map(distort);
          return method === "get" ? distort(result) : result;
        },
    });
  return wrap(store);
}

export const maintenanceBugs: readonly PlantedBug[] = [
  {
    title: "the image that a service would roll back to is collected",
    breaks: ["images in use"],
    seedsMax: 20,
    config: maintenance,
    spoil: () => {
      const { tick } = ImageCollector.prototype;
      const forget = (service: Service): Service => ({ ...service, previousSpec: undefined });
      function careless(this: ImageCollector, store: Batch, now: number): void {
        tick.call(this, distorted(store, "service", forget), now);
      }
      return replace(ImageCollector.prototype, "tick", { value: careless });
    },
  },
  {
    title: "a node that was down at an earlier check is removed although it has returned",
    breaks: ["down nodes"],
    seedsMax: 20,
    config: maintenance,
    spoil: () => {
      const { tick } = DownNodeReaper.prototype;
      const memories = new WeakMap<DownNodeReaper, Map<string, Node>>();
      function unforgiving(this: DownNodeReaper, store: Batch, now: number): void {
        const down = memories.get(this) ?? new Map<string, Node>();
        memories.set(this, down);
        for (const node of store.find("node", { by: "all" }))
          if (node.status.state === "DOWN") down.set(node.id, node);
        tick.call(
          this,
          distorted(store, "node", (node: Node) => down.get(node.id) ?? node),
          now,
        );
      }
      return replace(DownNodeReaper.prototype, "tick", { value: unforgiving });
    },
  },
  {
    title: "the URL of a certificate order is not stored, so the next leader orders again",
    breaks: ["one order"],
    seedsMax: 50,
    config: maintenance,
    spoil: () => {
      const { write } = certificateRecords;
      // The record must still change, because the order continues at its commit.
      const forget: typeof write = (key, record) =>
        write(key, { ...record, orderUrl: "", problem: record.orderUrl || record.problem });
      return replace(certificateRecords, "write", { value: forget });
    },
  },
];
