// The operator's cron jobs and its services with canaries and hooks, and what it does to them.

import { isUpdatePaused } from "../../../packages/spec/src/index.ts";
import { cronRecords } from "../../../packages/spec/src/releases/index.ts";
import {
  pauseUpdate,
  promoteUpdate,
  resumeUpdate,
  runJob,
} from "../../../packages/swarmd/src/core/control/releases.ts";
import { findRecord } from "../../../packages/swarmd/src/core/records/records.ts";
import type { ReadView } from "../../../packages/swarmd/src/core/store/types.ts";
import type { ReleaseCheck } from "../check/release-check.ts";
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
  readonly #services: NamedServices;
  #versionsCount = 0;

  constructor(seed: number, check: ReleaseCheck, submit: Submit) {
    this.#random = new Random(seed, "releases");
    this.#check = check;
    this.#services = new NamedServices(submit);
  }

  change(): void {
    if (this.#versionsCount === 0) {
      this.#versionsCount = 1;
      for (const [name, kind] of Object.entries({ ...cronJobs, ...gated }))
        this.#services.create(name, kind);
      return;
    }
    for (const name of Object.keys(gated)) this.#act(name, this.#random.pick(actions));
    this.#services.request("run", this.#random.pick(Object.keys(cronJobs)), ({ id }, tx, context) =>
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
    for (const name of Object.keys(cronJobs)) this.#services.remove(name);
  }

  removeAll(): void {
    for (const name of Object.keys({ ...cronJobs, ...gated })) this.#services.remove(name);
  }

  #act(name: string, action: (typeof actions)[number], force = this.#random.chance(0.3)): void {
    this.#versionsCount += 1;
    const image = `release:${this.#versionsCount}`;
    const replicas = this.#random.whole(0, 6);
    this.#services.request(action, name, (service, tx, context) => {
      const { id: serviceId, spec } = service;
      switch (action) {
        case "deploy":
          return deploy(service, image)(tx, context);
        case "scale":
          return update(service, { replicated: spec.replicated && { replicas } })(tx, context);
        case "roll back":
          return update(service, {}, "PREVIOUS")(tx, context);
        case "pause":
          return pauseUpdate({ serviceId }, tx, context);
        case "resume":
          return resumeUpdate({ serviceId }, tx, context);
        case "promote":
          this.#check.sawPromotion(service);
          return promoteUpdate({ serviceId, force, otherServiceIds: [] }, tx, context);
      }
    });
  }
}
