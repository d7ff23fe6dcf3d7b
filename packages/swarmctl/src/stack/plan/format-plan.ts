// Formats a plan, with one line per change.
import { readPolicy } from "@swarmkit/spec/policies";
import { preDeployPolicy } from "@swarmkit/spec/releases";
import { toPrintable } from "../../format/printable.ts";
import { toNewService, toServiceChange } from "../../operations/diff/service-change.ts";
import type { ChangeStep, Step } from "../../view-model/steps.ts";
import { nameOf } from "../present.ts";
import type { DataStep } from "./data-plan.ts";
import type { NetworkStep } from "./network-plan.ts";
import type { StackPlan } from "./plan.ts";
import type { ServiceStep } from "./service-plan.ts";
import type { VolumeStep } from "./volume-plan.ts";

/** `+` is created, `~` updated, `-` removed and `=` unchanged. */
export type Line = readonly [
  sign: "+" | "~" | "-" | "=",
  kind: string,
  name: string,
  remark: string,
];

function toLines(plan: StackPlan): readonly Line[] {
  return [
    ...plan.networks.map(describeNetwork),
    ...plan.volumes.map(describeVolume),
    ...plan.data.map(describeData),
    ...plan.services.map(describeService),
    ...plan.removals.map(
      ({ kind, name, isOldVersion }): Line => [
        "-",
        kind,
        name,
        isOldVersion === true ? "old version" : "",
      ],
    ),
  ];
}

export function isUpToDate(plan: StackPlan): boolean {
  return toLines(plan).every(([sign]) => sign === "=");
}

export function formatPlan(plan: StackPlan): string {
  const lines = toLines(plan);
  const changes = lines.filter(([sign]) => sign !== "=");
  const kept = lines.length - changes.length;
  const text = formatLines(changes);
  if (plan.isRedacted) {
    const hidden =
      "environment, commands, credentials in labels, driver options, the data of secrets and configs, new images for a tag";
    return `${text || `Stack ${plan.stack} has no changes that a viewer can see\n`}Not compared: ${hidden}\n`;
  }
  if (changes.length === 0) return `Stack ${plan.stack} is up to date\n`;
  return kept === 0 ? text : `${text}${kept} unchanged\n`;
}

const effects = { "+": "create", "~": "update", "-": "remove" } as const;

function toChangeSteps(lines: readonly Line[]): readonly ChangeStep[] {
  return lines.flatMap(([sign, type, name, remark]) =>
    sign === "=" ? [] : { kind: "change", effect: effects[sign], type, name, remark },
  );
}

/** The steps of `formatPlan`, with the difference for each service. */
export function describePlan(plan: StackPlan, isEdited = false): readonly Step[] {
  if (isEdited && isUpToDate(plan))
    return [{ kind: "summary", text: `Your draft changes no service of stack ${plan.stack}` }];
  if (isUpToDate(plan)) return [{ kind: "summary", text: formatPlan(plan).trimEnd() }];
  return [...toChangeSteps(toLines({ ...plan, services: [] })), ...plan.services.flatMap(toStep)];
}

function toStep(step: ServiceStep): readonly ChangeStep[] {
  if (step.kind === "create") return [toNewService(step.spec)];
  if (step.kind === "keep") return [];
  const change = toServiceChange(step.service.spec, step.spec);
  if (step.kind === "replace") return [{ ...change, remark: describeService(step)[3] }];
  const { fields, replacesTasks } = step.changes;
  // The planner knows of changes that the specs do not show, such as new registry credentials.
  const remark = change.fields?.length ? "" : fields.join(", ");
  const hook = readPolicy(preDeployPolicy, step.spec) ? "runs its pre-deploy hook, then " : "";
  return [{ ...change, remark: replacesTasks ? `${hook}replaces tasks` : remark }];
}

export function formatLines(lines: readonly Line[]): string {
  const width = Math.max(0, ...lines.map(([, , name]) => name.length));
  return lines
    .map(([sign, kind, name, remark]) =>
      `${sign} ${kind.padEnd(7)} ${toPrintable(name).padEnd(width)}  ${toPrintable(remark)}`.trimEnd(),
    )
    .map((line) => `${line}\n`)
    .join("");
}

function describeNetwork(step: NetworkStep): Line {
  const { name } = step.wanted;
  if (step.kind !== "replace") return [step.kind === "keep" ? "=" : "+", "network", name, ""];
  return ["~", "network", name, `${step.fields.join(", ")}; recreated`];
}

function describeVolume(step: VolumeStep): Line {
  const { name } = step.spec.annotations;
  if ("fields" in step) return ["~", "volume", name, step.fields.join(", ")];
  return [step.kind === "keep" ? "=" : "+", "volume", name, ""];
}

function describeData(step: DataStep): Line {
  const { wanted, kind } = step;
  switch (kind) {
    case "keep":
      return ["=", wanted.kind, nameOf(step.object), ""];
    case "label":
      return ["~", wanted.kind, nameOf(step.object), "labels"];
    case "compare":
      return ["=", wanted.kind, nameOf(step.object), ""];
    case "conflict":
      return ["~", wanted.kind, wanted.name, "cannot be changed"];
    case "create":
      return ["+", wanted.kind, step.name, step.name === wanted.name ? "" : "new version"];
  }
}

function describeService(step: ServiceStep): Line {
  const { name } = step.wanted;
  switch (step.kind) {
    case "keep":
      return ["=", "service", name, ""];
    case "create":
      return ["+", "service", name, step.spec.task.container?.image ?? ""];
    case "replace": {
      const why = step.successors ? "a container leaves it with its data" : "its mode changes";
      return ["~", "service", name, `recreated because ${why}`];
    }
    case "update": {
      const { fields, replacesTasks } = step.changes;
      const remark = fields.join(", ");
      return ["~", "service", name, replacesTasks ? `${remark}; replaces tasks` : remark];
    }
  }
}
