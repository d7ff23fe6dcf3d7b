// The keys that depend on the page and the selected object. Key handling and the hints both read this list.

import type { Action } from "../../view-model/actions.ts";
import { actionTable } from "../../view-model/actions.ts";
import type {
  NodeActionKind,
  NodeSummary,
  ServiceActionKind,
  ServiceSummary,
  TaskSummary,
} from "../../view-model/summaries.ts";
import type { Right } from "../../view-model/tables.ts";
import type { Body } from "./body.ts";
import type { TopData } from "./data.ts";
import {
  changePage,
  closePage,
  type LogPage,
  openPage,
  openPlan,
  type Page,
  pageStart,
  type Step,
  type Target,
  type TopState,
  tablePage,
} from "./state.ts";
import { span } from "./text.ts";

export interface Binding {
  readonly key: string;
  readonly label: string;
  /** Set for a change, which read-only mode and some roles do not allow. */
  readonly needs?: Right;
  readonly run: (state: TopState) => Step;
}

/** As in k9s, where it has the action. */
export const actionKeys: Readonly<
  Record<ServiceActionKind | NodeActionKind, Pick<Binding, "key" | "label">>
> = {
  scale: { key: "s", label: "scale" },
  restart: { key: "r", label: "restart" },
  rollback: { key: "u", label: "roll back" },
  promote: { key: "p", label: "promote" },
  "run-job": { key: "t", label: "run now" },
  drain: { key: "r", label: "drain" },
  activate: { key: "u", label: "activate" },
};

export function bindingsOf({ page, target, firstLine }: Body, data: TopData): readonly Binding[] {
  if (page.kind === "plan") return planBindings(page);
  if (page.kind === "logs") {
    return [
      changing("f", page.anchor ? "follow" : "pause", {
        ...page,
        anchor: page.anchor ? undefined : firstLine,
      }),
      changing("w", "wrap", { ...page, wraps: !page.wraps }),
      changing("t", "timestamps", { ...page, showsTimes: !page.showsTimes }),
    ];
  }
  // No key opens the page that is already shown.
  const bindings = (target ? objectBindings(target, data) : []).filter(
    ({ label }) => label !== page.kind,
  );
  if (page.kind !== "table" || page.view !== "tasks") return bindings;
  const { showsInactive } = page;
  return [
    ...bindings,
    changing("a", showsInactive ? "hide stopped" : "show stopped", {
      ...page,
      showsInactive: !showsInactive,
    }),
  ];
}

/** Only a plan that is on the screen can be confirmed, so keys that were typed ahead change nothing. */
function planBindings({ action, plan }: Page & { readonly kind: "plan" }): readonly Binding[] {
  const cancel = { key: "n", label: "cancel", run: closePage };
  if (!plan?.ok) return [cancel];
  const run = (state: TopState): Step => ({
    state: { ...closePage(state).state, notice: span(`${plan.value.title}…`, "accent") },
    effect: { kind: "apply", action, basis: plan.value.basis },
  });
  return [
    { key: "y", label: "apply this plan", needs: actionTable[action.kind].right, run },
    cancel,
  ];
}

function objectBindings(target: Target, { mirror }: TopData): readonly Binding[] {
  const { id, kind, revision } = target;
  if (kind === "stack") return [opening("enter", "services", tablePage("services", target))];
  if (revision !== undefined) {
    return [
      {
        ...planning({ kind: "rollback", serviceId: id, revision }),
        label: `roll back to revision ${revision}`,
      },
    ];
  }
  const service = mirror.services.rows.get(id);
  const node = mirror.nodes.rows.get(id);
  const task = mirror.tasks.rows.get(id);
  const own =
    (service && serviceBindings(service)) ??
    (node && nodeBindings(node)) ??
    (task && taskBindings(task, target));
  if (own === undefined) return [];
  const about = { ...pageStart, target: { ...target, kind } };
  return [
    ...own,
    opening("d", "describe", { ...about, kind: "describe" }),
    opening("w", "why", { ...about, kind: "why" }),
  ];
}

function serviceBindings({ id, name, mode, actions, counts }: ServiceSummary): readonly Binding[] {
  const target = { kind: "service", id, name } as const;
  const prompt = { kind: "scale", text: "", target, replicas: counts.desired } as const;
  const scale: Binding = {
    ...actionKeys.scale,
    needs: "services",
    run: (state) => ({ state: { ...state, prompt } }),
  };
  return [
    mode === "cron"
      ? opening("enter", "runs", tablePage("services", target))
      : opening("enter", "tasks", tablePage("tasks", target)),
    opening("l", "logs", logPage(target)),
    ...actions.map((kind) => (kind === "scale" ? scale : planning({ kind, serviceId: id }))),
    opening("h", "history", tablePage("history", target)),
    opening("e", "events", tablePage("events", target)),
  ];
}

function nodeBindings({ id, name, actions }: NodeSummary): readonly Binding[] {
  const target = { kind: "node", id, name } as const;
  return [
    opening("enter", "tasks", tablePage("tasks", target)),
    ...actions.map((kind) => planning({ kind, nodeId: id })),
    opening("e", "events", tablePage("events", target)),
  ];
}

function taskBindings(summary: TaskSummary, target: Target): readonly Binding[] {
  const { containers, id, name, state: taskState } = summary;
  const task = { id, name, ...(target.container && target), kind: "task" } as const;
  const list = opening("c", "containers", tablePage("containers", task));
  const shell: Binding = {
    key: "s",
    label: "shell",
    needs: "shell",
    run: (state) => ({ state, effect: { kind: "shell", task } }),
  };
  return [
    opening("enter", "logs", logPage(task)),
    opening("l", "logs", logPage(task)),
    ...(taskState === "RUNNING" ? [shell] : []),
    ...(containers && !target.container ? [list] : []),
  ];
}

function logPage(target: LogPage["target"]): LogPage {
  return { ...pageStart, kind: "logs", target, anchor: undefined, wraps: true, showsTimes: false };
}

function opening(key: string, label: string, page: Page): Binding {
  return { key, label, run: (state) => openPage(state, page) };
}

function changing(key: string, label: string, page: Page): Binding {
  return { key, label, run: (state) => changePage(state, page) };
}

function planning(action: Action & { readonly kind: keyof typeof actionKeys }): Binding {
  return {
    ...actionKeys[action.kind],
    needs: actionTable[action.kind].right,
    run: (state) => openPlan(state, action),
  };
}
