// Connects this node's local volumes to the agent's tasks and to its manager.

import type { Task } from "@swarmkit/proto/types";
import { isHeld } from "@swarmkit/spec/local-data";
import { writesLocalData } from "@swarmkit/spec/local-data-operations";
import { readKeepLabel } from "../../../core/container/keep-volumes.ts";
import type { Clock } from "../../base/clock.ts";
import { messageOf } from "../../base/message-of.ts";
import type { OpenRepository } from "../../base/tree-repository.ts";
import type { DirectLinks } from "../../grpc/direct-links.ts";
import type { VolumeGuard } from "../agent/controller-runner.ts";
import type { ExchangeTarget } from "../agent/exchange-target.ts";
import { ExecutorError } from "../executor/port.ts";
import type { NameKeeper, VolumeKeeper } from "../executor/volume-engine.ts";
import { AnonymousVolumes } from "./anonymous-volumes.ts";
import { CopyReporter } from "./copy-reporter.ts";
import { DirectoryGuard } from "./directory-guard.ts";
import type { Disk } from "./disk.ts";
import { EmptiedData, type EmptiedDataOptions } from "./emptied-data.ts";
import { LastMountsFile } from "./last-mounts.ts";
import { admitLinkedPaths } from "./linked-writers.ts";
import { LoanGuard } from "./loan-guard.ts";
import { LocalVolumes } from "./local-volumes.ts";
import { MoveVolumes, sweepStaging } from "./staging-sweeper.ts";
import { takeOverVolumes } from "./take-over.ts";
import { UnsavedData } from "./unsaved-data.ts";
import { volumeTarget } from "./volume-connection.ts";
import { isTrackedVolume } from "./volume-markers.ts";

export interface NodeVolumesOptions extends EmptiedDataOptions {
  readonly disk: Disk;
  readonly keeper?: VolumeKeeper | undefined;
  readonly names?: NameKeeper | undefined;
  readonly openRepository?: OpenRepository | undefined;
  readonly links?: DirectLinks | undefined;
  readonly tasks: () => readonly Task[];
  readonly hostname: () => string;
  readonly clock: Clock;
}

export interface NodeVolumes {
  readonly target: ExchangeTarget;
  readonly reporter: CopyReporter;
  readonly guard: VolumeGuard;
  /** Called when a volume may have changed, or without a name when any may have. */
  changed(name: string | undefined): void;
}

export function createNodeVolumes(options: NodeVolumesOptions): NodeVolumes {
  const { engine } = options;
  const volumes: LocalVolumes = new LocalVolumes({
    ...options,
    sweep: (staging, use) =>
      void sweepStaging(staging, use, {
        ...options,
        engine: {
          findVolume: (name, callSignal) => engine.findVolume(name, callSignal),
          removeVolume: (name, callSignal) => volumes.removeStaging(name, callSignal),
        },
        findLease: () => volumes.scratchLease,
      }),
    reports: {
      report: () => reporter.report(),
      changed: () => reporter.changed(),
      examine: (taskIds, signal) => anonymous.examineProtected(taskIds, signal),
      foundLocal: (path) =>
        directories.include(directories.localPaths[path] === false ? [path] : []),
    },
  });
  const { markers } = volumes;
  const directories = new DirectoryGuard({ ...options, changed: () => reporter.changed() });
  const anonymous: AnonymousVolumes = new AnonymousVolumes(volumes, options);
  const lastMounts = new LastMountsFile(volumes, options.log);
  const unsaved = new UnsavedData(options.tasks);
  const reporter: CopyReporter = new CopyReporter({
    ...options,
    listImageVolumes: () => anonymous.listUnknown(),
    listUnsaved: () => unsaved.list(),
    lastMounts,
    markers,
    directories,
  });
  return {
    target: volumeTarget(volumes, {
      ...options,
      checkFilled: (name) => anonymous.checkFilled(name),
    }),
    reporter,
    guard: createGuard({ volumes, directories, anonymous, lastMounts, reporter, unsaved }, options),
    changed: (name) => {
      if (name === undefined || isTrackedVolume(name)) reporter.changed();
    },
  };
}

interface Parts {
  readonly volumes: LocalVolumes;
  readonly directories: DirectoryGuard;
  readonly anonymous: AnonymousVolumes;
  readonly lastMounts: LastMountsFile;
  readonly reporter: CopyReporter;
  readonly unsaved: UnsavedData;
}

function writesData(task: Task): boolean {
  return writesLocalData(task.spec, readKeepLabel(task) !== undefined);
}

function createGuard(parts: Parts, options: NodeVolumesOptions): VolumeGuard {
  const { anonymous, directories, lastMounts, reporter, unsaved, volumes } = parts;
  const { clock } = options;
  const { markers } = volumes;
  const emptied = new EmptiedData(parts, options);
  const lookAgain = (task: Task): void => {
    const kept = anonymous.withKept(task);
    void emptied.note(kept);
    if (writesData(kept)) reporter.changed();
  };
  const loans = new LoanGuard(options);
  const moves = new MoveVolumes(markers, options);
  return {
    redirect: (task) => anonymous.redirect(task),
    prepare: (task, callSignal, create, remove) =>
      markers.prepare(task, callSignal, async (missing) => {
        await loans.admit(task);
        await directories.admit(task);
        await emptied.admit(task);
        // The engine finishes `create` even if it is canceled, so the sweep begins first.
        if (isHeld(task)) void moves.sweep(task, missing, remove);
        return create();
      }),
    // The engine's mount event then triggers the report.
    start: async (task, callSignal) => {
      await loans.admit(task);
      await directories.admit(task);
      await admitLinkedPaths(options, task, callSignal);
      moves.started(task.id);
      const kept = await anonymous.admit(task, callSignal);
      await emptied.admit(kept);
      await takeOverVolumes(volumes, kept, callSignal);
      await markers.start(kept, clock.now(), callSignal);
      await emptied.note(kept, { isStarting: true });
      // Until the leader knows of an image's volume, it would replace the task on any node.
      if (anonymous.listUnknown().some(({ taskId }) => taskId === task.id))
        await reporter.report().catch((error: unknown) => {
          const why = `cannot report the volumes of the task's image: ${messageOf(error)}`;
          throw new ExecutorError("unavailable", why);
        });
      await directories.noteStart(task);
    },
    watch: (task, exit, findUnsaved) => {
      void directories.watch(task, exit);
      const watching = { clock, changed: () => lookAgain(task) };
      void anonymous.watch(task).then(() => {
        void lastMounts.note(anonymous.withKept(task));
        if (findUnsaved)
          void unsaved
            .watch(anonymous.withKept(task), exit, findUnsaved)
            .then((has) => has && reporter.changed());
        return markers.watch(anonymous.withKept(task), exit, watching);
      });
    },
    stopping: (taskId) => anonymous.examineStopping(taskId),
    stopped: async (task) => {
      lookAgain(task);
      if (writesData(anonymous.withKept(task))) await reporter.confirmEmpty();
    },
    release: (taskId) => anonymous.release(taskId),
  };
}
