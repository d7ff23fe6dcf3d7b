import { expect, test } from "vitest";
import { readExpressions } from "./run-expressions.ts";

test("constraints and affinities are extracted from the environment and labels", () => {
  const env = ["A=1", "constraint:disk==ssd", "affinity:container!=db", "constraint:node==~one"];
  const labels = { kept: "yes", "com.docker.swarm.constraints": '["rack==a*"]' };
  const read = readExpressions(env, labels);
  expect(read).toMatchObject({ ok: true, value: { env: ["A=1"], labels: { kept: "yes" } } });
  expect(read.ok && read.value.expressions).toEqual([
    { kind: "constraint", key: "disk", isEqual: true, value: "ssd", isSoft: false },
    { kind: "affinity", key: "container", isEqual: false, value: "db", isSoft: false },
    { kind: "constraint", key: "node", isEqual: true, value: "one", isSoft: true },
    { kind: "constraint", key: "rack", isEqual: true, value: "a*", isSoft: false },
  ]);
});

test.each(["constraint:disk=ssd", "constraint:==ssd", "affinity:db"])(
  "%s is not a valid constraint or affinity",
  (variable) => {
    expect(readExpressions([variable], {})).toMatchObject({ ok: false, code: "invalid-argument" });
  },
);

test("a label that is not a JSON list yields no constraints or affinities", () => {
  const read = readExpressions([], { "com.docker.swarm.affinities": "image==db" });
  expect(read).toMatchObject({ ok: true, value: { expressions: [] } });
});
