// The leader's job planners, each with the simulated counterpart of its I/O.
import { Autoscaler } from "../../../packages/swarmd/src/core/autoscale/autoscaler.ts";
import { BackupSchedule } from "../../../packages/swarmd/src/core/backup/backup-schedule.ts";
import {
  lockDelayMs,
  VolumeManager,
} from "../../../packages/swarmd/src/core/csi/volume-manager.ts";
import { CertificateOrders } from "../../../packages/swarmd/src/core/gateway/certificate-orders.ts";
import { Random } from "../engine/random.ts";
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
      (call, run) => storage.ask({ call, run }),
    ),
    createUsageHost(manager),
    createBackupHost(manager),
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
    () => new BackupSchedule(),
    (_job, run) => {
      const { backups } = options.checks;
      const path = backups.sawStart(manager);
      run.finish(random.between(10, backupMsMax), () => {
        if (random.chance(backupFailureShare)) return { error: "the disk is full" };
        backups.sawSaved(path);
        return { nodeId, path };
      });
    },
  );
}
