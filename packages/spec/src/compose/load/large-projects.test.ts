// Work is counted, not timed: a warning is counted each time its file is interpolated.
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { loadTexts } from "../testing/load-texts.ts";

type Files = Record<string, string>;

const range = (length: number): number[] => Array.from({ length }, (_, index) => index);
const services = (count: number, body: (index: number) => string): string =>
  `services:\n${range(count)
    .map((index) => `  s${index}: {${body(index)}}\n`)
    .join("")}`;

/** The project's file is `a`, or else the first one. */
function load(files: Files) {
  const [main = ""] = "a" in files ? ["a"] : Object.keys(files);
  const { loaded, problems, reads } = loadTexts(files, { files: [main] });
  const errors = problems.all.filter(({ kind }) => kind === "error").map(({ why }) => why);
  return { services: loaded?.project.services, errors, reads, passes: problems.count("warning") };
}

describe("a file is read and interpolated once", () => {
  test("when each of 40 files includes all later ones, each with its own .env", () => {
    const files: Files = {};
    for (const at of range(40)) {
      const later = range(40)
        .slice(at + 1)
        .map((other) => `../d${other}/c.yaml`);
      files[`d${at}/c.yaml`] =
        `include: [${later}]\nservices: {s${at}: {image: "x$V${at}$UNSET", x-list: [a]}}`;
      files[`d${at}/.env`] = `V${at}=${at}`;
    }
    const { services, errors, reads, passes } = load(files);
    expect({ errors, passes }).toEqual({ errors: [], passes: 40 });
    expect(reads).toEqual([...new Set(reads)]);
    expect(services?.get("s39")).toMatchObject({ image: "x39", "x-list": ["a"] });
  });

  test("when 1,000 services extend it and share an env_file", () => {
    const {
      services: all,
      errors,
      reads,
      passes,
    } = load({
      "a.yaml": services(1000, (at) => `extends: {file: b.yaml, service: s${at}}`),
      "b.yaml": `x-a: $UNSET\n${services(1000, () => "image: x, env_file: e")}`,
      e: "A=1",
    });
    expect({ errors, passes, size: all?.size }).toEqual({ errors: [], passes: 1, size: 1000 });
    expect(reads).toEqual([...new Set(reads)]);
  });

  test("but again when a variable that it uses differs", () => {
    const { services } = load({
      "a.yaml": "include: [{path: b.yaml, env_file: one}, {path: b.yaml, env_file: two}]",
      "b.yaml": "include: [c.yaml]",
      "c.yaml": "services: {s: {image: x, dns: [$DNS]}}",
      one: "DNS=10.0.0.1",
      two: "DNS=10.0.0.2",
    });
    expect(services?.get("s")?.dns).toEqual(["10.0.0.2", "10.0.0.1"]);
  });
});

describe("a long chain is loaded", () => {
  test.each(["depends_on: [s%]", "extends: s%"])("of 10,000 times %s", (link) => {
    const body = (at: number) => `image: x, ${at < 9999 ? link.replace("%", `${at + 1}`) : ""}`;
    const { services: all, errors } = load({ "a.yaml": services(10_000, body) });
    expect({ errors, size: all?.size }).toEqual({ errors: [], size: 10_000 });
  });

  test.each([
    [200, []],
    [201, ["its includes are nested more than 200 deep"]],
  ])("of %i includes, up to the limit", (count, errors) => {
    const chain = range(count).map((at) => [`${at}.yaml`, `include: [${at + 1}.yaml]`]);
    const last = [`${count}.yaml`, "services: {s: {image: 'x$UNSET'}}"];
    expect(load(Object.fromEntries([...chain, last])).errors).toEqual(errors);
  });
});

