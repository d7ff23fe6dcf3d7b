// The operator's cron jobs and its services with canaries and hooks, and what it does to them.

import type { DeepPartial, Service, ServiceSpec } from "../../../packages/proto/gen/types.ts";
import { getCodec } from "../../../packages/proto/src/index.ts";
import {
  isTerminal,
  isUpdatePaused,
  isUpdateUnderWay,
  isWanted,
} from "../../../packages/spec/src/index.ts";
import { cronRecords } from "../../../packages/spec/src/releases/index.ts";
import type { ControlContext } from "../../../packages/swarmd/src/core/control/context.ts";
import {
  pauseUpdate,
  promoteUpdate,
  resumeUpdate,
  runJob,
} from "../../../packages/swarmd/src/core/control/releases.ts";
import {
  createService,
  removeService,
  updateService,
} from "../../../packages/swarmd/src/core/control/services.ts";
import { type Outcome, succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import { findRecord } from "../../../packages/swarmd/src/core/store/records.ts";
import type { ReadView, WriteTransaction } from "../../../packages/swarmd/src/core/store/types.ts";
import { aService } from "../../../packages/swarmd/src/testing/builders.ts";
import { toPolicyLabels } from "../../../packages/swarmd/src/testing/stateful-world.ts";
import type { ReleaseCheck } from "../check/release-check.ts";
import { Random } from "../engine/random.ts";

type Change = (tx: WriteTransaction, context: ControlContext) => Outcome<unknown>;
type Kind = DeepPartial<ServiceSpec> & { readonly policies: Readonly<Record<string, string>> };

const template = { replicated: { replicas: 0 } };
const cronJobs: Readonly<Record<string, Kind>> = {
  eager: { ...template, policies: { cron: "*/3 * * * * *", "cron-overlap": "allow" } },
  lone: {
    ...template,
    policies: { cron: "*/2 * * * * *", "cron-timeout": "5s", "cron-history": "1" },
  },
  fresh: {
    ...template,
    policies: { cron: "*/4 * * * * *", "cron-overlap": "replace", "cron-tasks": "global" },
  },
};

const monitor = { seconds: 1, nanos: 0 };
const gated: Readonly<Record<string, Kind>> = {
  guarded: {
    replicated: { replicas: 4 },
    update: { parallelism: 2, monitor },
    policies: { "update-canary": "1", "pre-deploy": "migrate", "pre-deploy-timeout": "20s" },
  },
  careful: {
    replicated: { replicas: 4 },
    update: { parallelism: 2, monitor, order: "START_FIRST", failureAction: "ROLLBACK" },
    policies: { "update-canary": "2", "update-promote-after": "4s", "restart-max-delay": "4s" },
  },
  watchful: { global: {}, update: { parallelism: 2, monitor }, policies: { "update-canary": "1" } },
};

const actions = [
  "deploy",
  "deploy",
  "deploy",
  "scale",
  "pause",
  "resume",
  "promote",
  "promote",
  "roll back",
] as const;
/** A cron job that is further behind than this after the faults has stalled. */
const cronLagMsMax = 1000;

export class Releases {
  readonly #random: Random;
  readonly #check: ReleaseCheck;
  readonly #wish: (label: string, change: Change) => void;
  #versionsCount = 0;

  /** `wish` repeats a change until it succeeds. */
  constructor(seed: number, check: ReleaseCheck, wish: (label: string, change: Change) => void) {
    this.#random = new Random(seed, "releases");
    this.#check = check;
    this.#wish = wish;
  }

  change(): void {
    if (this.#versionsCount === 0) {
      this.#versionsCount = 1;
      for (const [name, kind] of Object.entries({ ...cronJobs, ...gated })) {
        this.#wish(`create ${name}`, (tx, context) =>
          find(tx, name)
            ? succeed(undefined)
            : createService({ spec: toSpec(name, kind) }, tx, context),
        );
      }
      return;
    }
    for (const name of Object.keys(gated)) this.#act(name, this.#random.pick(actions));
    this.#request("run", this.#random.pick(Object.keys(cronJobs)), ({ id }, tx, context) =>
      runJob({ serviceId: id }, tx, context),
    );
  }

  /** Releases whatever is held. Returns what has not converged yet, or undefined if everything has. */
  settle(view: ReadView, leaderNow: number, agents: readonly string[]): string | undefined {
    for (const name of Object.keys(cronJobs)) {
      const service = find(view, name);
      const nextAt = service && findRecord(view, cronRecords, service.id)?.nextAt;
      if (service !== undefined && (nextAt ?? 0) < leaderNow - cronLagMsMax)
        return `cron job ${name} has stalled`;
    }
    for (const service of Object.keys(gated).flatMap((name) => find(view, name) ?? [])) {
      const { name } = service.spec.annotations;
      if (isUpdatePaused(service)) {
        this.#act(name, "resume");
        this.#act(name, "promote", true);
      }
      const trouble = findTrouble(view, service, agents);
      if (trouble !== undefined) return `${name} ${trouble}`;
    }
    return undefined;
  }

  removeCronJobs(): void {
    for (const name of Object.keys(cronJobs)) this.#remove(name);
  }

  removeAll(): void {
    for (const name of Object.keys({ ...cronJobs, ...gated })) this.#remove(name);
  }

  #remove(name: string): void {
    this.#request("remove", name, ({ id }, tx) => removeService({ serviceId: id }, tx));
  }

  #act(name: string, action: (typeof actions)[number], force = this.#random.chance(0.3)): void {
    this.#versionsCount += 1;
    const image = `release:${this.#versionsCount}`;
    const replicas = this.#random.whole(0, 6);
    this.#request(action, name, (service, tx, context) => {
      const { id: serviceId, meta, spec } = service;
      const update = (
        parts: DeepPartial<ServiceSpec>,
        rollback: "NONE" | "PREVIOUS" = "NONE",
      ): Outcome<unknown> => {
        const request = {
          serviceId,
          serviceVersion: meta.version,
          spec: { ...spec, ...parts },
          rollback,
        };
        return updateService(getCodec("UpdateServiceRequest").create(request), tx, context);
      };
      switch (action) {
        case "deploy":
          return update({ task: { ...spec.task, container: { ...spec.task.container, image } } });
        case "scale":
          return update({ replicated: spec.replicated && { replicas } });
        case "roll back":
          return update({}, "PREVIOUS");
        case "pause":
          return pauseUpdate({ serviceId }, tx, context);
        case "resume":
          return resumeUpdate({ serviceId }, tx, context);
        case "promote":
          this.#check.sawPromotion(service);
          return promoteUpdate({ serviceId, force }, tx, context);
      }
    });
  }

  /** A request that does not fit the service's state is refused, and the operator accepts that. */
  #request(
    verb: string,
    name: string,
    change: (service: Service, ...rest: Parameters<Change>) => Outcome<unknown>,
  ): void {
    this.#wish(`${verb} ${name}`, (tx, context) => {
      const service = find(tx, name);
      const outcome = service && change(service, tx, context);
      return outcome?.ok === false && outcome.code !== "failed-precondition"
        ? outcome
        : succeed(undefined);
    });
  }
}

