// What an operation reports while it plans or runs. The terminal and the page each render these steps.
// All strings are unescaped, and none contains the value of a variable or a secret, except a verdict's `copy`.
import type { Remedy } from "@swarmkit/spec/text";
import type { LogExcerpt } from "../base/errors.ts";
import type { Action } from "./actions.ts";

/** One sentence. An `error` precedes the failure of an operation that has found several. */
export interface Message extends Partial<Remedy> {
  readonly kind: "info" | "note" | "warning" | "error";
  readonly text: string;
}

/** A risk to data, which refuses the change until the user accepts it. */
export interface RiskStep extends Partial<Remedy> {
  readonly kind: "risk";
  /** The name that --accept-risk takes. */
  readonly name: string;
  readonly text: string;
}

/** Without `from` and `to`, the values are hidden or too complex to show. */
export interface FieldChange {
  readonly field: string;
  readonly from?: string;
  readonly to?: string;
  readonly remark?: string;
}

export interface ChangeStep {
  readonly kind: "change";
  readonly effect: "create" | "update" | "remove";
  /** Such as "service", "secret" or "user". */
  readonly type: string;
  readonly name: string;
  readonly fields?: readonly FieldChange[];
  /** Such as "replaces tasks". */
  readonly remark?: string;
}

export interface TaskStep {
  readonly action: "start" | "replace" | "move" | "stop" | "wait";
  readonly task: string;
  /** Node names, or empty. */
  readonly from: string;
  readonly to: string;
}

/** What a plan does as a whole, such as "Tasks: 3 to start". */
export interface Summary {
  readonly kind: "summary";
  readonly text: string;
  readonly tasks?: readonly TaskStep[];
}

/** What the operation is doing now. The next one supersedes it, so it must not be the only report of a problem. */
export interface Activity {
  readonly kind: "progress";
  readonly text: string;
}

/** The live state of a service's rollout. It replaces the previous one of that service. */
export interface Replicas {
  readonly kind: "replicas";
  readonly service: string;
  readonly state: "under-way" | "done" | "failed";
  readonly ready: number;
  readonly wanted: number;
  /** Such as "1/3 tasks running". */
  readonly text: string;
  /** The first tasks that are not ready. */
  readonly pending: readonly {
    readonly task: string;
    readonly state: string;
    readonly node: string;
    readonly detail: string;
  }[];
}

export interface LogStep extends LogExcerpt {
  readonly kind: "log";
}

/** The end of an operation. */
export interface Verdict {
  readonly kind: "verdict";
  readonly tone: "ok" | "warning" | "error";
  /** The effect, such as "Deployed shop". */
  readonly text: string;
  readonly revision?: number | undefined;
  readonly durationMs?: number;
  /** The addresses of what was deployed. */
  readonly links?: readonly string[];
  /** What the user may want to do next, such as undoing the operation. */
  readonly next?: { readonly label: string; readonly action: Action };
  /** The rollback of an update that is held. */
  readonly back?: Action | undefined;
  /** A value that is shown only this once, such as a login link. */
  readonly copy?: { readonly label: string; readonly value: string };
}

export type Step =
  Message | RiskStep | ChangeStep | Summary | Activity | Replicas | LogStep | Verdict;

export function stepsOf<Kind extends Step["kind"]>(
  steps: readonly Step[],
  ...kinds: readonly Kind[]
): readonly (Step & { readonly kind: Kind })[] {
  return steps.filter((step): step is Step & { kind: Kind } => kinds.includes(step.kind as Kind));
}

/** A step replaces the previous one that has its key. Undefined for a step that stays. */
export function liveKeyOf(step: Step): string | undefined {
  if (step.kind === "replicas") return step.service;
  return step.kind === "progress" ? "" : undefined;
}

/** Returns `TEXT; REMEDY`. */
export function toSentence({ remedy, text }: Message | RiskStep): string {
  return remedy ? `${text}; ${remedy}` : text;
}

/** Returns a text such as `image web:1 → web:2`. */
export function describeField({ field, from, remark, to }: FieldChange): string {
  const values = [from, to].filter((value) => value !== undefined).join(" → ");
  return [field, values, remark && `(${remark})`].filter(Boolean).join(" ");
}

const signs = { create: "+", update: "~", remove: "-" } as const;

export function describeChange({ effect, fields = [], name, remark, type }: ChangeStep): string {
  const details = [fields.map(describeField).join(", "), remark].filter(Boolean).join("; ");
  return `${signs[effect]} ${type} ${name}  ${details}`.trimEnd();
}
