// The commands of docs/tutorial.md, for the tests that run them.
import { readFileSync } from "node:fs";

/** The shell commands of each section that has any, by heading. */
export function findSteps(page: string): ReadonlyMap<string, string> {
  const steps = new Map<string, string>();
  for (const section of page.split(/^## /m).slice(1)) {
    const blocks = [...section.matchAll(/^```sh\n([\s\S]*?)^```$/gm)].map(([, code]) => code);
    if (blocks.length > 0) steps.set(section.slice(0, section.indexOf("\n")), blocks.join(""));
  }
  return steps;
}

/** The commands of one section, as a shell script. */
export function readTutorialStep(heading: string): string {
  const script = findSteps(readFileSync("docs/tutorial.md", "utf8")).get(heading);
  if (script === undefined) throw new Error(`the tutorial has no commands under "${heading}"`);
  return script;
}
