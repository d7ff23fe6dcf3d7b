// The leader's job planners, each with the simulated counterpart of its I/O.

import { Autoscaler } from "../../../packages/swarmd/src/core/autoscale/autoscaler.ts";
import { SnapshotSchedule } from "../../../packages/swarmd/src/core/backups/snapshot-schedule.ts";
import {
  lockDelayMs,
  VolumeManager,
} from "../../../packages/swarmd/src/core/csi/volume-manager.ts";
import { CertificateOrders } from "../../../packages/swarmd/src/core/gateway/certificate-orders.ts";
import { planCapacity } from "../../../packages/swarmd/src/core/node-groups/capacity-plan.ts";
import { NodeGroupPlanner } from "../../../packages/swarmd/src/core/node-groups/node-group-planner.ts";
import { Planner } from "../../../packages/swarmd/src/core/plan/planner.ts";
import { Random } from "../engine/random.ts";
import { hashText } from "./cloud.ts";
import { type AnyJobHost, JobHost } from "./job-host.ts";
import { demandAt, elastic, hasMetricsAt, spreadLoad } from "./load.ts";
import type { SimManager } from "./manager.ts";

const usageMsMax = 3000;
const backupMsMax = 2500;
const backupFailureShare = 0.2;

export function createJobHosts(manager: SimManager): readonly AnyJobHost[] {
  const { authority, storage } = manager.options;
  const keys = { wallNow: () => manager.now(), createKey: manager.ids };
  return [
    new JobHost(
      manager,
      "volumes",
      (now) => new VolumeManager(now + lockDelayMs),
      (call, run) =>
        manager.core.store.readFresh((confirmed) => {
          if (confirmed.ok) storage.ask({ call, run });
          else run.finish(1, () => ({ ok: false, message: confirmed.message }));
        }),
    ),
    createUsageHost(manager),
    createBackupHost(manager),
    createGroupHost(manager),
    new JobHost(
      manager,
      "certificates",
      () => new CertificateOrders(keys),
      (job, run) => authority.ask(job, run),
    ),
  ];
}

/** Answers from the simulated load, where the real manager asks the nodes. */
function createUsageHost(manager: SimManager): AnyJobHost {
  const { seed, world } = manager.options;
  const random = new Random(seed, `${manager.name} usage`);
  return new JobHost(
    manager,
    "autoscale",
    () => new Autoscaler(),
    ({ serviceIds }, run) =>
      run.finish(random.between(1, usageMsMax), () => {
        const noise = random.between(1 - elastic.noise, 1 + elastic.noise);
        const cores = demandAt(world.nowMs) * elastic.coresPerReplica * noise;
        const tasks = hasMetricsAt(world.nowMs)
          ? serviceIds.flatMap((id) => spreadLoad(manager.view(), id, cores))
          : [];
        return { tasks, unavailable: [] };
      }),
  );
}

function createBackupHost(manager: SimManager): AnyJobHost {
  const { epoch, nodeId, options } = manager;
  const random = new Random(options.seed, `${manager.name} backups ${epoch}`);
  return new JobHost(
    manager,
    "backups",
    () => new SnapshotSchedule(),
    (_job, run) => {
      const { backups } = options.checks;
      const path = backups.sawStart(manager);
      run.finish(random.between(10, backupMsMax), () => {
        if (random.chance(backupFailureShare)) return { error: "the disk is full" };
        backups.sawSaved(manager, path);
        return { nodeId, path };
      });
    },
  );
}

function createGroupHost(manager: SimManager): AnyJobHost {
  const { cloud, seed } = manager.options;
  const random = new Random(seed, `${manager.name} groups ${manager.epoch}`);
  const ids = (): string => hashText(manager.ids());
  const options = {
    ids,
    hash: hashText,
    wallNow: () => manager.now(),
    findCertificateExpiry: () => undefined,
    randomBytes: (length: number) => Uint8Array.from({ length }, () => random.whole(0, 255)),
  };
  return new JobHost(
    manager,
    "node groups",
    () => new NodeGroupPlanner(options),
    (job, run) => {
      const { store } = manager.core;
      if (job.kind === "report") {
        manager.later(random.between(1, 500), "volume report", () =>
          store.write(
            manager.now(),
            (tx) => cloud.report(tx, job.node.id),
            (outcome) => run.finish(1, () => (outcome.ok ? {} : { error: outcome.message })),
          ),
        );
      } else if (job.kind === "grow" || job.kind === "shrink") {
        const work = planCapacity(
          new Planner(store.fork(), { ids, now: manager.now(), serviceIds: [] }),
          job,
        );
        let step = work.next();
        while (!step.done) step = work.next();
        const names = step.value;
        run.finish(random.between(1, 2000), () => ({ names }));
      } else cloud.ask(job, run);
    },
  );
}
