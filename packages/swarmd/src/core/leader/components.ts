import { ClaimKeeper } from "../access/claim-keeper.ts";
import { Allocator, type AllocatorOptions } from "../allocator/allocator.ts";
import { IdentityKeeper } from "../allocator/identity-keeper.ts";
import { KeyManager } from "../allocator/key-manager.ts";
import { JoinTokenReaper } from "../ca/join-token-reaper.ts";
import { PendingNodeReaper } from "../ca/pending-node-reaper.ts";
import { RootRotator, type RootRotatorOptions } from "../ca/root-rotator.ts";
import { DownNodeReaper, type DownNodeReaperOptions } from "../control/down-node-reaper.ts";
import { DeploymentMonitor } from "../deployments/deployment-monitor.ts";
import { ImageCollector } from "../images/image-collector.ts";
import type { IdSource } from "../lib/ids.ts";
import { ConstraintEnforcer } from "../orchestrator/constraint-enforcer/constraint-enforcer.ts";
import { CopyTracker } from "../orchestrator/local-data/copy-tracker.ts";
import { SlotRecorder } from "../orchestrator/local-data/slot-recorder.ts";
import { VolumeNamer } from "../orchestrator/local-data/volume-namer.ts";
import { Orchestrator } from "../orchestrator/orchestrator.ts";
import {
  ReleaseManager,
  type ReleaseManagerOptions,
} from "../orchestrator/releases/release-manager.ts";
import { LeaseReaper } from "../orchestrator/run-reaper/lease-reaper.ts";
import { RunReaper } from "../orchestrator/run-reaper/run-reaper.ts";
import { TaskReaper } from "../orchestrator/task-reaper/task-reaper.ts";
import { VolumeEnforcer } from "../orchestrator/volume-enforcer/volume-enforcer.ts";
import type { RebalancerOptions } from "../scheduler/rebalance/rebalancer.ts";
import { Scheduler } from "../scheduler/scheduler.ts";
import type { Component } from "../store/component.ts";

export interface ComponentOptions
  extends AllocatorOptions,
    DownNodeReaperOptions,
    RebalancerOptions,
    ReleaseManagerOptions,
    RootRotatorOptions {
  readonly ids: IdSource;
}

/**
 * Creates the leader's components, in the order in which they see each commit. A service first gets its network
 * resources, then its tasks, which are allocated as they are created and then scheduled. Components unrelated to tasks
 * come last.
 */
export function createComponents(options: ComponentOptions): readonly Component[] {
  return [
    ...createTaskComponents(options),
    new KeyManager(options),
    new PendingNodeReaper(),
    new JoinTokenReaper(options.wallNow),
    new RootRotator(options),
    new DownNodeReaper(options),
    new ImageCollector(),
    new LeaseReaper(),
    new DeploymentMonitor(),
    new ClaimKeeper(),
  ];
}

/** The components that decide which tasks run where. */
export function createTaskComponents(
  options: AllocatorOptions & ReleaseManagerOptions & RebalancerOptions,
): readonly Component[] {
  const allocator = new Allocator(options);
  return [
    // Records what a replica has before the allocator gives it to the next task.
    new IdentityKeeper(),
    allocator,
    // Adopts the slot records of an older leader before they are rewritten.
    new CopyTracker(),
    new VolumeNamer(),
    // Records where a failed task has left its data before its replacement exists.
    new SlotRecorder(),
    new Orchestrator({
      newTaskId: options.ids,
      addTask: (task, store, now) => allocator.addTask(task, store, now),
    }),
    // Judges a run after the orchestrator has had the chance to retry its failed task.
    new ReleaseManager(options),
    new ConstraintEnforcer(),
    new VolumeEnforcer(),
    new TaskReaper(),
    new RunReaper(),
    new Scheduler(allocator.nodeAddresses, options),
  ];
}
