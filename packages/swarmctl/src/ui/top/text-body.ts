// The pages that are scrolling text: help, describe, why and an action's plan.
import { keepCause } from "@swarmkit/spec/problems";
import type { Explanation } from "../../view-model/queries.ts";
import type { ActionPlan, ConsoleSize, Outcome } from "../../view-model/session.ts";
import { describeChange, stepsOf, toSentence } from "../../view-model/steps.ts";
import type { Body } from "./body.ts";
import { describeFailure, excerptOf, type TopData } from "./data.ts";
import { filterRows } from "./filter.ts";
import { clamp, type TextPage } from "./state.ts";
import { fit, type Line, plainText, span, widthOf, wrap } from "./text.ts";

const keysWidth = 18;

const sections: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  Navigate: {
    "1-9, tab": "switch views",
    ":": "go to a view by name, such as :nodes or :svc",
    "up down, k j": "move by one row",
    "pgup pgdn, g G": "move by one page, or to the start or end",
    "enter, esc": "open the selected row, or go back",
    "/": "filter by words; !word excludes",
    "N S C M A": "sort by name, status, CPU, memory or age; again to reverse",
    "< >, I": "sort by the previous or next column, or invert the order",
    "ctrl-r, ctrl-l": "reload the page, or redraw the screen",
    "q, ctrl-c": "quit",
  },
  Inspect: {
    d: "describe a service, task or node",
    w: "explain why it is not running",
    l: "logs of a service or task",
    e: "events of a service or node",
    h: "revision history of a service",
    c: "containers of a task that has several",
    a: "show or hide tasks that have stopped",
    s: "open a shell in a task; ctrl-] disconnects",
  },
  "Change (shows a plan, which y confirms)": {
    s: "scale a service",
    r: "restart a service, or drain a node",
    u: "roll back a service, or activate a node",
    p: "promote canaries",
    t: "run a job now",
  },
  Logs: { f: "pause or follow", w: "wrap long lines", t: "show timestamps" },
};

/** The plan's summary counts all steps. */
const planStepsMax = 1000;
const margin = span(" ");

export function textBody(page: TextPage, data: TopData, { columns, rows }: ConsoleSize): Body {
  const all = filterRows(linesOf(page, data, columns), page.filter, [plainText]);
  const offset = clamp(page.offset, all.length - rows);
  return {
    page,
    lines: all.slice(offset, offset + rows),
    status: all.length > rows ? `${offset + 1}-${offset + rows}/${all.length}` : "",
    pageSize: rows,
    move: (distance) => ({ ...page, offset: clamp(offset + distance, all.length - rows) }),
    target: "target" in page ? page.target : undefined,
    quotedId: findQuotedId(page, data),
  };
}

/** The log is shortened, so that the first remedy is within `rows` lines. */
export function explanationLines(
  { title, reasons }: Explanation,
  width: number,
  log: readonly string[],
  rows: number = Infinity,
): readonly Line[] {
  const [why = [], fix = [], ...rest] = reasons.flatMap(({ why, remedy }) => [
    wrap(span(why), width, span(" Why: ", "warning")),
    remedy === "" ? [] : wrap(span(remedy), width, span(" Fix: ", "good")),
  ]);
  const heading = wrap(span(title, "strong"), width, margin);
  const room = Math.max(1, rows - heading.length - why.length - fix.length);
  const label = span(" Log: ", "dim");
  const quoted = keepCause(log, room).flatMap((line) =>
    rows === Infinity ? wrap(span(line), width, label) : [[label, span(line)]],
  );
  return [...heading, ...why, ...quoted, ...fix, ...rest.flat()];
}

function findQuotedId(page: TextPage, { answers, mirror }: TopData): string | undefined {
  if (page.kind !== "why") return undefined;
  if (page.target.kind !== "task") return mirror.problems.rows.get(page.target.id)?.taskId;
  return answers.explain?.ok ? answers.explain.value.quotedId : undefined;
}

function linesOf(page: TextPage, data: TopData, width: number): readonly Line[] {
  const { answers, mirror } = data;
  const show = <Value>(
    outcome: Outcome<Value> | undefined,
    format: (value: Value, width: number) => readonly Line[],
  ): readonly Line[] => {
    if (outcome === undefined) return [[span(" Loading…", "dim")]];
    return outcome.ok
      ? format(outcome.value, width)
      : wrap(span(describeFailure(outcome.failure), "bad"), width, margin);
  };
  switch (page.kind) {
    case "help":
      return helpLines(width);
    case "plan":
      return show(page.plan, planLines);
    case "describe":
      return show(answers.describe, ({ text }) =>
        text
          .trimEnd()
          .split("\n")
          .flatMap((line) => wrap(span(line), width, margin)),
      );
    case "why": {
      const { kind, id, name } = page.target;
      const log = excerptOf(data, findQuotedId(page, data));
      if (kind === "task") return show(answers.explain, (it) => explanationLines(it, width, log));
      const problem = mirror.problems.rows.get(id);
      return problem
        ? explanationLines(problem, width, log)
        : [[span(` No problem found for ${name}.`)]];
    }
  }
}

/** Warnings come first, so that they are visible without scrolling. */
function planLines(plan: ActionPlan, width: number): readonly Line[] {
  const [summary] = stepsOf(plan.steps, "summary");
  const { tasks = [] } = summary ?? {};
  const steps = tasks.slice(0, planStepsMax);
  const changes = [
    ...stepsOf(plan.steps, "change").map(describeChange),
    ...stepsOf(plan.steps, "info").map(toSentence),
  ];
  const omitted = tasks.length - steps.length;
  const nameWidth = Math.max(0, ...steps.map(({ task }) => widthOf(task)));
  return [
    ...wrap(span(plan.title, "strong"), width, margin),
    ...wrap(span(plan.command, "dim"), width, span(" $ ", "dim")),
    ...stepsOf(plan.steps, "note", "warning", "risk").flatMap((step) =>
      wrap(span(toSentence(step), "warning"), width, span(" Warning: ", "warning")),
    ),
    [],
    ...[...changes, summary?.text ?? ""].flatMap((text) => wrap(span(text), width, margin)),
    ...steps.map(({ action, task, from, to }) => [
      span(`   ${action.padEnd(9)}`, action === "stop" || action === "wait" ? "warning" : "accent"),
      span(
        `${fit(task, nameWidth)}  ${from && to && from !== to ? `${from} -> ${to}` : from || to}`,
      ),
    ]),
    ...(omitted === 0 ? [] : [[span(`   and ${omitted} more`, "dim")]]),
  ];
}

function helpLines(width: number): readonly Line[] {
  return Object.entries(sections).flatMap(([title, keys]) => [
    [span(` ${title}`, "strong")],
    ...Object.entries(keys).flatMap(([key, text]) =>
      wrap(span(text), width, span(`  ${key}`.padEnd(keysWidth), "accent")),
    ),
    [],
  ]);
}
