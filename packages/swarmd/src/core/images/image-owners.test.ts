import { noGrantFields, readGrant } from "@swarmkit/spec/access";
import { imageRecords, tagKey, tagRecords, toPushedReference } from "@swarmkit/spec/images";
import { stackLabel } from "@swarmkit/spec/stack";
import { expect, test } from "vitest";
import { aService, testEpoch } from "../../testing/builders.ts";
import { createLedStore } from "../../testing/led-store.ts";
import { listSeeds } from "../../testing/seeds.ts";
import { type Outcome, succeed } from "../lib/outcome.ts";
import { createPrng } from "../lib/prng.ts";
import { localPrincipal, type Principal } from "../model/principal.ts";
import { findRecord, listRecords } from "../records/records.ts";
import type { WriteTransaction } from "../store/types.ts";
import type { ImageScope } from "./image-owners.ts";
import {
  deployerImagesMax,
  findPushedImage,
  findUnambiguousImage,
  type ImageTarget,
  recordImage,
  removeImage,
} from "./pushed-images.ts";

// Stacks and tags differ by case, and resource names do not.
const stacks = ["shop", "Shop", "blog"];
const names = ["app:v", "app:V", "postgres:17"];
const platform = { os: "linux", architecture: "amd64" };
const digestOf = (number: number): string => `sha256:${String(number).padStart(64, "0")}`;
const asAdmin = (stack: string): ImageScope => ({ stack, granted: undefined });
const asDeployer = (stack: string): ImageScope => ({ stack, granted: [stack] });
const scopes = [asAdmin(""), ...stacks.map(asAdmin), ...stacks.map(asDeployer)];

function toPrincipal({ granted }: ImageScope): Principal {
  if (granted === undefined) return localPrincipal;
  const grant = readGrant({ ...noGrantFields, role: "deployer", stacks: granted.join() });
  return { ...grant, kind: "user", name: "ci", keyId: "", expiresAt: Infinity };
}

class Swarm {
  readonly #led = createLedStore(() => undefined);
  /** Goes backward, as it can when the leader changes. */
  #now = testEpoch;

  get view() {
    return this.#led.store.view();
  }

  /** Returns the message of a refusal. */
  write(run: (transaction: WriteTransaction) => Outcome<unknown>): string | undefined {
    let message: string | undefined;
    const { log, store } = this.#led;
    store.write(testEpoch, run, (outcome) => {
      message = outcome.ok ? undefined : outcome.message;
    });
    log.commitAll(store);
    log.confirmRead(store);
    return message;
  }

