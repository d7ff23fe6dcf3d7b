// A fenced singleton that appends to a file on shared storage. The checks read only that file.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { limits } from "./bounds.ts";
import { untilNone } from "./convergence.ts";
import type { Host } from "./host.ts";
import type { Lab } from "./lab.ts";
import { findOverlaps } from "./turns.ts";

/** Longer than an unfenced task waits for its replacement, so that a replacement that ignores the lease shows. */
const stopAfterSeconds = 30;
const graceSeconds = 1;
/** The wait of fencing.md, which starts over after an election, and the start of the replacement. */
const failoverSeconds = 1.1 * (stopAfterSeconds + graceSeconds) + 5 + limits.start;
/** As PID 1, the shell ignores the stop signal, and so writes until it is killed. */
const script = 'while :; do echo "$WRITER" >>/shared/ledger; sleep 0.2; done';

export class Ledger {
  readonly #lab: Lab;
  readonly #file: string;
  readonly #reported = new Set<string>();

  constructor(lab: Lab) {
    this.#lab = lab;
    this.#file = join(lab.sharedDirectory, "ledger");
  }

  async install(): Promise<void> {
    const { sharedDirectory, witness } = this.#lab;
    writeFileSync(this.#file, "");
    const line = [
      "service create --name ledger --no-resolve-image --sticky-volumes=false",
      `--stop-after ${stopAfterSeconds}s --stop-grace-period ${graceSeconds}s`,
      `--constraint node.hostname!=${witness.name}`,
      `--mount type=bind,source=${sharedDirectory},target=/shared`,
      "--env WRITER={{.Node.Hostname}}/{{.Task.ID}} swarmkit-test:latest sh -c",
    ];
    await this.#lab.ctl([...line.join(" ").split(" "), script]);
  }

  /** Waits for a new line, from any host but `lost`. */
  untilWritten(lost?: Host): Promise<void> {
    const { length } = this.#read();
    const isWanted = (line: string): boolean => line.split("/")[0] !== lost?.name;
    return untilNone(
      async () =>
        this.#read().slice(length).some(isWanted) ? [] : ["the fenced task has not been replaced"],
      Math.ceil(failoverSeconds) * 1000,
    );
  }

  get writerCount(): number {
    return new Set(this.#read()).size;
  }

  async check(): Promise<void> {
    await this.untilWritten();
    const overlaps = findOverlaps(this.#read()).filter((it) => !this.#reported.has(it));
    for (const overlap of overlaps) this.#reported.add(overlap);
    if (overlaps.length > 0) throw new Error(overlaps.join("\n"));
  }

  #read(): readonly string[] {
    return readFileSync(this.#file, "utf8").split("\n").slice(0, -1);
  }
}
