import { dependenciesLabel } from "@swarmkit/spec/stack";
import { expect, test } from "vitest";
import { aService } from "../../testing/builders.ts";
import { ComponentHarness } from "../../testing/component-harness.ts";
import { countSteps } from "../../testing/count-steps.ts";
import { DependencyGraph } from "./dependency-graph.ts";

/** Returns a function that lists the edges, written `a>b`, that are part of a cycle. */
function prepare(edges: readonly string[]) {
  const pairs = edges.map((edge) => edge.split(">"));
  const harness = new ComponentHarness([]);
  for (const name of new Set(pairs.flat())) {
    const needs = pairs.filter(([from]) => from === name).map(([, to]) => `${to}=started`);
    const labels = { [dependenciesLabel]: needs.join() };
    harness.create("service", aService({ id: name, spec: { annotations: { name, labels } } }));
  }
  const graph = new DependencyGraph(harness.view);
  const get = (id = "") => harness.get("service", id);
  return () =>
    pairs.filter(([from, to]) => graph.isMutual(get(from), get(to))).map((pair) => pair.join(">"));
}

test.each([
  ["a>b a>c b>d c>d", ""],
  ["a>a a>b", "a>a"],
  ["a>b b>c c>d d>b d>e", "b>c c>d d>b"],
  ["a>b b>a b>c c>d d>c", "a>b b>a c>d d>c"],
])("of the dependencies %s, the cyclic ones are '%s'", (edges, cyclic) => {
  expect(prepare(edges.split(" "))().join(" ")).toBe(cyclic);
});

test("checking a whole chain takes linear time", () => {
  const steps = (length: number) =>
    countSteps(prepare(Array.from({ length }, (_, index) => `s${index}>s${index + 1}`)));
  expect(steps(400)).toBeLessThan(8 * steps(100));
});
