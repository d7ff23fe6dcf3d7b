import { Problems } from "@swarmkit/spec/compose";
import { describe, expect, test } from "vitest";
import { CliError } from "../../base/errors.ts";
import { printSteps } from "../../operations/command/print-steps.ts";
import { runSwarmctl } from "../../testing/run-swarmctl.ts";
import { reportProblems } from "./report-problems.ts";

const text = { why: "it is so", remedy: "change it" };

function report(kinds: readonly ("refuse" | "cannot" | "warn")[], judgement = {}) {
  const problems = new Problems();
  for (const [index, kind] of kinds.entries()) {
    const place = { file: "compose.yaml", line: index + 1, column: 5 };
    problems[kind](place, { ...text, what: `${kind} is not set`, why: `reason ${index}` });
  }
  const lines: string[] = [];
  try {
    reportProblems(printingTo(lines), problems, judgement);
    return { lines, error: undefined };
  } catch (error) {
    return { lines, error: error instanceof CliError ? error.message : error };
  }
}

describe("an unsupported feature", () => {
  const message = "compose.yaml:1:5: cannot is not set: reason 0; change it";

  test("causes the files to be rejected", () => {
    expect(report(["cannot"])).toEqual({ lines: [], error: message });
  });

  test("is ignored with a warning under --lenient", () => {
    expect(report(["cannot"], { isLenient: true })).toEqual({
      lines: [`Warning: ${message}\n`],
      error: undefined,
    });
  });
});

test("invalid files are rejected even with --lenient", () => {
  const { lines, error } = report(["cannot", "refuse", "warn"], { isLenient: true });
  expect(lines).toEqual([
    expect.stringMatching(/^Warning: compose.yaml:1:5: /),
    expect.stringMatching(/^Warning: compose.yaml:3:5: /),
  ]);
  expect(error).toMatch(/^compose.yaml:2:5: /);
});

test.each([
  ["compose.yaml", "$ABSENT", ""],
  [".env", "$TAG", "TAG=$ABSENT"],
])("an unset variable in %s is an error in strict mode", async (file, tag, variables) => {
  const files = new Map([
    ["/shop/compose.yaml", Buffer.from(`services: {web: {image: "web:1${tag}"}}`)],
    ["/shop/.env", Buffer.from(variables)],
  ]);
  const run = (flags: string) =>
    runSwarmctl(`stack config -c /shop/compose.yaml${flags}`, { files });
  expect((await run("")).exitCode).toBe(0);
  expect((await run(" --strict")).stderr).toMatch(new RegExp(`^Error: .*${file}:.*ABSENT`));
});

test("other warnings pass in strict mode", () => {
  expect(report(["warn"], { isStrict: true }).error).toBeUndefined();
});

test("the same problem in thirty services is reported in one line", () => {
  const problems = new Problems();
  for (let line = 1; line <= 30; line += 1) {
    const place = { file: "compose.yaml", line, column: 5 };
    problems.warn(place, { ...text, what: `services.web${line}.build is ignored` });
  }
  const lines: string[] = [];
  reportProblems(printingTo(lines), problems);
  expect(lines).toEqual([
    "Warning: compose.yaml:1:5: services.web1.build is ignored (and 29 more like it): it is so; change it\n",
  ]);
});

function printingTo(lines: string[]): Parameters<typeof reportProblems>[0] {
  const print = (text: string): void => void lines.push(text);
  return { report: printSteps({ tell: print, write: print }) };
}
