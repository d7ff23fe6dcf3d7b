import { noGrantFields, readGrant } from "@swarmkit/spec/access";
import { imageRecords, parseBlobs, toEngineImage, toPushedReference } from "@swarmkit/spec/images";
import { expect, test } from "vitest";
import { createLedStore } from "../../testing/led-store.ts";
import { type ImageTarget, recordImage } from "../images/pushed-images.ts";
import { checkImageUse, imageRules, showImageRecord } from "./image-rules.ts";
import type { Scope } from "./scope.ts";

const digestOf = (digit: string): string => `sha256:${digit.repeat(64)}`;
const [own, shared, foreign, built, unowned] = [
  digestOf("1"),
  digestOf("2"),
  digestOf("3"),
  digestOf("4"),
  digestOf("5"),
];
const layer = digestOf("a");

const { store } = createLedStore((transaction) => {
  const push = (name: string, digest: string, target: Partial<ImageTarget>) => {
    const blobs = [digest, layer].map((one) => ({ digest: one, size: 10 }));
    const image = { name, digest, blobs, platform: { os: "linux", architecture: "amd64" } };
    recordImage(transaction, image, 0, { stack: "", granted: undefined, ...target });
  };
  push("own:1", own, { stack: "blog" });
  push("base:1", shared, { isShared: true });
  push("shop-copy:1", shared, { stack: "shop", granted: ["shop"] });
  push("shop-api:1", foreign, { stack: "shop" });
  push("shop-web:1", built, { stack: "shop", isBuild: true });
  push("old:1", unowned, {});
});

function toScope(role: string, stacks = ""): Scope {
  const grant = readGrant({ ...noGrantFields, role, stacks });
  const user = { ...grant, kind: "user", name: "ci", keyId: "", expiresAt: Infinity } as const;
  return { user, view: store.view() };
}

const isAllowed = (image: string): boolean =>
  checkImageUse(image, "blog", toScope("deployer", "blog,shop")).length === 0;

test("a stack runs its own images, the shared ones and those of registries", () => {
  const images = [
    toPushedReference("own:1", own),
    toPushedReference("base:1", shared),
    "postgres:17",
    "db:latest",
    "127.0.0.1:5000/app:1",
    `127.0.0.1:5000/app@${layer}`,
    // Pushing a registry's manifest does not take it from the others.
    `postgres@${foreign}`,
  ];
  expect(images.filter((image) => !isAllowed(image))).toEqual([]);
});

test.each([foreign, built, unowned])("a stack runs %s under none of its names", (digest) => {
  const reference = toPushedReference("own:1", digest);
  const cached = toEngineImage(reference);
  const images = [
    reference,
    cached,
    ...["docker.io/", "index.docker.io/"].map((registry) => registry + cached),
    cached.replace("swarm.localhost", "Swarm.Localhost"),
    `127.0.0.1:40123/own@${digest}`,
    `moby-dangling@${digest}`,
    `docker.io/library/moby-dangling@${digest}`,
    ...[8, 19, 71].flatMap((end) => [digest.slice(0, end), digest.slice(7, end)]),
  ];
  expect(images.filter(isAllowed)).toEqual([]);
});

test("only a plan may name an image that has not been pushed yet", () => {
  const image = toPushedReference("new:1", digestOf("9"));
  const scope = { ...toScope("deployer", "blog"), isDryRun: true };
  expect([checkImageUse(image, "blog", scope), isAllowed(image)]).toEqual([[], false]);
});

function show(scope: Scope) {
  const all = store.view().find("resource", { by: "all" });
  return all.flatMap((resource) => showImageRecord(resource, scope) ?? []);
}

test("a deployer sees nothing of another stack's images", () => {
  const scope = toScope("deployer", "blog");
  const shown = show(scope);
  expect(shown.map(({ annotations }) => annotations.labels["name"]).sort()).toEqual([
    "base:1",
    "base:1",
    "own:1",
    "own:1",
  ]);
  expect(JSON.stringify(shown)).not.toContain("shop");
  const missing = imageRules.FindMissingImages?.deployer?.show?.(
    { digests: [own, foreign] },
    scope,
    {},
  );
  expect(missing).toEqual({ digests: [own] });
});

test("a viewer sees the size of every image, but not the digests of its layers", () => {
  const shown = show(toScope("viewer"));
  const images = shown.filter(({ kind }) => kind === imageRecords.kind).map(imageRecords.read);
  expect(images.flatMap(parseBlobs).map(({ size }) => size)).toEqual([20, 20, 20, 20, 20]);
  expect(JSON.stringify(shown)).not.toContain(layer);
});
