// Formats the fault matrix as a Markdown table, one row at a time.
import type { System } from "./orchestrator.ts";
import type { Outcome } from "./trial.ts";

/** An outcome, or why there is none. */
export type Results = ReadonlyMap<System, Outcome | string>;

/** Both ends of a period are sampled once a second, in each of two systems. */
const resolutionSeconds = 2;
const compared = [
  ["failing", "requests", resolutionSeconds],
  ["untilAllRun", "replicas", resolutionSeconds],
  ["restarted", "restarts", 0],
] as const;
const titles = [
  "Fault",
  "System",
  "Requests fail, s",
  "All replicas run after, s",
  "Healthy tasks restarted",
  "Mesh fails via healthy / sick hosts, s",
  "`service ls` false, s",
  "Problem after, s",
  "Notes",
];

export const tableHead: string = toLine(titles) + toLine(titles.map(() => "---"));

export function formatRow(name: string, results: Results): string {
  const lines = [...results].map(([system, result]) => {
    if (typeof result === "string") return [name, system, ...titles.slice(3).map(() => ""), result];
    const { failing, restarted, restartedOnSick, meshFailing, meshFailingOnSick } = result;
    const restarts =
      restartedOnSick > 0 ? `${restarted} (${restartedOnSick} on sick hosts)` : restarted;
    const isOwn = system === "swarmd";
    const own = isOwn
      ? [
          `${meshFailing} / ${meshFailingOnSick}`,
          result.falseListing,
          result.untilProblem ?? "none",
        ]
      : [system === "docker" ? "n/a: needs IPVS" : "n/a: has no mesh", "", ""];
    const notes = [...(isOwn ? listDeficits(result, results) : []), ...result.notes];
    return [name, system, failing, formatRecovery(result), restarts, ...own, notes.join("; ")];
  });
  return lines.map(toLine).join("");
}

function formatRecovery({ untilAllRun, short, isAfterLift }: Outcome): string {
  if (untilAllRun === Infinity) return "never";
  const remarks = [
    ...(isAfterLift ? ["only after the lift"] : []),
    ...(untilAllRun - short > resolutionSeconds ? [`missing for ${short}`] : []),
  ];
  return remarks.length === 0 ? String(untilAllRun) : `${untilAllRun} (${remarks.join(", ")})`;
}

function listDeficits(own: Outcome, results: Results): readonly string[] {
  return [...results].flatMap(([system, peer]) => {
    if (typeof peer === "string") return [];
    const worse = compared.filter(([figure, , margin]) => own[figure] > peer[figure] + margin);
    return worse.length === 0
      ? []
      : `**BEHIND ${system}** (${worse.map(([, title]) => title).join(", ")})`;
  });
}

export function toLine(cells: readonly (string | number)[]): string {
  return `| ${cells.map((cell) => String(cell).replace(/[\s|]+/g, " ")).join(" | ")} |\n`;
}
