// Finds the Redis and Valkey servers of a protected task, and has them write their keys before a planned stop or a removal.

import type { Task } from "@swarmkit/proto/types";
import { isPod } from "@swarmkit/spec/pods";
import {
  planRedisSave,
  type RedisRequest,
  type RedisSave,
  redisExit,
  redisReached,
} from "@swarmkit/spec/redis";
import { wireTexts } from "@swarmkit/spec/text";
import { readKeepLabel } from "../../../../core/container/keep-volumes.ts";
import type { Millis } from "../../../../core/lib/time.ts";
import type { Clock } from "../../../base/clock.ts";
import { pause, waitAtMost } from "../../../base/pause.ts";
import { ExecutorError } from "../../executor/port.ts";
import type { Engine } from "../engine.ts";
import { type DataContainer, listDataContainers, lookDelaysMs } from "./data-containers.ts";

/** A server that takes longer to answer counts as unreachable. */
const answerMsMax: Millis = 10_000;
const saveMsMax: Millis = 30 * 60_000;
/** A stop cannot be canceled, so it returns this often to learn that its task has been deleted. */
const turnMsMax: Millis = 3000;
/** A removal cannot be refused, so the server gets only Docker's default grace period. */
const removalMsMax: Millis = 10_000;
/** Each attempt forks the server, and fills what is left of its disk. */
const retryMs: Millis = 5000;
const outputCharactersMax = 500;

export class RedisServers {
  readonly #engine: Engine;
  readonly #clock: Clock;
  readonly #closing = new AbortController();
  #saving: Promise<void> | undefined;
  #isSaved = false;
  #failure: { readonly why: string; readonly at: Millis } | undefined;

  constructor({ clock, engine }: { readonly clock: Clock; readonly engine: Engine }) {
    this.#engine = engine;
    this.#clock = clock;
  }

  /** See `Controller.findUnsaved`. */
  async findUnsaved(task: Task, signal: AbortSignal): Promise<readonly string[]> {
    let wasUnreachable = false;
    for (const delayMs of readKeepLabel(task) === undefined ? [] : lookDelaysMs) {
      if (delayMs > 0) await pause(this.#clock, delayMs, signal);
      if (signal.aborted) break;
      const containers = await listDataContainers(this.#engine, task, signal).catch(
        () => undefined,
      );
      if (containers?.length === 0) break;
      const paths: string[] = [];
      const codes: (number | undefined)[] = [];
      for (const container of containers ?? []) {
        const plan = planRedisSave(container, "ask");
        if (plan === undefined) continue;
        const { code } = await this.#run(container, plan, signal).catch(() => ({ code: 1 }));
        codes.push(code);
        if (code !== redisExit.hasNoSnapshots) paths.push(...container.dataPaths);
      }
      if (codes.length === 0 || signal.aborted) continue;
      // The server may not be listening yet.
      if (paths.length === 0 || codes.includes(0) || wasUnreachable) return paths;
      wasUnreachable = true;
    }
    return [];
  }

  /** See `Controller.save`. */
  async save(task: Task, signal: AbortSignal, isRemoval = false): Promise<void> {
    const { desiredState, status } = task;
    if (readKeepLabel(task) === undefined || status.state !== "RUNNING" || this.#isSaved) return;
    const isPlanned = desiredState === "SHUTDOWN" || desiredState === "REMOVE";
    if (isRemoval ? this.#failure !== undefined : !isPlanned) return;
    if (this.#failure === undefined || this.#clock.now() >= this.#failure.at + retryMs)
      this.#saving ??= this.#saveAll(task).finally(() => {
        this.#saving = undefined;
      });
    const waitMs = isRemoval ? removalMsMax : turnMsMax;
    if (this.#saving !== undefined) await waitAtMost(this.#clock, waitMs, this.#saving, signal);
    signal.throwIfAborted();
    if (this.#isSaved || isRemoval) return;
    const why = this.#failure && wireTexts.keysUnsaved.format(this.#failure.why);
    throw new ExecutorError("unavailable", why ?? "waiting for its data to be saved");
  }

  close(): void {
    this.#closing.abort();
  }

  /** Never rejects. A server that has failed to save stays so while the engine cannot be asked. */
  async #saveAll(task: Task): Promise<void> {
    const { signal } = this.#closing;
    // A pod's other containers and its steps may still need the server.
    const request: RedisRequest = isPod(task.spec) ? "save" : "stop";
    let why: string | undefined;
    try {
      for (const container of await listDataContainers(this.#engine, task, signal)) {
        const plan = planRedisSave(container, request);
        const result = plan && (await this.#run(container, plan, signal));
        if (result?.code === redisExit.failed) why ??= result.output;
      }
    } catch {
      why ??= this.#failure?.why;
    }
    this.#isSaved = why === undefined;
    this.#failure = why === undefined ? undefined : { why, at: this.#clock.now() };
  }

  /** Returns the exit code of the question whether the server writes its keys to this directory. */
  async askPersists(
    container: DataContainer,
    directory: string,
    signal: AbortSignal,
  ): Promise<number | undefined> {
    const plan = planRedisSave({ ...container, dataPaths: [directory] }, "persists");
    return plan && (await this.#run(container, plan, signal)).code;
  }

  async #run(
    { id }: DataContainer,
    { env, words }: RedisSave,
    outer: AbortSignal,
  ): Promise<{ code: number | undefined; output: string }> {
    const late = new AbortController();
    const signal = AbortSignal.any([outer, late.signal]);
    let text = "";
    const collect = (data: Buffer): void => {
      text = (text + data).slice(0, outputCharactersMax);
    };
    const now = this.#clock.now();
    const timers = [
      this.#clock.setTimer(now + answerMsMax, () => text.includes(redisReached) || late.abort()),
      this.#clock.setTimer(now + saveMsMax, () => late.abort()),
    ];
    try {
      const options = { Cmd: [...words], Env: [...env], AttachStdout: true, AttachStderr: true };
      const exec = await this.#engine.createExec(id, options, signal);
      await this.#engine.runExec(exec, collect, signal);
      const code = (await this.#engine.findExec(exec, signal))?.ExitCode ?? undefined;
      return { code, output: text.replace(redisReached, "").trim() };
    } catch (error) {
      if (!late.signal.aborted) throw error;
      const code = text.includes(redisReached) ? redisExit.failed : redisExit.unreachable;
      return { code, output: "BGSAVE has not finished; check the service's log, and its disk" };
    } finally {
      for (const cancel of timers) cancel();
    }
  }
}
