import type { DeepPartial, Node, NodeSpec, PlannedChange } from "@swarmkit/proto/types";
import { readFindings, withIntent } from "@swarmkit/spec/admission";
import {
  drainDeadlinePolicy,
  moveVolumesPolicy,
  nodePolicies,
  readPolicy,
} from "@swarmkit/spec/policies";
import { usageError } from "../../base/errors.ts";
import { type DryRunFlags, dryRunFlags, isDryRun, showTaskPlan } from "../../cli/flags/dry-run.ts";
import { applyPolicyFlags, policyFlags } from "../../cli/flags/policy-flags.ts";
import { hasStatus } from "../../client/rpc-error.ts";
import { changeNewest } from "../../operations/change-newest.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import {
  type AnyCommand,
  defineCommand,
  type FlagValues,
} from "../../operations/command/define-command.ts";
import { findNode } from "../../operations/find-object.ts";
import { checkNodeContainers, prepareMoves } from "../../operations/local-data/prepare-moves.ts";
import { changeNode, noChange } from "../../operations/node/change-node.ts";
import { printFindings } from "../../operations/print-findings.ts";
import { expectVersion, tryTransaction } from "../../operations/transaction.ts";

interface Flags extends DryRunFlags {
  readonly now: boolean;
  readonly wait: boolean;
  readonly quiet: boolean;
}

export const nodeDrain: AnyCommand = defineCommand<Flags>({
  summary: "Move tasks off nodes and stop scheduling on them",
  examples: [
    ["Move tasks off a node before maintenance", "swarmctl node drain host-2 --wait"],
    ["Also move the data of sticky volumes", "swarmctl node drain host-2 --move-volumes --wait"],
  ],
  argument: { name: "node", completes: "node", isVariadic: true },
  flags: {
    ...policyFlags(nodePolicies),
    now: { kind: "switch", summary: "stop all tasks at once, regardless of their availability" },
    wait: { kind: "switch", summary: "wait until the tasks have left (default on a terminal)" },
    quiet: { kind: "switch", short: "q", summary: "suppress progress output" },
    ...dryRunFlags,
  },
  async run(context, { names, flags }) {
    const settings = toSettings(flags);
    const change = (spec: NodeSpec): NodeSpec =>
      applyPolicyFlags({ ...spec, availability: "DRAIN" }, nodePolicies, settings);
    const nodes = await Promise.all(names.map((name) => findNode(context, name)));
    const isPlain =
      flags.wait !== true && nodePolicies.every(({ flag }) => settings[flag] === undefined);
    const isPlan = isDryRun(flags);
    if (isPlain && !isPlan && nodes.every(({ spec }) => spec.availability === "DRAIN")) {
      throw noChange(`node ${names.join(", ")} is already drained`);
    }
    // This can refuse the drain, so it comes before any change.
    for (const node of nodes)
      if (readPolicy(moveVolumesPolicy, change(node.spec)))
        printFindings(context, await checkNodeContainers(context, node));
    if (settings[moveVolumesPolicy.flag] === true && !isPlan) await prepareMoves(context, nodes);
    if (isPlan) return await showTaskPlan(context, flags, toChanges(nodes, change));
    await drainAll(context, nodes, change);
    if (!(flags.wait ?? context.terminal !== undefined)) return;
    const { awaitDrain } = await import("../../operations/node/await-drain.ts");
    await awaitDrain(
      context,
      nodes.map(({ id }) => id),
      flags.quiet === true,
    );
  },
});

type Drain = (spec: NodeSpec) => NodeSpec;

/** These are paused before the first node is drained, so that no task moves to one of them. */
function listClosing(nodes: readonly Node[]): readonly Node[] {
  return nodes.slice(1).filter(({ spec }) => spec.availability === "ACTIVE");
}

function toChanges(nodes: readonly Node[], drain: Drain): readonly DeepPartial<PlannedChange>[] {
  return [
    ...listClosing(nodes).map(({ id, spec }) => ({
      updateNode: { nodeId: id, spec: { ...spec, availability: "PAUSE" as const } },
    })),
    ...nodes.map(({ id, spec }) => ({ updateNode: { nodeId: id, spec: drain(spec) } })),
  ];
}

async function drainAll(
  context: CommandContext,
  nodes: readonly Node[],
  drain: Drain,
): Promise<void> {
  const response =
    nodes.length > 1 &&
    (await changeNewest(nodes, {
      look: () => Promise.all(nodes.map(({ id }) => findNode(context, id))),
      write: (newest) =>
        tryTransaction(
          context.client,
          withIntent(
            { changes: toChanges(newest, drain), versions: newest.map(expectVersion) },
            {},
          ),
        ),
      isRace: (error) => hasStatus(error, "ABORTED"),
    }));
  if (response) return printFindings(context, readFindings(response));
  for (const node of listClosing(nodes)) await changeNode(context, node, { availability: "PAUSE" });
  for (const node of nodes) await changeNode(context, node, drain);
}

function toSettings(flags: FlagValues<Flags>): Readonly<Record<string, unknown>> {
  const given: Readonly<Record<string, unknown>> = flags;
  if (flags.now !== true) return given;
  if (given[drainDeadlinePolicy.flag] === undefined)
    return { ...given, [drainDeadlinePolicy.flag]: 0 };
  throw usageError(
    "--now and --deadline cannot be used together",
    "they conflict",
    "omit one of them",
  );
}
