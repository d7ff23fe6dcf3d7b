// The lines above a page: the swarm's status, the views, and the breadcrumbs.

import type { NodeUsage } from "@swarmkit/proto/types";
import { sum } from "../../format/quantity.ts";
import type { TopData } from "./data.ts";
import { type Page, rootView, type TopState, viewNames } from "./state.ts";
import { formatShare, shareTone } from "./tables/columns.ts";
import { type Line, lineWidth, span, widthOf } from "./text.ts";

export function statusLine(data: TopData, width: number): Line {
  const { mirror, totals, isReadOnly, user } = data;
  const target = user ? `${user.name} (${user.role}) at ${data.target}` : data.target;
  const { state, message } = mirror.connection;
  if (state === "connecting") return [span(" Connecting…", "dim")];
  if (state !== "live") return [span(` Out of date, reconnecting: ${message}`, "bad")];
  const problems = mirror.problems.rows.size;
  const nodes = [...mirror.nodes.rows.values()];
  const counts = [...mirror.services.rows.values()]
    .filter(({ mode }) => mode === "replicated" || mode === "global")
    .map((service) => service.counts);
  const ratio = (label: string, part: number, whole: number): Line => [
    span(`  ${label} `, "dim"),
    span(`${part}/${whole}`, part < whole ? "warning" : "plain"),
  ];
  const share = (label: string, used: (node: NodeUsage) => number, total: typeof used): Line => {
    const value = sum(totals.nodes, used) / sum(totals.nodes, total);
    return Number.isFinite(value)
      ? [span(`  ${label} `, "dim"), span(formatShare(value), shareTone(value))]
      : [];
  };
  const line = [
    problems === 0
      ? span(" No problems", "good")
      : span(` ${problems} problem${problems === 1 ? "" : "s"}`, "bad"),
    span(isReadOnly ? "  read-only" : "", "accent"),
    ...ratio(
      "Nodes",
      sum(nodes, (node) => Number(node.state === "ready")),
      nodes.length,
    ),
    ...ratio(
      "Tasks",
      sum(counts, ({ running }) => running),
      sum(counts, ({ desired }) => desired),
    ),
    ...share(
      "CPU",
      ({ latest }) => latest.cpuCores,
      ({ cpuCount }) => cpuCount,
    ),
    ...share(
      "Memory",
      ({ latest }) => latest.memoryBytes,
      ({ memoryTotalBytes }) => memoryTotalBytes,
    ),
  ];
  const gap = Math.max(2, width - lineWidth(line) - widthOf(target) - 1);
  return [...line, span(" ".repeat(gap) + target, "dim")];
}

/** On a narrow terminal, the other views' names are omitted. */
export function tabsLine(state: TopState, width: number): Line {
  const current = rootView(state);
  const compose = (label: (name: string) => string, padding = ""): Line =>
    viewNames.flatMap((name, index) =>
      name === current
        ? [span(" "), span(`${index + 1} ${label(name) || name}`, "selected"), span(padding)]
        : [span(` ${index + 1}`, "accent"), span(` ${label(name)}`.trimEnd() + padding, "dim")],
    );
  // The second choice fits 80 columns.
  const choices = [
    compose((name) => name, " "),
    compose((name) => (name === "volumes" ? "vols" : name)),
  ];
  return choices.find((line) => lineWidth(line) <= width) ?? compose(() => "");
}

/** Omits the outermost pages if the path is too long. */
export function breadcrumbLine({ page, parents }: TopState, status: string, width: number): Line {
  const current = [
    span(`${titleOf(page)} `, "strong"),
    span(page.filter && `/${page.filter} `, "warning"),
    span(status && `[${status}] `, "dim"),
  ];
  const path = parents.map((parent) => span(`${titleOf(parent)} > `, "dim"));
  const compose = (): Line => [span("─ ", "dim"), ...path, ...current];
  while (path.length > 0 && lineWidth(compose()) > width) path.shift();
  return [...compose(), span("─".repeat(Math.max(0, width - lineWidth(compose()))), "dim")];
}

function titleOf(page: Page): string {
  if (page.kind === "table") return page.scope ? `${page.view}(${page.scope.name})` : page.view;
  return "target" in page ? `${page.kind}(${page.target.name})` : page.kind;
}
