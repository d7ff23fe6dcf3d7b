// The page of differences from Docker lists exactly the differences that the comparison tests accept.
import { expect, test } from "vitest";
import { commandReasons } from "../lib/compare/command-reasons.ts";
import { reasons } from "../lib/compare/container-reasons.ts";
import { apiReasons } from "../lib/compare/docker-api-reasons.ts";
import { differences } from "../lib/dns/differences.ts";
import { readTable } from "./markdown.ts";
import { readText } from "./repository.ts";

const page = readText("docs/reference/differences-from-docker.md");

test.each([
  { heading: "CLI behavior", accepted: commandReasons },
  { heading: "Containers", accepted: reasons },
  { heading: "DNS", accepted: differences },
  { heading: "Docker API", accepted: apiReasons },
])("the table under $heading matches the accepted differences", ({ heading, accepted }) => {
  // Several patterns can share one description, which the page lists once.
  const rows = new Map(accepted.map(({ what, why }) => [what, why]));
  expect(readTable(page, heading)).toEqual([...rows]);
});
