import { expect, test } from "vitest";
import { getCodec } from "./codec.ts";
import { forgetIdleMessages } from "./shared-messages.ts";

const task = getCodec("Task");
const spec = getCodec("TaskSpec");

test("a frozen spec encodes identically each time, alone and in every task", () => {
  const shared = Object.freeze(spec.create({ container: { image: "one" }, forceUpdate: 3 }));
  const first = spec.encode(shared);
  expect(spec.encode(shared)).toEqual(first);
  const ids = ["a", "b"].map((id) =>
    task.decode(task.encode({ ...task.create({ id }), spec: shared })),
  );
  expect(ids).toEqual(["a", "b"].map((id) => task.create({ id, spec: shared })));
});

test("a spec's cached encoding is not overwritten by later encoding", () => {
  const shared = Object.freeze(spec.create({ container: { image: "one" } }));
  const first = spec.encode(shared);
  spec.encode(spec.create({ container: { image: "another, which is longer" } }));
  expect(spec.encode(shared)).toEqual(first);
});

test("a mutable spec is encoded with its current values", () => {
  const changing = { ...spec.create(), forceUpdate: 1 };
  spec.encode(changing);
  changing.forceUpdate = 2;
  expect(spec.decode(spec.encode(changing)).forceUpdate).toBe(2);
});

test("tasks with the same spec share one object, even when decoded separately", () => {
  const init = { spec: { container: { image: "one", env: ["A=1"] } } };
  const [first, second] = ["a", "b"].map((id) =>
    task.decode(task.encode(task.create({ id, ...init }))),
  );
  expect(second?.spec).toBe(first?.spec);
  expect(second).toEqual(task.create({ id: "b", ...init }));
});

test("specs of equal length with different bytes are not shared", () => {
  const images = ["one", "two", "one"].map((image) => {
    const decoded = spec.decode(spec.encode(spec.create({ container: { image } })));
    return decoded.container?.image;
  });
  expect(images).toEqual(["one", "two", "one"]);
});

test("merging a split spec does not mutate the cached spec", () => {
  const whole = spec.encode(spec.create({ container: { image: "one", env: ["A=1"] } }));
  const more = spec.encode(spec.create({ container: { env: ["B=2"] }, forceUpdate: 3 }));
  const inTask = (bytes) => Buffer.concat([Buffer.from([0x1a, bytes.length]), bytes]);
  const before = task.decode(inTask(whole));
  const merged = task.decode(Buffer.concat([whole, more, more].map(inTask)));
  expect(merged.spec.container?.env).toEqual(["A=1", "B=2", "B=2"]);
  expect(merged.spec.forceUpdate).toBe(3);
  expect(task.decode(inTask(whole)).spec).toBe(before.spec);
  expect(before.spec.container?.env).toEqual(["A=1"]);
});

test("specs evicted from the full cache are decoded again", () => {
  const encoded = spec.encode(spec.create({ container: { image: "first" } }));
  const first = spec.decode(encoded);
  for (let number = 0; number < 300; number += 1) {
    const env = [`${number}=${"x".repeat(10_000)}`];
    spec.decode(spec.encode(spec.create({ container: { env } })));
  }
  const again = spec.decode(encoded);
  expect(again).toEqual(first);
  expect(again).not.toBe(first);
});

test("a spec unused for a whole period is evicted, and one in use is kept", () => {
  const [idle, busy] = ["idle", "busy"].map((image) =>
    spec.encode(spec.create({ container: { image } })),
  );
  const [firstIdle, firstBusy] = [spec.decode(idle), spec.decode(busy)];
  forgetIdleMessages();
  spec.decode(busy);
  forgetIdleMessages();
  expect(spec.decode(busy)).toBe(firstBusy);
  expect(spec.decode(idle)).not.toBe(firstIdle);
});
