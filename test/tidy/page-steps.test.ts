// The page shows only typed steps. A warning that an operation prints as raw text would be missing there.
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { readText } from "./repository.ts";

const root = "packages/swarmctl/src/";
const entries = ["commands/web/page-commands.ts", "ui/session/live-session.ts"];
/** These provide the context's outputs, or have no context. */
const exempt = /\/(?:client|local)\/|\/(?:confined-context|step-stream|scope|print-steps)\.ts$/;
const rawOutput =
  /\btell\(|[cC]ontext\.(?:tell|write|outputs\.\w+\.write)\b|\{[\w\s,]*\b(?:tell|write)\b[\w\s,]*\}(?:: (?:Pick<)?CommandContext| = (?:this\.#)?context|, \{)/;

function listReached(): readonly string[] {
  const reached = new Set(entries.map((path) => root + path));
  const imports = /^(?:import|export) (?!type)[^;]*?from "(\.[^"]+)"|import\("(\.[^"]+)"/gm;
  for (const path of reached)
    for (const [, plain, lazy] of readText(path).matchAll(imports))
      reached.add(join(dirname(path), plain ?? lazy ?? ""));
  return [...reached];
}

test("no code that the page runs prints raw text", () => {
  const reached = listReached();
  expect(reached).toContain(`${root}stack/apply/apply.ts`);
  const printing = reached.filter((path) => !exempt.test(path) && rawOutput.test(readText(path)));
  expect(printing, "use context.report").toEqual([]);
});

test.each([
  'tell("Warning: x")',
  "context.write(text)",
  "function show({ client, write }: CommandContext) {",
  "async run({ write }, { names }) {",
])("%s is raw text", (code) => {
  expect(code).toMatch(rawOutput);
});
