// The operator's pushed images, which share layers, and the service that runs them.
import {
  imageRecords,
  parseBlobs,
  toPushedReference,
} from "../../../packages/spec/src/images/index.ts";
import {
  findPushedImage,
  recordImage,
  removeImage,
} from "../../../packages/swarmd/src/core/images/pushed-images.ts";
import { refuse, succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import { listRecords } from "../../../packages/swarmd/src/core/records/records.ts";
import type { ReadView } from "../../../packages/swarmd/src/core/store/types.ts";
import { listImageUsers } from "../check/image-check.ts";
import { Random } from "../engine/random.ts";
import { Violation } from "../engine/world.ts";
import type { Cluster } from "./cluster.ts";
import { deploy, find, findTrouble, NamedServices, update } from "./named-services.ts";

const names = ["app:1", "app:1", "app:2"];
const platform = { os: "linux", architecture: "amd64" };
const settings = { monitor: { seconds: 1, nanos: 0 }, failureAction: "CONTINUE" } as const;
/** Pushes are backdated, so that an image without a name can be collected within a run. */
const backdatedMs = 55 * 60_000;

export class PushedImages {
  readonly #cluster: Cluster;
  readonly #random: Random;
  readonly #services: NamedServices;
  #pushesCount = 0;

  constructor(cluster: Cluster, seed: number) {
    this.#cluster = cluster;
    this.#random = new Random(seed, "images");
    this.#services = new NamedServices((label, change) =>
      cluster.operator.requestWrite(label, change),
    );
  }

  start(): void {
    this.#services.create("app", {
      replicated: { replicas: 2 },
      update: settings,
      rollback: settings,
      policies: {},
    });
  }

  change(): void {
    const name = this.#random.pick(names);
    if (this.#random.chance(0.7)) this.#push(name);
    const action = this.#random.pick(["deploy", "deploy", "deploy", "roll back", "untag", "wait"]);
    if (action === "wait") return;
    this.#services.request(action, "app", (service, tx, context) => {
      if (action === "roll back") return update(service, {}, "PREVIOUS")(tx, context);
      const image = findPushedImage(tx, name);
      if (image === undefined) return succeed(undefined);
      if (action === "untag") return removeImage(tx, { name, digest: "" });
      return deploy(service, toPushedReference(name, image.digest))(tx, context);
    });
  }

  /** Throws if a blob is lost. A blob that only demoted managers have is the operator's fault. */
  findTrouble(view: ReadView): string | undefined {
    const { managers, operator } = this.#cluster;
    const service = find(view, "app");
    const trouble = service ? findTrouble(view, service, []) : "is missing";
    if (trouble !== undefined) return `app ${trouble}`;
    const [images, users] = [listRecords(view, imageRecords), listImageUsers(view)];
    const unused = [...images.keys()].find((digest) => !users.has(digest));
    if (unused !== undefined) return `image ${unused} is not collected`;
    const needed = [...images.values()].flatMap(parseBlobs).map(({ digest }) => digest);
    const lost = needed.find((digest) => !managers.some(({ blobs }) => blobs.stored.has(digest)));
    if (lost !== undefined) throw new Violation("images in use", `no machine has blob ${lost}`);
    const members = managers.filter(({ raftId }) => operator.wantedManagers.has(raftId));
    for (const digest of new Set(members.flatMap(({ blobs }) => [...blobs.stored]))) {
      if (!needed.includes(digest)) return `blob ${digest} is not deleted`;
      const lacking = members.find(({ blobs }) => !blobs.stored.has(digest));
      if (lacking !== undefined) return `${lacking.name} lacks blob ${digest}`;
    }
    return undefined;
  }

  /** As in a real push, a majority of the managers has the blobs before the image is recorded. */
  #push(name: string): void {
    this.#pushesCount += 1;
    const digest = toDigest(100 + this.#pushesCount);
    const blobs = [digest, toDigest(this.#random.whole(1, 3))].map((one) => ({
      digest: one,
      size: 1,
    }));
    this.#cluster.operator.requestWrite(`push ${name}`, (tx, { members, now }) => {
      const quorum = Math.floor(members.length / 2) + 1;
      const up = members
        .flatMap(({ raftId }) => this.#cluster.findManager(raftId) ?? [])
        .filter(({ isUp }) => isUp);
      if (up.length < quorum) return refuse("unavailable", "too few managers have the blobs");
      for (const manager of up.slice(0, quorum))
        for (const blob of blobs) manager.blobs.receive(blob.digest);
      return recordImage(tx, { name, digest, platform, blobs }, now - backdatedMs);
    });
  }
}

function toDigest(number: number): string {
  return `sha256:${String(number).padStart(64, "0")}`;
}