describe("a cycle is reported", () => {
  test("through an override of an include", () => {
    const files = { "a.yaml": "include: [{path: [b.yaml, a.yaml]}]", "b.yaml": "services: {}" };
    expect(load(files).errors).toEqual(["it includes itself: a.yaml → a.yaml"]);
  });

  test("once, however many services lead to it, and beside other cycles", () => {
    const text = services(5, (at) => `extends: s${[1, 2, 1, 0, 4][at]}`);
    expect(load({ a: text }).errors).toEqual([
      "it extends itself: s1 in a → s2 in a → s1 in a",
      "it extends itself: s4 in a → s4 in a",
    ]);
  });

  test("in one short line when it is long", () => {
    const text = services(5000, (at) => `image: x, depends_on: [s${(at + 1) % 5000}]`);
    expect(load({ a: text }).errors).toEqual([expect.stringContaining("s4 → (4990 more) → s4995")]);
  });

  test("if and only if the includes form a cycle", async () => {
    const graphs = fc.array(fc.array(fc.nat(5), { maxLength: 2 }), { minLength: 6, maxLength: 6 });
    await fc.assert(
      fc.property(graphs, fc.boolean(), (graph, asOverrides) => {
        const files = graph.map((targets, at) => {
          const paths = targets.map((target) => `f${target}`);
          const list = asOverrides && paths.length > 0 ? `{path: [${paths}]}` : paths;
          return [`f${at}`, `include: [${list}]\nservices: {s${at}: {image: x}}`];
        });
        const reached = new Set<string>();
        const hasCycle = (at: number, chain: readonly number[]): boolean => {
          reached.add(`s${at}`);
          return chain.includes(at) || (graph[at] ?? []).some((to) => hasCycle(to, [...chain, at]));
        };
        const { services, errors } = load(Object.fromEntries(files));
        expect(errors.some((why) => why.includes("includes itself"))).toBe(hasCycle(0, []));
        if (errors.length === 0) expect(new Set(services?.keys())).toEqual(reached);
      }),
      { seed: 35, numRuns: 300 },
    );
  });
});

describe("input is refused when it grows too large", () => {
  const large = "x".repeat(2 ** 20);
  const bytes = "it expands to more than 64 MiB";
  const values = "it expands to more than 1000000 values";
  const doubling = range(40).map((at) => `V${at + 1}=$V${at}$V${at}`);
  const ladder = range(30).flatMap((at) => [
    [`a${at}`, `include: [b${at}, c${at}]`],
    [`b${at}`, `include: [a${at + 1}]\nx-list: [b]`],
    [`c${at}`, `include: [a${at + 1}]\nx-list: [c]`],
  ]);
  const directories = range(2001).map((at) => `{path: b, project_directory: d${at}}`);
  const cases: Record<string, readonly [Files, string]> = {
    "variables that double": [
      { a: "services: {s: {image: x}}", ".env": ["V0=x", ...doubling].join("\n") },
      "variables add more than 2 MiB to the value",
    ],
    "a variable behind aliases": [
      { a: `x-a: &a [$V]\nx-b: [${Array(70).fill("*a")}]`, ".env": `V=${large}` },
      bytes,
    ],
    "a variable that services name": [
      { a: services(70, () => "image: x, environment: [V]"), ".env": `V=${large}` },
      bytes,
    ],
    env_file: [{ a: services(70, () => "image: x, env_file: e"), e: `V=${large}` }, bytes],
    extends: [{ a: services(70, (at) => (at === 0 ? `image: ${large}` : "extends: s0")) }, bytes],
    "port ranges": [{ a: services(99, () => "image: x, ports: [1-65535]") }, values],
    "lists that includes double": [{ ...Object.fromEntries(ladder), a30: "x-list: []" }, values],
    files: [
      { a: `include: [${range(500)}]`, ...Object.fromEntries(range(500).map((at) => [at, ""])) },
      "with 499, the project has more than 500 files",
    ],
    documents: [
      { a: `include: [${directories}]`, b: "x-a: 1" },
      "it has more than 2000 YAML documents",
    ],
    includes: [
      { a: `include: [${Array(10_001).fill("b")}]`, b: "" },
      "it has more than 10000 includes",
    ],
  };
  test.each(Object.entries(cases))("through %s", (_, [files, why]) => {
    expect(load(files).errors).toEqual([why]);
  });
});
