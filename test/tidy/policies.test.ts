// docs/reference/policies.md lists every policy, and docs/reference/mixed-versions.md every feature. Run vitest with
// -u to regenerate their tables.
import { globSync } from "node:fs";
import { expect, test } from "vitest";
import {
  featureTable,
  negotiatedFeatureTable,
  nodeFeatureTable,
} from "../../packages/spec/src/features/index.ts";
import { type Policy, policyTables } from "../../packages/spec/src/policies/index.ts";
import { flagName } from "../../packages/swarmctl/src/operations/command/define-command.ts";
import { readText } from "./repository.ts";

const page = "docs/reference/policies.md";
const commands: Record<string, string> = {
  service: "[`service create` and `service update`](cli/service.md#policies)",
  node: "[`node drain`](cli/node.md#swarmctl-node-drain)",
  cluster: "[`cluster update`](cli/cluster.md#swarmctl-cluster-update)",
};

function toRow({ label, flag, leaderFeature, modes }: Policy): string {
  const notes = [
    modes && `${modes.join(" and ").replaceAll("Job", "-job")} only`,
    leaderFeature && "needs every manager",
  ];
  const cells = [`\`${label}\``, `\`${flagName(flag)}\``, notes.filter(Boolean).join("; ")];
  return `| ${cells.join(" | ")} |\n`.replace(/ {2,}/g, " ");
}

test("docs/reference/policies.md has all policies", async () => {
  const text = readText(page);
  const sections = Object.entries(policyTables).map(
    ([owner, policies]) =>
      `\n### Policies of a ${owner}\n\nFor the values and defaults, see ${commands[owner]}.\n\n` +
      `| Label | Flag | Restrictions |\n| --- | --- | --- |\n${policies.map(toRow).join("")}`,
  );
  const [byHand] = text.split("\n### Policies of");
  await expect(byHand + sections.join("")).toMatchFileSnapshot(`../../${page}`);
});

test("docs/reference/mixed-versions.md has all features", async () => {
  const path = "docs/reference/mixed-versions.md";
  const verdicts = { warn: "Allowed", consent: "Needs consent", refuse: "Refused" };
  const toCell = (text: string) =>
    text.replace(/^./, (it) => it.toUpperCase()).replace(/--[\w-]+/g, "`$&`");
  const rows = Object.values(featureTable).map((row) => {
    const cells = [
      row.title,
      row.since,
      row.consequence,
      verdicts[row.firstUse],
      verdicts[row.promotion],
    ];
    return `| ${cells.map(toCell).join(" | ")} |\n`;
  });
  const nodeRows = [nodeFeatureTable, negotiatedFeatureTable]
    .flatMap((table) => Object.entries(table))
    .sort(([, left], [, right]) => left.since.localeCompare(right.since, "en", { numeric: true }))
    .map(([name, { since, fallback }]) => `| \`${name}\` | ${since} | ${toCell(fallback)} |\n`);
  const text = readText(path)
    .replace(/(?<=\| Promotion \|\n.*\n)(?:\|.*\n)+/, () => rows.join(""))
    .replace(/(?<=\| If a node lacks it \|\n.*\n)(?:\|.*\n)+/, () => nodeRows.join(""));
  expect(text).toContain(nodeRows.join(""));
  expect(text).toContain(rows.join(""));
  await expect(text).toMatchFileSnapshot(`../../${path}`);
});

test("only the label table spells out the project's label prefix", () => {
  const sources = globSync("packages/*/src/**/*.{ts,tsx}").filter((path) => !/\.test\./.test(path));
  const spelling = sources.filter((path) => readText(path).includes("swarmkit.ts."));
  expect(spelling).toEqual(["packages/spec/src/labels.ts"]);
});
