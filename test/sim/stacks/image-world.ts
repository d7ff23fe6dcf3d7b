// A swarm with the real image watcher, a registry whose tags move, and backups that take time and can fail.
import type { ResolveImageRequest, Service } from "../../../packages/proto/gen/types.ts";
import { statusRecords } from "../../../packages/spec/src/backups/index.ts";
import { isUpdateUnderWay } from "../../../packages/spec/src/index.ts";
import { isUpdateHeld } from "../../../packages/spec/src/releases/index.ts";
import type { Handlers } from "../../../packages/swarmctl/src/testing/fake-client.ts";
import { recordOutcome } from "../../../packages/swarmd/src/core/backups/backup-status.ts";
import {
  type ImageJob,
  type ImageResult,
  ImageWatcher,
} from "../../../packages/swarmd/src/core/image-updates/image-watcher.ts";
import { LeaderJobs } from "../../../packages/swarmd/src/core/leader/leader-jobs.ts";
import { refuse, succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import { localPrincipal } from "../../../packages/swarmd/src/core/model/principal.ts";
import { addReceiver } from "../../../packages/swarmd/src/core/notify/receivers.ts";
import {
  type Notice,
  notificationRecords,
} from "../../../packages/swarmd/src/core/notify/records.ts";
import { listRecords, removeRecord } from "../../../packages/swarmd/src/core/records/records.ts";
import type { Batch } from "../../../packages/swarmd/src/core/store/types.ts";
import { ImageCheckApi } from "../../../packages/swarmd/src/shell/manager/api/image-check-api.ts";
import { RateLimitError } from "../../../packages/swarmd/src/shell/manager/registry/rate-limit.ts";
import { Random } from "../engine/random.ts";
import { Swarm } from "./user-swarm.ts";

export type Quality = "good" | "crashing" | "unsigned" | "foreign";

export interface Observer {
  /** `isLookup` is false for the requests of a release or a user. */
  requested(tag: string, isLookup: boolean): void;
  released(before: Service, after: Service): void;
}

export const digestOf = (service: Service): string =>
  service.spec.task.container?.image.split("@")[1] ?? "";

export class ImageWorld extends Swarm {
  /** The digest of each tag, and every image that was ever pushed. */
  readonly tags = new Map<string, string>();
  readonly pushed = new Map<string, { readonly quality: Quality; readonly at: number }>();
  readonly notices: Notice[] = [];
  readonly backups: { readonly name: string; readonly from: number; readonly to: number }[] = [];
  observer: Observer | undefined;
  moreHandlers: Handlers = {};
  isRegistryDown = false;
  areBackupsFailing = false;
  /** Until this time, the registry answers with status 429. */
  limitedUntil = 0;
  /** If set, the limit applies only to requests with these credentials. */
  limitedAuth: string | undefined;
  readonly #random: Random;
  readonly #jobs: LeaderJobs<ImageJob, ImageResult>;
  readonly #api: ImageCheckApi;
  #running: { job: ImageJob; result?: ImageResult; endsAt: number } | undefined;
  #backup: { key: string; ticket: number; from: number; to: number } | undefined;
  #isLookup = false;

  constructor(seed = 1) {
    super(seed, [{ id: "node-1", engineLabels: { "swarmkit.ts.feature.pods": "true" } }]);
    const { swarm } = this;
    this.#random = new Random(seed, "images");
    const batch = (run: (store: Batch) => void): boolean => swarm.batch(run) ?? true;
    const store = { view: () => swarm.view, batch, readFresh: async () => succeed(swarm.view) };
    const now = (): number => swarm.now;
    const context = () => swarm.controlContext();
    this.#jobs = new LeaderJobs(store, () => new ImageWatcher({ context, wallNow: now }));
    this.#api = new ImageCheckApi({ store, images: this.#createRegistry(), now, wallNow: now });
    this.onCommit = (commit) => void this.#jobs.handle(commit, swarm.now);
    this.onStep = () => this.#step();
    this.#jobs.start(swarm.now);
    const receiver = {
      name: "chat",
      format: "json",
      url: "",
      deployments: false,
      logLines: false,
      swarmName: "",
    };
    swarm.write((tx) => addReceiver(receiver, tx, context()));
    for (const node of swarm.view.find("node", { by: "all" })) {
      const platform = { os: "linux", architecture: "x86_64" };
      const description = node.description && { ...node.description, platform };
      swarm.write((tx) => succeed(tx.update("node", { ...node, description })));
    }
    swarm.settle();
  }

  get hasDeadline(): boolean {
    return this.#jobs.nextDeadline() !== undefined;
  }

  push(tag: string, quality: Quality = "good"): string {
    const digest = `sha256:${String(this.pushed.size + 1)
      .padEnd(4, "a")
      .repeat(16)}`;
    this.pushed.set(digest, { quality, at: this.swarm.now });
    this.tags.set(tag, digest);
    return digest;
  }

  service(name: string): Service {
    const [service] = this.view.find("service", { by: "name", name });
    if (service === undefined) throw new Error(`there is no service ${name}`);
    return service;
  }

  /** Returns whether a job was running, which the next leader has to repeat. */
  changeLeader(): boolean {
    const wasRunning = this.#running !== undefined;
    this.#running = undefined;
    this.#jobs.stop();
    this.swarm.changeLeader();
    this.#jobs.start(this.swarm.now);
    return wasRunning;
  }

  /** Like `wait`, but skips ahead while nothing happens, and yields to promises only while a job needs that. */
  async pass(spanMs: number): Promise<void> {
    const { swarm } = this;
    for (const endMs = swarm.now + spanMs; swarm.now < endMs;) {
      const times = [endMs, this.#jobs.nextDeadline(), this.#running?.endsAt, this.#backup?.to];
      const idleMs = Math.min(...times.map((it) => it ?? Infinity)) - swarm.now - 1000;
      const isUpdating = swarm.view
        .find("service", { by: "all" })
        .some((it) => isUpdateUnderWay(it) && !isUpdateHeld(it));
      if (idleMs > 0 && !isUpdating) swarm.skip(idleMs);
      this.advance(1000);
      if (this.#running && !this.#running.result) await new Promise(setImmediate);
    }
  }

  protected override extendHandlers(handlers: Handlers): Handlers {
    const { signal } = new AbortController();
    return {
      ...handlers,
      ...this.moreHandlers,
      // The client awaits what a handler returns.
      CheckImages: (request) => this.#api.check(request, signal, localPrincipal) as object,
      ResolveImage: ({ image }) => ({
        image: this.tags.has(image) ? `${image}@${this.tags.get(image)}` : image,
        platforms: [{ os: "linux", architecture: "amd64" }],
      }),
    };
  }

  #createRegistry(): ConstructorParameters<typeof ImageCheckApi>[0]["images"] {
    const findDigest = async ({ image, registryAuth }: ResolveImageRequest): Promise<string> => {
      this.observer?.requested(image, this.#isLookup);
      const retryAfterMs = this.limitedUntil - this.swarm.now;
      if (retryAfterMs > 0 && registryAuth === (this.limitedAuth ?? registryAuth))
        throw new RateLimitError("status 429", retryAfterMs);
      const digest = this.tags.get(image);
      if (this.isRegistryDown || digest === undefined) throw new Error("the registry is down");
      return digest;
    };
    const qualityOf = (digest = "") => this.pushed.get(digest)?.quality;
    return {
      findDigest,
      describe: async (request) => {
        const digest = await findDigest(request);
        const architecture = qualityOf(digest) === "foreign" ? "arm64" : "amd64";
        return { digest, mediaType: "", size: 0, platforms: [{ os: "linux", architecture }] };
      },
      findSignatures: async ({ task }) =>
        qualityOf(task.container?.image.split("@")[1]) === "unsigned"
          ? refuse("failed-precondition", "it is not signed")
          : undefined,
    };
  }

  #step(): void {
    const { swarm } = this;
    for (const agent of swarm.agents.values()) {
      for (const [id, { task, state }] of agent.tasks) {
        const image = this.pushed.get(task.spec.container?.image.split("@")[1] ?? "");
        if (state === "RUNNING" && image?.quality === "crashing") agent.exit(id, "FAILED");
      }
    }
    this.#stepBackups();
    this.#stepJobs();
    swarm.settle();
    for (const [key, { notices }] of listRecords(swarm.view, notificationRecords)) {
      this.notices.push(...notices);
      swarm.batch((store) => store.update((tx) => removeRecord(tx, notificationRecords, key)));
    }
    swarm.settle();
  }

  #stepJobs(): void {
    const { swarm } = this;
    const running = this.#running;
    if (running?.result !== undefined && running.endsAt <= swarm.now) {
      this.#running = undefined;
      const before = swarm.latest.find("service", { by: "all" });
      this.#jobs.finished(running.job, running.result, swarm.now);
      for (const old of before) {
        const service = swarm.latest.get("service", old.id);
        if (service && service.spec !== old.spec) this.observer?.released(old, service);
      }
    }
    if ((this.#jobs.nextDeadline() ?? Infinity) > swarm.now) return;
    for (const job of this.#jobs.tick(swarm.now)) {
      if (this.#running !== undefined) throw new Error("two jobs run at once");
      const next = { job, endsAt: swarm.now + this.#random.pick([0, 0, 3000, 12_000]) };
      this.#running = next;
      this.#isLookup = job.kind === "lookup";
      void this.#api
        .perform(job, new AbortController().signal)
        .then((result) => Object.assign(next, { result }));
      this.#isLookup = false;
    }
  }

  #stepBackups(): void {
    const { swarm } = this;
    const [key, status] =
      [...listRecords(swarm.view, statusRecords)].find(([, it]) => it.requested > it.served) ?? [];
    if (this.#backup === undefined && key !== undefined && status !== undefined) {
      const to = swarm.now + this.#random.pick([2000, 20_000, 90_000]);
      this.#backup = { key, ticket: status.requested, from: swarm.now, to };
    }
    const backup = this.#backup;
    if (backup === undefined || swarm.now < backup.to) return;
    this.#backup = undefined;
    const saved = { backupId: "id", savedAt: backup.from, bytes: 1, sizes: {}, warning: "" };
    const outcome = this.areBackupsFailing ? { error: "the disk is full" } : saved;
    if (!this.areBackupsFailing) this.backups.push({ ...backup, name: backup.key });
    swarm.batch((store) => store.update((tx) => recordOutcome(tx, backup, outcome, swarm.now)));
  }
}