  push(name: string, digest: string, target: ImageTarget): string | undefined {
    this.#now -= 1;
    return this.write((tx) =>
      recordImage(tx, { name, digest, platform, blobs: [] }, this.#now, target),
    );
  }

  remove(image: { name: string } | { digest: string }, scope: ImageScope): string | undefined {
    const request = { name: "", digest: "", ...image, stack: scope.stack };
    return this.write((tx) => removeImage(tx, request, toPrincipal(scope)));
  }

  resolve(reference: string, scope: ImageScope): string | undefined {
    return findPushedImage(this.view, reference, scope)?.digest;
  }

  run(name: string, stack: string, digest: string): void {
    const task = { container: { image: toPushedReference("app:v", digest) } };
    const spec = { annotations: { name, labels: { [stackLabel]: stack } }, task };
    this.write((tx) => succeed(tx.create("service", aService({ id: name, spec }))));
  }
}

interface Push {
  readonly name: string;
  readonly digest: string;
  /** A stack, or else all stacks, or the administrators as in an earlier release or after a build. */
  readonly audience: string | { readonly kind: "shared" | "unowned" | "build" };
}

const placeOf = ({ audience }: Push): string => (typeof audience === "string" ? audience : "");

/** The rules of the manual, applied to the pushes that have not been replaced or removed, oldest first. */
function predict(pushes: readonly Push[], name: string, { granted, stack }: ImageScope) {
  const named = pushes.filter((push) => push.name === name);
  return named.findLast(({ audience }) => {
    if (typeof audience === "string") return audience === stack;
    if (audience.kind === "shared") return true;
    const hasOwn = named.some((push) => push.audience === stack);
    return granted === undefined && !(audience.kind === "build" && hasOwn);
  })?.digest;
}

function createPicker(seed: number) {
  const prng = createPrng(seed);
  return <T>(items: readonly T[]): T => items[Math.floor(prng() * items.length)] as T;
}

const seeds = listSeeds("1+5");

test.each(seeds)("a name stands for the latest push that the stack may see (seed %i)", (seed) => {
  const [swarm, pick] = [new Swarm(), createPicker(seed)];
  let pushes: readonly Push[] = [];
  const add = (push: Push): void => {
    const others = pushes.filter((old) => old.name !== push.name || placeOf(old) !== placeOf(push));
    pushes = [...others, push];
  };
  for (let step = 0; step < 60; step++) {
    const [name, stack, digest] = [pick(names), pick(stacks), digestOf(step)];
    const kind = pick([
      "deployer",
      "deployer",
      "stack",
      "build",
      "shared",
      "unowned",
      "rm",
      "rm digest",
      "admin rm",
    ] as const);
    if (kind === "rm" || kind === "rm digest") {
      const chosen = pushes.length > 0 ? pick(pushes) : { name, digest };
      const image = kind === "rm" ? { name: chosen.name } : { digest: chosen.digest };
      swarm.remove(image, asDeployer(stack));
      pushes = pushes.filter(
        (push) =>
          push.audience !== stack ||
          (kind === "rm" ? push.name !== chosen.name : push.digest !== chosen.digest),
      );
    } else if (kind === "admin rm") {
      const gone = digestOf(pick([...Array(step + 1).keys()]));
      swarm.remove({ digest: gone }, asAdmin(""));
      pushes = pushes.filter((push) => push.digest !== gone);
    } else {
      const target = {
        // A deployer's requests for a wider audience are ignored.
        deployer: { ...asDeployer(stack), isBuild: true, isShared: true },
        stack: asAdmin(stack),
        build: { ...asAdmin(stack), isBuild: true },
        shared: { ...asAdmin(""), isShared: true },
        unowned: asAdmin(""),
      }[kind];
      expect(swarm.push(name, digest, target)).toBeUndefined();
      if (kind !== "deployer" && kind !== "stack") add({ name, digest, audience: { kind } });
      if (kind !== "shared" && kind !== "unowned") add({ name, digest, audience: stack });
    }
    for (const one of names) {
      const predicted = scopes.map((scope) => predict(pushes, one, scope));
      expect(
        scopes.map((scope) => swarm.resolve(one, scope)),
        `step ${step}`,
      ).toEqual(predicted);
      // This is how earlier releases resolve a name.
      expect(findRecord(swarm.view, tagRecords, tagKey(one))?.digest).toBe(predicted[0]);
      const isClear = new Set(predicted.slice(0, 1 + stacks.length)).size === 1;
      const found = findUnambiguousImage(swarm.view, one, asAdmin(""));
      expect(found?.digest).toBe(isClear ? predicted[0] : undefined);
    }
  }
});

test.each(seeds)(
  "a deployer changes nothing for others, even with their images (seed %i)",
  (seed) => {
    const [swarm, pick] = [new Swarm(), createPicker(seed)];
    const digests = [1, 2, 3, 4].map(digestOf);
    const references = [...names, ...digests.map((digest) => `postgres@${digest}`)];
    for (let step = 0; step < 80; step++) {
      const [name, stack, digest] = [pick(names), pick(stacks), pick(digests)];
      const others = scopes.filter((scope) => scope.stack !== stack);
      const observe = () =>
        others.map((scope) => references.map((one) => swarm.resolve(one, scope)));
      const before = observe();
      const action = pick(["push", "push", "rm", "rm digest", "admin", "admin rm"]);
      if (action === "push") swarm.push(name, digest, asDeployer(stack));
      if (action === "rm") swarm.remove({ name }, asDeployer(stack));
      if (action === "rm digest") swarm.remove({ digest }, asDeployer(stack));
      if (action === "admin rm")
        swarm.remove(pick([{ name }, { digest }]), asAdmin(pick(["", stack])));
      if (action === "admin")
        swarm.push(name, digest, {
          ...asAdmin(pick(["", stack])),
          isBuild: true,
          isShared: pick([true, false]),
        });
      if (!action.startsWith("admin")) expect(observe(), `step ${step}`).toEqual(before);
      if (action === "push")
        for (const scope of [asAdmin(stack), asDeployer(stack)])
          expect(swarm.resolve(name, scope)).toBe(digest);
      const images = listRecords(swarm.view, imageRecords);
      for (const tag of listRecords(swarm.view, tagRecords).values())
        expect(images.has(tag.digest)).toBe(true);
    }
  },
);

test("an image without an owner is open only to a stack in which an administrator has deployed it", () => {
  const swarm = new Swarm();
  swarm.push("app:v", digestOf(1), asAdmin(""));
  swarm.run("shop_web", "shop", digestOf(1));
  const found = stacks.map((stack) => swarm.resolve("app:v", asDeployer(stack)));
  expect(found).toEqual([digestOf(1), undefined, undefined]);
});

test("only a stack's own services keep it from giving up an image that another stack has too", () => {
  const swarm = new Swarm();
  for (const stack of ["shop", "blog"]) swarm.push("app:v", digestOf(1), asDeployer(stack));
  swarm.run("shop_web", "shop", digestOf(1));
  expect(swarm.remove({ name: "app:v" }, asAdmin(""))).toMatch(/in stacks blog, shop; use --stack/);
  expect(swarm.remove({ name: "app:v" }, asDeployer("shop"))).toMatch(/services: shop_web$/);
  expect(swarm.remove({ name: "app:v" }, asDeployer("blog"))).toBeUndefined();
  expect(swarm.resolve(`app@${digestOf(1)}`, asDeployer("blog"))).toBeUndefined();
});

test("a refusal does not name the services of another stack", () => {
  const swarm = new Swarm();
  swarm.push("app:v", digestOf(1), asDeployer("blog"));
  swarm.run("shop_web", "shop", digestOf(1));
  expect(swarm.remove({ name: "app:v" }, asDeployer("blog"))).toMatch(
    /services: \(another stack's\)$/,
  );
});

test("an administrator removes a build with its name", () => {
  const swarm = new Swarm();
  swarm.push("shop-web:latest", digestOf(1), { ...asAdmin("shop"), isBuild: true });
  expect(swarm.remove({ name: "shop-web" }, asAdmin(""))).toBeUndefined();
  expect([
    listRecords(swarm.view, imageRecords).size,
    listRecords(swarm.view, tagRecords).size,
  ]).toEqual([0, 0]);
});

test.each<[string, (number: number) => [string, string]]>([
  ["images", (number: number) => ["app:v", digestOf(number)]],
  ["image names", (number: number) => [`app:${number}`, digestOf(0)]],
])("a deployer's stacks have a limit on their %s that leaves room for others", (noun, imageOf) => {
  const [swarm, granted] = [new Swarm(), ["shop", "Shop"]];
  for (let number = 0; number < deployerImagesMax; number++)
    expect(swarm.push(...imageOf(number), { stack: "shop", granted })).toBeUndefined();
  const next = imageOf(deployerImagesMax);
  expect(swarm.push(...next, { stack: "Shop", granted })).toContain(
    `500 ${noun}, which is the limit`,
  );
  expect(swarm.push(...imageOf(0), { stack: "shop", granted })).toBeUndefined();
  expect(swarm.push(...next, asDeployer("blog"))).toBeUndefined();
});
