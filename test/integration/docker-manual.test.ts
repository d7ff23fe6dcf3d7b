// Runs some examples from Docker's manual with both docker and swarmctl. `pnpm compare-commands` runs the full set.

import { spawnSync } from "node:child_process";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { comparePage } from "../lib/compare/command-comparison.ts";
import { findCommandReason } from "../lib/compare/command-reasons.ts";
import { files, linesOf, type Page, pages } from "../lib/compare/docker-manual.ts";
import { TwinSwarms } from "../lib/docker/twin-swarms.ts";

const quickPages = pages.filter(({ name }) => ["secret", "service ls"].includes(name));

let world: TwinSwarms;

describe.runIf(hasGoEngine("docker-manual.test.ts"))("examples from Docker's manual", () => {
  beforeAll(async () => {
    world = await TwinSwarms.start(files);
  });
  afterAll(() => world?.destroy());

  test.each(quickPages)(
    "$name commands have the same effect with swarmctl as with docker",
    async (page) => {
      const differences = await comparePage(world, page);
      const unexplained = differences.filter((each) => findCommandReason(each) === undefined);
      expect(unexplained).toEqual([]);
    },
  );
  test("the comparison detects an unexplained difference", async () => {
    // swarmctl has no such command as `docker info`.
    const name = "$(docker info > /dev/null 2>&1 && echo theirs || echo ours)";
    const text = `docker service create -d --name ${name} localhost:5000/shop:1`;
    const page: Page = { name: "planted", text, runs: false };
    const differences = await comparePage(world, page);
    expect(differences).toMatchObject([
      { kind: "service", subject: "theirs", left: "there" },
      { kind: "service", subject: "ours", right: "there" },
    ]);
    expect(differences.map(findCommandReason)).toEqual([undefined, undefined]);
  });
});

const hasClient = hasProgramsFor("the commands of Docker's client", ["docker"]);
const commands = ["service", "node", "secret", "config"];
/** It ends when somebody ends it; the tests of logs have it. */
const endless = "service logs --follow";

test.runIf(hasClient).each(commands)("the examples use every flag of docker %s", (noun) => {
  const verbs = [...help(noun).matchAll(/^ {2}([a-z]+) /gm)].map(([, verb = ""]) => verb);
  expect(verbs.length).toBeGreaterThan(3);
  const lines = pages.flatMap(linesOf);
  const missing = verbs.flatMap((verb) => {
    const names = verb === "ls" || verb === "rm" ? `(?:${verb}|list|remove)` : verb;
    const typed = lines.filter((line) => new RegExp(`\\bdocker ${noun} ${names}\\b`).test(line));
    const flags = help(noun, verb).matchAll(/^ +(?:(-\w), )?(--[a-z-]+)/gm);
    return [...flags]
      .filter(([, letter, name]) => !isTyped(typed, letter, name))
      .map(([, , name]) => `${noun} ${verb} ${name}`);
  });
  expect(missing.filter((flag) => flag !== endless)).toEqual([]);
});

function isTyped(lines: readonly string[], letter = "--none", name = ""): boolean {
  return lines.some((line) => new RegExp(` (?:${name}|${letter})(?![a-z-])`).test(line));
}

function help(...words: readonly string[]): string {
  return spawnSync("docker", [...words, "--help"], { encoding: "utf8" }).stdout;
}
