// Translates each action on a node into the operations that its command uses.

import type { Node, NodeSpec } from "@swarmkit/proto/types";
import { isEqual } from "@swarmkit/spec";
import { formatFinding } from "@swarmkit/spec/admission";
import { moveVolumesPolicy, readPolicy, withPolicy } from "@swarmkit/spec/policies";
import { usageError } from "../../base/errors.ts";
import { parseLabels } from "../../base/parse/key-values.ts";
import { applyLabelFlags } from "../../cli/flags/label-flags.ts";
import { nodeName } from "../../format/names.ts";
import { checkChanges, throwFirstError } from "../../operations/admission.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { checkNodeContainers, prepareMoves } from "../../operations/local-data/prepare-moves.ts";
import { awaitDrain } from "../../operations/node/await-drain.ts";
import { changeNode, noChange } from "../../operations/node/change-node.ts";
import { printFindings } from "../../operations/print-findings.ts";
import { loadCheckedPlan, type PlanOptions } from "../../operations/task-plan.ts";
import type { Action, Edits } from "../../view-model/actions.ts";
import { type Change, stalePlan } from "./changes.ts";

export async function prepareNodeChange(
  context: CommandContext,
  node: Node,
  action: Extract<Action, { readonly nodeId: string }>,
): Promise<Change> {
  if (action.kind === "label") return label(context, node, action);
  if (action.kind === "drain") return await drain(context, node, action.movesVolumes);
  const name = nodeName(node);
  reportAvailability(context, node, "active");
  return {
    title: `Activate ${name}`,
    message: `Activated ${name}`,
    words: ["node", "activate", name],
    ...update(context, node, { ...node.spec, availability: "ACTIVE" }),
  };
}

async function drain(
  context: CommandContext,
  node: Node,
  wanted: boolean | undefined,
): Promise<Change> {
  const name = nodeName(node);
  // A drain that somebody else has started in the meantime keeps moving its volumes.
  const moves = wanted === true || readPolicy(moveVolumesPolicy, node.spec);
  const spec: NodeSpec = {
    ...withPolicy(node.spec, moveVolumesPolicy, moves),
    availability: "DRAIN",
  };
  // The user confirms these findings, so the plan is stale once they change.
  const { findings } = await checkChanges(context.client, [
    { updateNode: { nodeId: node.id, spec } },
  ]);
  throwFirstError(findings);
  const warnings = [...(moves ? await checkNodeContainers(context, node) : []), ...findings];
  printFindings(context, warnings);
  const { apply, plan } = update(context, node, spec, { isReviewed: true });
  // The leader's dry run still has the records of the failed moves, so it would show no steps.
  const isRetry =
    wanted === true &&
    node.spec.availability === "DRAIN" &&
    readPolicy(moveVolumesPolicy, node.spec);
  const flags = moves ? ["--move-volumes"] : [];
  if (!isRetry) reportAvailability(context, node, "drain");
  return {
    title: `Drain ${name}`,
    message: `Draining ${name}`,
    words: ["node", "drain", ...flags, name],
    isDestructive: warnings.length > 0,
    resolved: warnings.map(formatFinding).sort().join(),
    plan: isRetry ? async () => "The moves that have failed start again" : plan,
    async apply() {
      if (wanted === true) await prepareMoves(context, [node]);
      await apply();
    },
    async follow(own) {
      await awaitDrain(own, [node.id], false);
      return { tone: "ok", text: `Drained ${name}` };
    },
  };
}

function reportAvailability({ report }: CommandContext, node: Node, to: string): void {
  const fields = [{ field: "availability", from: node.spec.availability.toLowerCase(), to }];
  report({ kind: "change", effect: "update", type: "node", name: nodeName(node), fields });
}

function label(context: CommandContext, node: Node, { remove, set }: Edits): Change {
  const name = nodeName(node);
  const { annotations } = node.spec;
  const added = parseLabels(set);
  if (!added.ok) throw usageError(`cannot label node ${name}`, added.why, added.remedy);
  const labels = applyLabelFlags(annotations.labels, { labelAdd: added.value, labelRm: remove });
  if (isEqual(labels, annotations.labels)) throw noChange(`node ${name} already has these labels`);
  const flags = [
    ...set.flatMap((pair) => ["--label-add", pair]),
    ...remove.flatMap((key) => ["--label-rm", key]),
  ];
  const fields = [...remove, ...Object.keys(added.value)].map((field) => ({
    field,
    from: annotations.labels[field] ?? "none",
    to: labels[field] ?? "none",
  }));
  context.report({ kind: "change", effect: "update", type: "node", name, fields });
  return {
    title: `Change the labels of ${name}`,
    message: `Changed the labels of ${name}`,
    words: ["node", "update", ...flags, name],
    ...update(context, node, { ...node.spec, annotations: { ...annotations, labels } }),
  };
}

function update(
  context: CommandContext,
  node: Node,
  spec: NodeSpec,
  options: PlanOptions = {},
): Pick<Change, "plan" | "apply"> {
  return {
    plan: () => loadCheckedPlan(context, [{ updateNode: { nodeId: node.id, spec } }], options),
    apply: () =>
      changeNode(context, node, (newest) => {
        if (!isEqual(newest, node.spec)) throw stalePlan("node");
        return spec;
      }),
  };
}
