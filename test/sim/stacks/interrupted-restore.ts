// A restore of two volumes and a directory, which a test interrupts at one point: before or after a request to the node,
// or after a transaction.
import { expect } from "vitest";
import { isRestoreWatched } from "../../../packages/spec/src/backups/index.ts";
import type {
  EngineCall,
  EngineReply,
} from "../../../packages/swarmd/src/shell/manager/api/engine-api.ts";
import type { SimulatedNode } from "../node/simulated-node.ts";
import { BackupHosts, backupLabels } from "./backup-hosts.ts";

export const sources = ["shop_a", "shop_b", "/srv/shop/files"];

export class InterruptedRestore extends BackupHosts {
  /** The points that the restore has passed, and how many of them were before it stopped its tasks. */
  pointCount = 0;
  replacingAt = 0;
  readonly phases: string[] = [];
  /** By staging volume, the states of its step and the number of its activations. */
  readonly states = new Map<string, string[]>();
  readonly activations = new Map<string, number>();
  #interruptAt = 0;
  /** The jobs that run while the leader watches the service are no part of the restore. */
  #isReleased = false;
  #interrupt = (): void => undefined;

  get host(): SimulatedNode {
    return this.node("node-2");
  }

  get notes(): string {
    return this.restoreOf("shop_db").notes;
  }

  override async callNode(id: string, call: EngineCall, signal: AbortSignal): Promise<EngineReply> {
    // The questions about a directory's entries change nothing, and follow one about the directory itself.
    if (/srv\.shop\.files\.[^/]+\/inspect/.test(call.path))
      return await super.callNode(id, call, signal);
    if (this.#pass()) throw new Error("the request is lost");
    const reply = await super.callNode(id, call, signal);
    this.#pass();
    return reply;
  }

  override guard(step: () => void): void {
    step();
    this.#pass();
  }

  async backUp(): Promise<this> {
    const volumes = ["a:/a", "b:/b", "./files:/c"];
    const services = { db: { image: "db", volumes, deploy: { labels: backupLabels } } };
    await this.ctl("stack deploy", JSON.stringify({ services, volumes: { a: {}, b: {} } }));
    for (const source of sources) this.host.write(source, { file: `saved ${source}` });
    await this.enableBackups();
    for (const source of sources) this.host.write(source, { file: `later ${source}` });
    return this;
  }

  /** Point 0 does not interrupt it. */
  async restore(point: number, interrupt = (): void => this.changeLeader()): Promise<this> {
    const { onCommit } = this;
    this.requestRestore("shop_db");
    this.onCommit = (commit) => {
      onCommit(commit);
      const { phase, steps } = this.restoreOf("shop_db");
      this.phases.push(phase);
      this.#isReleased = isRestoreWatched(this.restoreOf("shop_db"));
      if (phase === "replacing") this.replacingAt ||= this.pointCount;
      for (const { staging, state } of steps)
        this.states.set(staging, [...(this.states.get(staging) ?? []), state]);
    };
    this.host.before.activate = ({ query: { staging } }) =>
      this.activations.set(staging, (this.activations.get(staging) ?? 0) + 1);
    [this.pointCount, this.#interruptAt, this.#interrupt] = [0, point, interrupt];
    const isOver = (): boolean => ["done", "failed"].includes(this.restoreOf("shop_db").phase);
    for (const _ of ["first leader", "second leader"]) await this.work(isOver);
    this.onCommit = onCommit;
    return this;
  }

  listPoints(): readonly number[] {
    return Array.from({ length: this.pointCount }, (_, index) => index + 1);
  }

  /** Returns the volumes in which swaps have kept the source's files. */
  listKept(source: string): readonly string[] {
    const name = source.replace("/srv/shop/", "bind-srv-shop-");
    return this.host.listVolumes().filter((it) => it.startsWith(`${name}.replaced-`));
  }

  /** The service runs on the backup's data, and its previous data still exists. */
  async expectRestored(): Promise<void> {
    expect(this.restoreOf("shop_db")).toMatchObject({ error: "", phase: "done" });
    for (const source of sources) {
      expect(this.host.read(source)).toEqual({ file: `saved ${source}` });
      expect(this.listKept(source).map((it) => this.host.read(it))).toContainEqual({
        file: `later ${source}`,
      });
    }
    await this.wait(10_000);
    expect(this.runningOn).toEqual(["node-2"]);
  }

  /** The notes lead to each source's previous data. Returns the sources for which they name only one candidate. */
  expectNotesTrue(): readonly string[] {
    return sources.filter((source) => {
      const note = this.notes
        .split("\n")
        .find((it) => it.startsWith(`volume ${source} is on node-2`));
      const [, how, names = ""] =
        /its previous data is in (volume|the first .*:) (.*)/.exec(note ?? "") ?? [];
      const first =
        names.split(", ").find((it) => it.endsWith("-*") || this.host.read(it)?.["file"]) ?? "";
      if (!first.endsWith("-*"))
        expect(this.host.read(first), note).toEqual({ file: `later ${source}` });
      return how === "volume";
    });
  }

  #pass(): boolean {
    if (this.#isReleased || ++this.pointCount !== this.#interruptAt) return false;
    this.#interrupt();
    return true;
  }
}
