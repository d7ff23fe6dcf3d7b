// Applies the swarm's log limits to containers: rotation when they are created, and archiving before they are removed.
import type { LogSource, Task } from "@swarmkit/proto/types";
import { otherMarkers } from "@swarmkit/spec/labels";
import { isPod } from "@swarmkit/spec/pods";
import { stackLabel } from "@swarmkit/spec/stack";
import type { ContainerCreateOptions, ContainerInspectInfo, HostConfig } from "dockerode";
import { toLogSource } from "../../../../core/log-search/sources.ts";
import { type LogKeeper, wholeLog } from "../../executor/port.ts";
import { taskLabels } from "../container-config.ts";
import type { Engine } from "../engine.ts";
import type { EngineSetup } from "../engine-info.ts";
import { readContainerRecords } from "./container-logs.ts";

/** The only built-in driver whose files grow without limit by default. */
const driver = "json-file";
const filesDefault = 5;

/** Bounds the time to archive a log that was never rotated. The API can limit only the lines. */
const archivedPart = { ...wholeLog, bytesMax: 2 * 2 ** 30, linesMax: 2_000_000 };

type LogOptions = Readonly<Record<string, string>>;

export class LogRetention {
  /** Without a keeper, logs are neither rotated nor archived. */
  keeper: LogKeeper | undefined;
  readonly #engine: Engine;
  /** The engine has a new setup after each restart. */
  readonly #defaults = new WeakMap<EngineSetup, Promise<LogOptions>>();

  constructor(engine: Engine) {
    this.#engine = engine;
  }

  /** Returns the settings to add to the task's container. Empty if the service or the engine limits the log. */
  async rotation(
    task: Task,
    config: ContainerCreateOptions,
  ): Promise<Pick<HostConfig, "LogConfig">> {
    const bytesMax = this.keeper?.limits.taskBytesMax ?? 0;
    const { name, options: own = {} } = task.logDriver ?? {};
    if (bytesMax === 0 || "max-size" in own) return {};
    const setup = await this.#engine.setup();
    if ((name || setup.LoggingDriver) !== driver) return {};
    // The engine's options apply only to its default driver.
    const defaults =
      setup.LoggingDriver === driver ? await this.#readDefaults(setup, task, config) : {};
    if ("max-size" in defaults) return {};
    const files = own["max-file"] ?? defaults["max-file"] ?? String(filesDefault);
    const fileBytes = Math.ceil(bytesMax / (Number(files) || 1));
    const Config = { ...own, "max-file": files, "max-size": String(fileBytes) };
    return { LogConfig: { Type: driver, Config } };
  }

  /** Saves the log of a stopped container. An orphaned container has no task. */
  async archive(info: ContainerInspectInfo, task?: Task, signal?: AbortSignal): Promise<void> {
    if (this.keeper === undefined) return;
    if (info.State.Status === "created" || info.HostConfig.LogConfig?.Type === "none") return;
    const labels = task === undefined || isPod(task.spec) ? info.Config.Labels : {};
    const container = labels[otherMarkers.member] ?? labels[otherMarkers.mainMember] ?? "";
    await this.keeper.save(
      task === undefined ? describeOrphan(info, container) : toLogSource(task, container),
      (reading) => readContainerRecords(this.#engine, info, archivedPart, reading),
      signal,
    );
  }

  async #readDefaults(
    setup: EngineSetup,
    task: Task,
    config: ContainerCreateOptions,
  ): Promise<LogOptions> {
    const shared = this.#defaults.get(setup);
    // Another task's probe can fail because of its image.
    if (shared !== undefined)
      return await shared.catch(() => this.#readDefaults(setup, task, config));
    const probing = this.#probe(task, config).catch((error: unknown) => {
      this.#defaults.delete(setup);
      throw error;
    });
    this.#defaults.set(setup, probing);
    return await probing;
  }

  /** The API shows the engine's `log-opts` only in the containers that it creates. This one is never started. */
  async #probe({ nodeId }: Task, { Image }: ContainerCreateOptions): Promise<LogOptions> {
    const engine = this.#engine;
    const name = `swarmkit-log-probe-${nodeId}`;
    // A crash may have left one.
    await engine.removeContainer(name);
    await engine.createContainer({
      name,
      Image,
      Cmd: ["true"],
      HostConfig: { NetworkMode: "none" },
    });
    const info = await engine.findContainer(name);
    await engine.removeContainer(name);
    return info?.HostConfig.LogConfig?.Config ?? {};
  }
}

function describeOrphan(
  { Config: { Labels }, Created }: ContainerInspectInfo,
  container: string,
): LogSource {
  const [, slot = 0] = /\.(\d{1,15})\.[^.]+$/.exec(Labels[taskLabels.taskName] ?? "") ?? [];
  return {
    taskId: Labels[taskLabels.taskId] ?? "",
    nodeId: Labels[taskLabels.nodeId] ?? "",
    serviceId: Labels[taskLabels.serviceId] ?? "",
    serviceName: Labels[taskLabels.serviceName] ?? "",
    slot: Number(slot),
    container,
    ownerId: "",
    stack: Labels[stackLabel] ?? "",
    createdAtMs: Date.parse(Created),
  };
}
