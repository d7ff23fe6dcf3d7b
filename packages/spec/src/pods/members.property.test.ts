import { getCodec } from "@swarmkit/proto";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { checkTaskSpec } from "../checks/task-spec.ts";
import { joinMembers, listMembers, mainRole } from "./members.ts";

const label = "swarmkit.ts.pod";
const texts = fc.array(fc.constantFrom("/a", "A=@a:b", "a:b=c", "é,", "../a"), { maxLength: 3 });
const spec = fc
  .tuple(texts, texts, texts, fc.constantFrom("", "c2VjcmV0"), fc.nat(9))
  .map(([env, targets, files, registryAuth, nanoCpus]) =>
    getCodec("TaskSpec").create({
      resources: { reservations: { nanoCpus } },
      container: {
        image: "image",
        env,
        mounts: targets.map((target) => ({ target })),
        secrets: files.map((name) => ({ file: { name } })),
        configs: targets.map((name) => ({ file: { name } })),
        ...(registryAuth && { pullOptions: { registryAuth } }),
      },
    }),
  );
const members = fc.array(spec, { minLength: 2, maxLength: 4 }).map((specs) =>
  specs.map((spec, at) => ({
    ...mainRole,
    name: "a".repeat(at + 1),
    kind: at ? "SIDECAR" : "MAIN",
    spec,
  })),
);

test("each member gets back exactly its own settings, and the label has no values to hide", async () => {
  const property = fc.property(members, (given) => {
    const joined = joinMembers(given);
    expect(listMembers(joined)).toEqual(given);
    expect(Buffer.from(joined.container.labels[label], "base64").toString()).not.toMatch(
      /c2Vj|a:b/,
    );
  });
  await fc.assert(property, { seed: 66 });
});

test("a damaged label is refused or valid, and never throws", async () => {
  const property = fc.property(members, fc.nat(), fc.nat(255), (given, position, byte) => {
    const joined = joinMembers(given);
    const bytes = Buffer.from(joined.container.labels[label], "base64");
    bytes[position % bytes.length] = byte;
    const labels = { [label]: bytes.toString("base64") };
    const damaged = { ...joined, container: { ...joined.container, labels } };
    expect(checkTaskSpec(damaged) !== undefined || listMembers(damaged).length > 1).toBe(true);
  });
  await fc.assert(property, { seed: 66, numRuns: 500 });
});
