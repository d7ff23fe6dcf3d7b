import { toPushedReference } from "@swarmkit/spec/images";
import { expect, test } from "vitest";
import { aService, aTask, testEpoch } from "../../testing/builders.ts";
import { createLedStore } from "../../testing/led-store.ts";
import type { WriteTransaction } from "../store/types.ts";
import {
  findGarbage,
  findPushedImage,
  mayWorkerRead,
  recordImage,
  removeImage,
  untaggedKeptMs,
} from "./pushed-images.ts";

const digestOf = (digit: string) => `sha256:${digit.repeat(64)}`;
const [first, second, layer] = [digestOf("1"), digestOf("2"), digestOf("a")];
const specOf = (digest: string) => ({ container: { image: toPushedReference("web:1", digest) } });

function push(transaction: WriteTransaction, name: string, digest: string, ...layers: string[]) {
  const blobs = [digest, ...layers].map((other) => ({ digest: other, size: 1 }));
  recordImage(
    transaction,
    { name, digest, blobs, platform: { os: "linux", architecture: "amd64" } },
    testEpoch,
  );
}

const viewOf = (fill: (transaction: WriteTransaction) => void) => createLedStore(fill).store.view();

test("a name finds its latest image, with a case-sensitive tag", () => {
  const view = viewOf((transaction) => {
    push(transaction, "web:a", second);
    push(transaction, "web:a", first);
    push(transaction, "web:A", second);
  });
  const names = [
    "web:a",
    "docker.io/library/web:A",
    "swarm.localhost/web:a",
    "web",
    `web:a@${layer}`,
  ];
  expect(names.map((name) => findPushedImage(view, name)?.digest)).toEqual([
    first,
    second,
    first,
    undefined,
    undefined,
  ]);
});

test("a worker can read only the blobs of its own live tasks", () => {
  const view = viewOf((transaction) => {
    push(transaction, "web:1", first);
    push(transaction, "db:1", second, layer);
    transaction.create("task", aTask({ id: "a", nodeId: "mine", spec: specOf(first) }));
    transaction.create("task", aTask({ id: "b", nodeId: "other", spec: specOf(second) }));
    transaction.create(
      "task",
      aTask({ id: "c", nodeId: "mine", spec: specOf(second), status: { state: "FAILED" } }),
    );
  });
  expect({
    own: mayWorkerRead(view, "mine", first, first),
    foreignImage: mayWorkerRead(view, "mine", second, layer),
    foreignBlob: mayWorkerRead(view, "mine", first, layer),
    ahead: mayWorkerRead(view, "mine", second, layer, specOf(second).container.image),
    besideAhead: mayWorkerRead(view, "idle", second, layer, specOf(first).container.image),
  }).toEqual({
    own: true,
    foreignImage: false,
    foreignBlob: false,
    ahead: true,
    besideAhead: false,
  });
});

test.each<[string, (transaction: WriteTransaction) => unknown, readonly string[]]>([
  ["nothing", () => undefined, [first]],
  [
    "a service",
    (transaction) => transaction.create("service", aService({ spec: { task: specOf(first) } })),
    [],
  ],
  [
    "a rollback",
    (transaction) =>
      transaction.create("service", aService({ previousSpec: { task: specOf(first) } })),
    [],
  ],
  ["a task", (transaction) => transaction.create("task", aTask({ spec: specOf(first) })), []],
])("garbage collection of an untagged image that %s needs", (_, use, garbage) => {
  const view = viewOf((transaction) => {
    for (const digest of [first, second]) push(transaction, "web:1", digest);
    use(transaction);
  });
  expect(findGarbage(view, testEpoch + untaggedKeptMs - 1).digests).toEqual([]);
  expect(findGarbage(view, testEpoch + untaggedKeptMs).digests).toEqual(garbage);
});

test("an image is removed with its last name", () => {
  const findAfter = (...names: string[]) => {
    const view = viewOf((transaction) => {
      for (const name of ["web:1", "web:latest"]) push(transaction, name, first);
      for (const name of names) removeImage(transaction, { name, digest: "" });
    });
    return findPushedImage(view, `web@${first}`)?.digest;
  };
  expect([findAfter("web"), findAfter("web", "web:1")]).toEqual([first, undefined]);
});

test("a name can be removed unless a service uses it", () => {
  const removed: boolean[] = [];
  viewOf((transaction) => {
    transaction.create("service", aService({ spec: { task: specOf(first) } }));
    for (const name of ["web:1", "spare:1"]) push(transaction, name, first);
    for (const name of ["web:1", "spare:1"])
      removed.push(removeImage(transaction, { name, digest: "" }).ok);
  });
  expect(removed).toEqual([false, true]);
});
