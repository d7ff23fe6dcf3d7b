// Finds a database that a protected task keeps in no mount, although it mounts data. A server's settings have too many
// sources, but PostgreSQL, MariaDB, MySQL, Redis and Valkey all make their data directory their working directory. By
// then the server may have data, so the task is reported and held instead of stopped.

import { lstatSync, readlinkSync } from "node:fs";
import type { Task } from "@swarmkit/proto/types";
import { isWithin, listParents } from "@swarmkit/spec/directories";
import { readUnmountedDatabase } from "@swarmkit/spec/problems";
import { findMainRedis, redisExit } from "@swarmkit/spec/redis";
import { wireTexts } from "@swarmkit/spec/text";
import { isScratch, readKeepLabel } from "../../../../core/container/keep-volumes.ts";
import type { Clock } from "../../../base/clock.ts";
import { pause } from "../../../base/pause.ts";
import { readProcessFile } from "../../executor/host-process.ts";
import { ExecutorError } from "../../executor/port.ts";
import type { Engine } from "../engine.ts";
import { locateByPid } from "../locate-process.ts";
import { type DataContainer, listDataContainers, lookDelaysMs } from "./data-containers.ts";
import type { DatabaseCopies } from "./database-copies.ts";
import type { RedisServers } from "./redis-servers.ts";

const sqlServer = /^(\S*\/)?(postgres|postmaster|mariadbd|mysqld)(\s|$)/;
/** A server that only prints its settings, or has just started, is in a directory without these. */
const sqlFiles = ["PG_VERSION", "ibdata1", "mysql.ibd", "aria_log_control"];
/** These show the persistence of a Redis that cannot be asked. */
const redisLogs = ["appendonlydir", "appendonly.aof"];
const temporaryPath = /^\/(run|tmp)(\/|$)/;

/** A working directory in its container's own file system. */
export interface OwnDirectory {
  readonly path: string;
  has(name: string): boolean;
}

interface Options {
  readonly clock: Clock;
  readonly engine: Engine;
  readonly redis: Pick<RedisServers, "askPersists">;
  readonly copies?: Pick<DatabaseCopies, "note" | "forget"> | undefined;
  readonly findDirectory?: typeof findOwnDirectory;
}

export class UnmountedDatabases {
  readonly #options: Options;

  constructor(options: Options) {
    this.#options = options;
  }

  /** See `Controller.watchDatabases`. */
  async watch(task: Task, signal: AbortSignal): Promise<string | undefined> {
    const { clock, engine } = this.#options;
    const known = readUnmountedDatabase(task);
    if (known !== undefined) return (await this.#isGivenUp(task, known)) ? "" : undefined;
    for (const delayMs of isGuarded(task) ? lookDelaysMs : []) {
      if (delayMs > 0) await pause(clock, delayMs, signal);
      if (signal.aborted) break;
      const containers = await listDataContainers(engine, task, signal).catch(() => undefined);
      if (containers?.length === 0) break;
      const path = await this.#find(task, containers ?? [], signal);
      if (path !== undefined) return wireTexts.databaseUnmounted.format(path);
    }
    return undefined;
  }

  /** Throws a retryable error if a planned stop would delete such a database. */
  async admitStop(task: Task, signal: AbortSignal): Promise<void> {
    const isPlanned = task.desiredState === "SHUTDOWN" || task.desiredState === "REMOVE";
    if (!isGuarded(task) || !isPlanned || task.status.state !== "RUNNING") return;
    const { engine } = this.#options;
    const containers = await listDataContainers(engine, task, signal).catch(() => undefined);
    if (containers?.length === 0) return;
    const known = readUnmountedDatabase(task);
    // A database stays while its server restarts, or the engine cannot be asked.
    const isKnown = known !== undefined && !(await this.#isGivenUp(task, known));
    const path = isKnown ? known : await this.#find(task, containers ?? [], signal);
    if (path !== undefined)
      throw new ExecutorError("unavailable", wireTexts.databaseHeld.format(path));
  }

  async #isGivenUp(task: Task, path: string): Promise<boolean> {
    if (!isDisposable(task, path)) return false;
    await this.#options.copies?.forget(task.id);
    return true;
  }

  /** Notes what it finds. Never rejects. */
  async #find(
    task: Task,
    containers: readonly DataContainer[],
    signal: AbortSignal,
  ): Promise<string | undefined> {
    const { copies, findDirectory = findOwnDirectory, redis } = this.#options;
    for (const container of containers) {
      const { id, pids, processes = [] } = container;
      const redisAt = findMainRedis(processes);
      for (const [at, line] of processes.entries()) {
        if (at !== redisAt && !sqlServer.test(line)) continue;
        const directory = findDirectory(id, pids[at] ?? 0);
        if (directory === undefined || isDisposable(task, directory.path)) continue;
        const { has, path } = directory;
        if (!(at === redisAt ? redisLogs : sqlFiles).some(has)) {
          if (at !== redisAt) continue;
          const code = await redis.askPersists(container, path, signal).catch(() => undefined);
          if (code !== 0 && !(code === redisExit.unreachable && has("dump.rdb"))) continue;
        }
        await copies?.note(task, id, path);
        return path;
      }
    }
    return undefined;
  }
}

/** Whatever a job, a hook or a one-off task has outside its mounts is meant to end with it. */
function isGuarded(task: Task): boolean {
  return readKeepLabel(task) !== undefined && task.jobIteration === undefined;
}

function isDisposable(task: Task, path: string): boolean {
  const isMarked = [path, ...listParents(path)].some((target) => isScratch(task, { target }));
  return isMarked || temporaryPath.test(path);
}

/** Returns undefined if the working directory is in a mount, including a tmpfs, or if swarmd may not see the process. */
function findOwnDirectory(containerId: string, enginePid: number): OwnDirectory | undefined {
  const { pid } = locateByPid(containerId, enginePid) ?? {};
  if (pid === undefined) return undefined;
  const link = `/proc/${pid}/cwd`;
  const has = (name: string): boolean => attempt(() => lstatSync(`${link}/${name}`)) !== undefined;
  const path = attempt(() => readlinkSync(link));
  const table = attempt(() => readProcessFile(pid, "mountinfo"));
  return path && table && !isMounted(path, table) ? { path, has } : undefined;
}

/** Unlike the spec, the kernel's table has the mount points with their symbolic links resolved. */
export function isMounted(path: string, mountinfo: string): boolean {
  const decode = (_: string, code: string): string => String.fromCharCode(Number.parseInt(code, 8));
  return mountinfo
    .split("\n")
    .map((line) => line.split(" ")[4]?.replace(/\\([0-7]{3})/g, decode) ?? "/")
    .some((point) => point !== "/" && isWithin(path, point));
}

function attempt<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
