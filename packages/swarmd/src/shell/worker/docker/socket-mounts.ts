// Keeps swarmd's sockets working in containers that have bind-mounted the socket file. Such a mount holds the inode, and
// a socket that is created again has a new one. Each stale mount is replaced by a relay to the socket's path.
import type { Stats } from "node:fs";
import { readFile, realpath, stat } from "node:fs/promises";
import { connect, createServer, type Server, type Socket } from "node:net";
import { basename } from "node:path";
import type { Millis } from "../../../core/lib/time.ts";
import type { Clock } from "../../base/clock.ts";
import type { Logger } from "../../base/log.ts";
import { pause } from "../../base/pause.ts";
import { ExecutorError } from "../executor/port.ts";
import { replaceMount, statMount } from "./container-socket.ts";
import type { Engine } from "./engine.ts";
import { reasonOf } from "./engine-error.ts";

/** Maximum number of connections per mount. The socket behind the relay has its own overall limit. */
const connectionsMax = 1024;
/** With live restore, containers run while the engine is down. */
const engineRetryMs: Millis = 2000;

export interface SocketMountsOptions {
  readonly engine: Engine;
  readonly clock: Clock;
  readonly log: Logger;
}

interface SocketMount {
  readonly containerId: string;
  readonly target: string;
  /** The socket on the host. */
  readonly path: string;
}

export class SocketMounts {
  readonly #options: SocketMountsOptions;
  readonly #paths = new Set<string>();
  /** By container and target. `socket` is the file that the container sees once the relay is mounted. */
  readonly #relays = new Map<string, { readonly server: Server; readonly socket?: Stats }>();
  readonly #connections = new Set<Socket>();
  readonly #closing = new AbortController();
  #refreshing: Promise<void> = Promise.resolve();
  #isQueued = false;

  constructor(options: SocketMountsOptions) {
    this.#options = options;
  }

  /** Call after creating the socket at `path`. The mounts are replaced in the background. */
  refresh(path: string): void {
    this.#paths.add(path);
    if (this.#isQueued) return;
    this.#isQueued = true;
    this.#refreshing = this.#refreshing.then(() => this.#refreshWhenEngineIsUp());
  }

  close(): void {
    this.#closing.abort();
    for (const { server } of this.#relays.values()) server.close();
    for (const connection of this.#connections) connection.destroy();
  }

  async #refreshWhenEngineIsUp(): Promise<void> {
    const { clock, log } = this.#options;
    const { signal } = this.#closing;
    this.#isQueued = false;
    while (!signal.aborted) {
      try {
        return await this.#refreshAll();
      } catch (error) {
        if (signal.aborted) return;
        if (!(error instanceof ExecutorError && error.retryable)) {
          log.warn("cannot find containers that mount swarmd's sockets", {
            reason: reasonOf(error),
          });
          return;
        }
        await pause(clock, engineRetryMs, signal);
      }
    }
  }

  async #refreshAll(): Promise<void> {
    const { engine, log } = this.#options;
    const { signal } = this.#closing;
    const mounts = await this.#findMounts();
    const keys = new Set(mounts.map(keyOf));
    for (const key of this.#relays.keys()) if (!keys.has(key)) this.#closeRelay(key);
    for (const mount of mounts) {
      // Unlike the list, this waits for a start that is in progress and may have mounted the old socket.
      const container = await engine.findContainer(mount.containerId, signal);
      if (!container?.State.Running) continue;
      await this.#refreshOne(mount, container.State.Pid).catch((error: unknown) => {
        this.#closeRelay(keyOf(mount));
        log.warn(
          "a container has a stale mount of swarmd's socket: restart the container, or mount the socket's directory",
          { container: container.Name.slice(1), path: mount.path, reason: reasonOf(error) },
        );
      });
    }
  }

  /** The engine's list decides which socket a container gets: a container must not be able to choose. */
  async #findMounts(): Promise<readonly SocketMount[]> {
    const paths = await Promise.all([...this.#paths].map(realpathIfAny));
    const names = new Set([...this.#paths].map((path) => basename(path)));
    const mounts: SocketMount[] = [];
    for (const { Id, Mounts } of await this.#options.engine.listContainers(
      [],
      this.#closing.signal,
    )) {
      for (const { Source = "", Destination } of Mounts ?? []) {
        // Other sources are not touched: they may be on a network file system that hangs.
        if (!Source.endsWith(".sock") && !names.has(basename(Source))) continue;
        const path = await realpathIfAny(Source);
        if (path !== undefined && paths.includes(path)) {
          mounts.push({ containerId: Id, target: Destination, path });
        }
      }
    }
    return mounts;
  }

  async #refreshOne(mount: SocketMount, pid: number): Promise<void> {
    const { containerId, path, target } = mount;
    if (!(await readFile(`/proc/${pid}/cgroup`, "utf8")).includes(containerId)) {
      throw new Error("swarmd does not share the engine's PID namespace");
    }
    const [original, mounted] = await Promise.all([stat(path), statMount({ pid, target })]);
    const key = keyOf(mount);
    const live = [original, this.#relays.get(key)?.socket];
    if (live.some((socket) => socket?.dev === mounted.dev && socket.ino === mounted.ino)) return;
    if (this.#closing.signal.aborted) return;
    this.#closeRelay(key);
    const server = createServer({ allowHalfOpen: true }, (client) => this.#relay(client, path));
    server.maxConnections = connectionsMax;
    this.#relays.set(key, { server: server.unref() });
    await replaceMount({ pid, target }, server, original);
    this.#relays.set(key, { server, socket: await statMount({ pid, target }) });
  }

  #relay(client: Socket, path: string): void {
    const upstream = connect({ path, allowHalfOpen: true });
    this.#forward(client, upstream);
    this.#forward(upstream, client);
  }

  #forward(from: Socket, to: Socket): void {
    this.#connections.add(from);
    from.pipe(to);
    from.on("error", () => undefined);
    from.once("close", () => {
      this.#connections.delete(from);
      to.destroySoon();
    });
  }

  /** Established connections stay open. */
  #closeRelay(key: string): void {
    this.#relays.get(key)?.server.close();
    this.#relays.delete(key);
  }
}

function keyOf({ containerId, target }: SocketMount): string {
  return `${containerId}:${target}`;
}

function realpathIfAny(path: string): Promise<string | undefined> {
  return realpath(path).catch(() => undefined);
}
