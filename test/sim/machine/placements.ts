// The operator's services with affinity rules, a zone limit and strategies, which it updates, scales and rebalances.
import { rebalanceRecords } from "../../../packages/spec/src/placement/index.ts";
import { rebalance } from "../../../packages/swarmd/src/core/control/rebalance.ts";
import { findRecord } from "../../../packages/swarmd/src/core/records/records.ts";
import type { ReadView } from "../../../packages/swarmd/src/core/store/types.ts";
import { zoneSlotsMax } from "../check/placement-check.ts";
import { Random } from "../engine/random.ts";
import {
  deploy,
  find,
  findTrouble,
  type Kind,
  NamedServices,
  type Submit,
  update,
} from "./named-services.ts";

/** Only agents have a zone. A demoted manager is a worker that runs nothing. */
const onAgents = "engine.labels.zone==zone-*";
const startFirst = {
  parallelism: 2,
  monitor: { seconds: 1, nanos: 0 },
  order: "START_FIRST",
  failureAction: "CONTINUE",
} as const;
const byZone = {
  placement: { preferences: [{ spread: { spreadDescriptor: "engine.labels.zone" } }] },
};

const kinds: Readonly<Record<string, Kind>> = {
  apart: { update: startFirst, policies: { affinity: `${onAgents},service!=apart` } },
  shy: {
    update: startFirst,
    policies: { affinity: `${onAgents},service!=/^apa/`, strategy: "random" },
  },
  capped: { update: startFirst, task: byZone, policies: { "zone-max": String(zoneSlotsMax) } },
  even: {
    update: { ...startFirst, order: "STOP_FIRST" },
    policies: { affinity: `${onAgents},service!=~shy` },
  },
};

export class Placements {
  readonly #random: Random;
  readonly #services: NamedServices;
  /** At their largest, the services leave no spare node or zone, so a replacement must fit beside the task it replaces. */
  readonly #replicasMax: Readonly<Record<string, number>>;
  #versionsCount = 0;

  constructor(seed: number, agentsCount: number, submit: Submit) {
    this.#random = new Random(seed, "placements");
    this.#services = new NamedServices(submit);
    this.#replicasMax = { apart: agentsCount - 1, shy: 1, capped: 2 * zoneSlotsMax, even: 8 };
  }

  change(): void {
    this.#versionsCount += 1;
    for (const [name, kind] of Object.entries(kinds)) {
      const replicasMax = this.#replicasMax[name] ?? 0;
      if (this.#versionsCount === 1) {
        this.#services.create(name, { ...kind, replicated: { replicas: replicasMax } });
        continue;
      }
      const action = this.#random.pick(["deploy", "scale", "rebalance"] as const);
      const replicas = this.#random.chance(0.5) ? replicasMax : this.#random.whole(0, replicasMax);
      const image = `release:${this.#versionsCount}`;
      this.#services.request(action, name, (service, tx, context) => {
        if (action === "rebalance") return rebalance({ serviceIds: [service.id] }, tx);
        return (
          action === "deploy"
            ? deploy(service, image)
            : update(service, { replicated: { replicas } })
        )(tx, context);
      });
    }
  }

  /** Returns what has not converged yet, or undefined if everything has. */
  findTrouble(view: ReadView, agents: readonly string[]): string | undefined {
    for (const service of Object.keys(kinds).flatMap((name) => find(view, name) ?? [])) {
      const isMoving = findRecord(view, rebalanceRecords, service.id)?.state === "running";
      const trouble = isMoving ? "is being rebalanced" : findTrouble(view, service, agents);
      if (trouble !== undefined) return `${service.spec.annotations.name} ${trouble}`;
    }
    return undefined;
  }

  rebalanceAll(): void {
    this.#services.request("rebalance all with", "even", (_, tx) =>
      rebalance({ serviceIds: Object.keys(kinds).flatMap((name) => find(tx, name)?.id ?? []) }, tx),
    );
  }

  /** Describes each service whose last rebalance has moved a task or has not finished well. */
  listUnbalanced(view: ReadView): readonly string[] {
    return Object.keys(kinds).flatMap((name) => {
      const record = findRecord(view, rebalanceRecords, find(view, name)?.id ?? "");
      return record?.state === "done" && record.movesCount === 0
        ? []
        : [`${name}: ${JSON.stringify(record)}`];
    });
  }

  removeAll(): void {
    for (const name of Object.keys(kinds)) this.#services.remove(name);
  }
}
