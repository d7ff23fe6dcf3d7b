// The simulated hosts' disks, as the oracle sees them.
import type { SimulatedNode } from "../node/simulated-node.ts";
import { isStaging, placeOf, sharePath } from "../volumes/task-mounts.ts";
import type { Disks } from "./sights.ts";

/** All host paths of the sequences are below these. */
const roots = ["/srv", sharePath];

/** The look for a mount's first file, the report's delay and its delivery each take one tick of the node, which can be late. */
const reportTicks = 3;

export class HostDisks implements Disks {
  readonly hosts: readonly string[];
  readonly placeOf = placeOf;
  readonly #nodes: ReadonlyMap<string, SimulatedNode>;
  readonly #written = new Set<string>();
  readonly #times: { readonly tick: number; readonly host: string; readonly write: string }[] = [];
  #writeCount = 0;

  constructor(nodes: readonly SimulatedNode[]) {
    this.hosts = nodes.map(({ hostname }) => hostname);
    this.#nodes = new Map(nodes.map((node) => [node.hostname, node]));
  }

  read(host: string, source: string): readonly string[] {
    return Object.values(this.#nodes.get(host)?.read(source) ?? {}).filter(isWrite);
  }

  write(host: string, source: string): string {
    const write = this.create();
    this.#written.add(`${host} ${source}`);
    this.#times.push({ tick: this.#nodes.get(host)?.tickCount ?? 0, host, write });
    this.#nodes.get(host)?.write(source, { [write]: write });
    return write;
  }

  /** Returns the host's writes that its node cannot have reported yet. */
  listLatest(host: string): readonly string[] {
    const since = (this.#nodes.get(host)?.tickCount ?? 0) - reportTicks;
    const own = this.#times.filter((it) => it.host === host && it.tick > since);
    return own.map(({ write }) => write);
  }

  /** Whether all writes have disappeared from the volume or path. */
  isEmptied(host: string, source: string): boolean {
    return this.#written.has(`${host} ${source}`) && this.read(host, source).length === 0;
  }

  /** Returns a write that is on no disk yet. */
  create(): string {
    this.#writeCount += 1;
    return `w${String(this.#writeCount).padStart(4, "0")}`;
  }

  listStored(): ReadonlySet<string> {
    return new Set(
      [...this.#nodes].flatMap(([host, node]) =>
        [...node.listVolumes().filter((it) => !isStaging(it)), ...roots].flatMap((source) =>
          this.read(host, source),
        ),
      ),
    );
  }
}

function isWrite(text: string): boolean {
  return /^w\d{4}$/.test(text);
}
