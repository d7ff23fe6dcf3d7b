import { getCodec } from "@swarmkit/proto";
import { expect, test } from "vitest";
import { aTask } from "../../testing/builders.ts";
import { Dependencies } from "./dependencies.ts";

const secret = (id: string) => getCodec("Secret").create({ id });
const config = (id: string) => getCodec("Config").create({ id });
const needing = (secretId: string, configId: string) =>
  aTask({
    id: "t1",
    spec: { container: { secrets: [{ secretId }], configs: [{ configId }] } },
  });

test("a task gets only the dependencies it references, and prefers its own copy", () => {
  const dependencies = new Dependencies();
  dependencies.reset();
  for (const id of ["s1", "s1.t1", "s1.t2", "s2"]) dependencies.add({ secret: secret(id) });
  for (const id of ["c1", "c2"]) dependencies.add({ config: config(id) });
  const { secrets, configs } = dependencies.of(needing("s1", "c2"));
  expect([...secrets].map(([id, { id: copy }]) => [id, copy])).toEqual([["s1", "s1.t1"]]);
  expect([...configs.keys()]).toEqual(["c2"]);
});

test("dependencies are dropped when removed or missing from a complete set", () => {
  const dependencies = new Dependencies();
  dependencies.add({ secret: secret("s1") });
  expect(dependencies.check(needing("s1", "c1")).type).toBe("awaited");
  dependencies.add({ config: config("c1") });
  expect(dependencies.check(needing("s1", "c1")).type).toBe("present");
  dependencies.delete({ config: config("c1") });
  dependencies.reset();
  const { secrets, configs } = dependencies.of(needing("s1", "c1"));
  expect([secrets.size, configs.size]).toEqual([0, 0]);
  expect(dependencies.check(needing("s1", "c1")).type).toBe("missing");
});
