// Brings the arguments of a gateway that an earlier release has enabled up to date. Reads nodes, and writes the spec of
// the gateway's service like a client, whose later update takes precedence.
import type { Service } from "@swarmkit/proto/types";
import { isUpdatePaused, isUpdateUnderWay } from "@swarmkit/spec";
import { upgradeArguments } from "@swarmkit/spec/gateway";
import type { Millis } from "../lib/time.ts";
import { findGateway, listOlderGatewayNodes } from "../records/gateway.ts";
import { recordRevision } from "../records/revisions.ts";
import type { Component } from "../store/component.ts";
import type { Batch, Commit, WriteTransaction } from "../store/types.ts";

export class GatewayUpgrader implements Component {
  readonly name = "gateway-upgrader";

  start(store: Batch, now: Millis): void {
    const service = findGateway(store);
    // Until the last node is upgraded, another proxy may be restarting with its host.
    if (service !== undefined && isDue(service) && listOlderGatewayNodes(store).length === 0)
      store.update((transaction) => upgrade(transaction, now));
  }

  handle({ events }: Commit, store: Batch, now: Millis): void {
    if (events.some(({ table }) => table === "node" || table === "service")) this.start(store, now);
  }

  tick(): void {}

  nextDeadline(): undefined {
    return undefined;
  }
}

/** A rollback is not undone, or a failing update would repeat forever. */
function isDue(service: Service): boolean {
  const args = service.spec.task.container?.args ?? [];
  if (upgradeArguments(args) === args) return false;
  const isRolledBack = service.updateStatus?.state === "ROLLBACK_COMPLETED";
  return !isRolledBack && !isUpdateUnderWay(service) && !isUpdatePaused(service);
}

function upgrade(transaction: WriteTransaction, now: Millis): void {
  const service = findGateway(transaction);
  const old = service?.spec.task.container;
  if (service === undefined || old === undefined) return;
  const container = { ...old, args: upgradeArguments(old.args) };
  const spec = { ...service.spec, task: { ...service.spec.task, container } };
  recordRevision(transaction, service, { spec, cause: "upgrade", isRollback: false, now });
  transaction.update("service", {
    ...service,
    spec,
    specVersion: service.meta.version,
    previousSpec: service.spec,
    previousSpecVersion: service.specVersion,
    updateStatus: undefined,
  });
}
