// The first two guides stay short. Each line of a shell block is one command, on one host.
import { expect, test } from "vitest";
import { readText } from "./repository.ts";

const commandsMax = { "docs/how-to/one-server.md": 12, "docs/how-to/three-hosts.md": 20 };

function listCommands(page) {
  return [...page.matchAll(/```sh\n([^`]*)```/g)].flatMap(([, block]) => block.match(/.+/g));
}

test.each(Object.entries(commandsMax))("%s needs at most %i commands", (path, limit) => {
  const commands = listCommands(readText(path));
  expect(commands.length).toBeGreaterThan(limit / 2);
  expect(commands.length).toBeLessThanOrEqual(limit);
  expect(commands.filter((command) => command.includes("&&"))).toEqual([]);
});

test("only the lines of shell blocks are commands", () => {
  const page = "`a`\n```sh\nb\nc\n```\n```yaml\nd\n```\n```sh\ne\n```\n";
  expect(listCommands(page)).toEqual(["b", "c", "e"]);
});
