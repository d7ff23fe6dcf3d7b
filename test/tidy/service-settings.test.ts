// docs/reference/service-options.md lists every entry of the settings table, except the policies, which
// docs/reference/policies.md lists. Run vitest with -u to regenerate it.
import { expect, test } from "vitest";
import { policyTopic } from "../../packages/swarmctl/src/cli/service-settings/policies.ts";
import type {
  Setting,
  Spelling,
  Topic,
  Use,
} from "../../packages/swarmctl/src/cli/service-settings/setting.ts";
import { topics } from "../../packages/swarmctl/src/cli/service-settings/table.ts";
import { flagName } from "../../packages/swarmctl/src/operations/command/define-command.ts";
import { readText } from "./repository.ts";

const page = "docs/reference/service-options.md";
const lastByHand = "## All settings";

function toCell(spellings: readonly Spelling[]): string {
  const names = spellings.flatMap(({ key, flag: { short } }) =>
    short === undefined ? [flagName(key)] : [`-${short}`, flagName(key)],
  );
  return [...new Set(names)].map((name) => `\`${name}\``).join(" ");
}

function toRow({ field, spellings }: Setting): string {
  const own = (use: Use): readonly Spelling[] =>
    spellings.filter(({ uses, isSwarmkits }) => uses.includes(use) && isSwarmkits !== true);
  const others = spellings.filter(({ isSwarmkits }) => isSwarmkits);
  const cells = [toCell(own("create")), toCell(own("update")), toCell(others), `\`${field}\``];
  return `| ${cells.join(" | ")} |\n`.replace(/ {2,}/g, " ");
}

function toSection({ heading, settings }: Topic): string {
  const head = "| Create | Update | SwarmKit flag | Field |\n| --- | --- | --- | --- |\n";
  return `\n### ${heading.replace(":", "")}\n\n${head}${settings.map(toRow).join("")}`;
}

test("docs/reference/service-options.md has all settings", async () => {
  const text = readText(page);
  const place = text.indexOf(lastByHand);
  expect(place).toBeGreaterThan(0);
  const next = text.indexOf("\n### ", place);
  const byHand = next === -1 ? text : text.slice(0, next);
  const sections = topics.filter((topic) => topic !== policyTopic).map(toSection);
  await expect(byHand + sections.join("")).toMatchFileSnapshot(`../../${page}`);
});