function find(view: ReadView, name: string): Service | undefined {
  return view.find("service", { by: "name", name })[0];
}

function toSpec(name: string, { policies, ...own }: Kind): ServiceSpec {
  const task = {
    container: { image: "release:1" },
    restart: { condition: "ANY", delay: { seconds: 1, nanos: 0 } },
    // Simulated managers have no agents.
    placement: { constraints: ["node.role==worker"] },
  } as const;
  return aService({
    spec: { annotations: { name, labels: toPolicyLabels(policies) }, task, ...own },
  }).spec;
}

function findTrouble(
  view: ReadView,
  service: Service,
  agents: readonly string[],
): string | undefined {
  const { replicated, task: wanted } = service.spec;
  const tasks = view
    .find("task", { by: "service", serviceId: service.id })
    .filter(({ status }) => !isTerminal(status.state))
    .filter(isWanted);
  // A demoted manager has no agent, so a global update waits for its task until the start timeout.
  if (replicated === undefined && tasks.some(({ nodeId }) => !agents.includes(nodeId)))
    return undefined;
  if (isUpdatePaused(service) || isUpdateUnderWay(service))
    return `has not finished: ${service.updateStatus?.message}`;
  const odd = tasks.find(
    ({ spec, status }) =>
      status.state !== "RUNNING" || spec.container?.image !== wanted.container?.image,
  );
  if (odd !== undefined)
    return `has task ${odd.id}, ${odd.status.state} with ${odd.spec.container?.image}`;
  return tasks.length === (replicated?.replicas ?? tasks.length)
    ? undefined
    : `has ${tasks.length} tasks`;
}
