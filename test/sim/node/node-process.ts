// One run of swarmd's volume code, on any disk and engine, from its start until it crashes.
import type { Clock } from "../../../packages/swarmd/src/shell/base/clock.ts";
import { silentLogger } from "../../../packages/swarmd/src/shell/base/log.ts";
import { orAborted } from "../../../packages/swarmd/src/shell/base/or-aborted.ts";
import type {
  EngineCall,
  EngineReply,
} from "../../../packages/swarmd/src/shell/manager/api/engine-api.ts";
import type { VolumeEngine } from "../../../packages/swarmd/src/shell/worker/executor/volume-engine.ts";
import type { Disk } from "../../../packages/swarmd/src/shell/worker/local-data/disk.ts";
import {
  createNodeVolumes,
  type NodeVolumes,
  type NodeVolumesOptions,
} from "../../../packages/swarmd/src/shell/worker/local-data/node-volumes.ts";

/** The calls before which a crash makes a difference. */
const changes: ReadonlySet<string> = new Set<keyof Disk | keyof VolumeEngine>([
  "copy",
  "copyPass",
  "createVolume",
  "makeDirectory",
  "removeFileIfAny",
  "removeVolume",
  "rename",
  "setPaused",
  "setWitness",
  "unpack",
  "writeFile",
]);

export interface NodeProcessOptions
  extends Pick<NodeVolumesOptions, "clock" | "disk" | "engine" | "keeper" | "tasks"> {
  /** Called before each change to the disk or the engine. If it calls `crash`, the change does not happen. */
  readonly beforeChange: () => void;
}

export class NodeProcess {
  readonly volumes: NodeVolumes;
  readonly #life = new AbortController();
  readonly #prepared: Promise<void> | undefined;

  constructor({ beforeChange, clock, disk, engine, ...options }: NodeProcessOptions) {
    const { signal } = this.#life;
    const mortal = <T extends object>(target: T): T =>
      new Proxy(target, {
        get:
          (_, name: string) =>
          (...parts: unknown[]) => {
            if (changes.has(name) && !signal.aborted) beforeChange();
            // A process that has crashed does not clean up either.
            if (signal.aborted && changes.has(name)) return new Promise(() => undefined);
            return Reflect.apply(Reflect.get(target, name) as () => unknown, target, parts);
          },
      });
    const mortalClock: Clock = {
      now: () => clock.now(),
      setTimer: (atMs, fire) => clock.setTimer(atMs, () => signal.aborted || fire()),
    };
    this.volumes = createNodeVolumes({
      ...options,
      clock: mortalClock,
      disk: mortal(disk),
      engine: mortal(engine),
      hostname: () => disk.hostname(),
      notesDirectory: "/var/lib/swarmd/worker/directories",
      log: silentLogger,
      signal,
    });
    this.#prepared = this.volumes.target.prepare?.();
  }

  get signal(): AbortSignal {
    return this.#life.signal;
  }

  crash(): void {
    this.#life.abort(new Error("the node is not connected"));
    this.volumes.reporter.disconnected();
  }

  /** Serves a volume request, as the agent does. */
  async call({ body, method, path }: EngineCall, caller: AbortSignal): Promise<EngineReply> {
    const signal = AbortSignal.any([caller, this.signal]);
    await orAborted(Promise.resolve(this.#prepared), signal);
    signal.throwIfAborted();
    const head = { nodeId: "", method, path, headers: {} };
    const connection = this.volumes.target.connect(head, signal);
    if (connection === undefined) throw new TypeError(`${path} is not a volume request`);
    const feed = async (): Promise<void> => {
      for await (const chunk of body ?? []) await connection.write(chunk);
      await connection.end();
    };
    const broken = feed().then(() => connection.response);
    const { output, status } = await orAborted(Promise.race([connection.response, broken]), signal);
    async function* respond(): AsyncGenerator<Uint8Array> {
      const chunks: AsyncIterator<Uint8Array> = output[Symbol.asyncIterator]();
      for (;;) {
        const { done, value } = await orAborted(chunks.next(), signal);
        if (done) return;
        yield value;
      }
    }
    return { status, headers: {}, body: respond() };
  }
}
