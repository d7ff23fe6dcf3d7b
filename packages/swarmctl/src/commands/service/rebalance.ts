import { listRecords } from "@swarmkit/proto/records";
import type { Service } from "@swarmkit/proto/types";
import { compareText } from "@swarmkit/spec";
import {
  localVolumesObstacle,
  newRebalance,
  type RebalanceRecord,
  rebalancedServicesMax,
  rebalanceRecords,
} from "@swarmkit/spec/placement";
import { isCronJob } from "@swarmkit/spec/releases";
import { CliError, usageError } from "../../base/errors.ts";
import { type DryRunFlags, dryRunFlags, exitAsFlagged, isDryRun } from "../../cli/flags/dry-run.ts";
import { type WaitFlags, waitFlags } from "../../cli/flags/wait-flags.ts";
import { toPrintable } from "../../format/printable.ts";
import { formatTaskPlan } from "../../format/tasks/task-plan.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { findService } from "../../operations/find-object.ts";
import { poll } from "../../operations/poll.ts";
import { loadCheckedPlan } from "../../operations/task-plan.ts";

interface Flags extends DryRunFlags, WaitFlags {
  readonly all: boolean;
}

interface Progress extends RebalanceRecord {
  readonly name: string;
}

export const serviceRebalance: AnyCommand = defineCommand<Flags>({
  summary: "Move tasks to even out the nodes and to satisfy placement rules",
  moreArguments: [{ name: "service", completes: "service", isVariadic: true }],
  flags: {
    all: { kind: "switch", short: "a", summary: "rebalance all replicated services" },
    ...dryRunFlags,
    ...waitFlags,
  },
  async run(context, { more: names, flags }) {
    const services = await selectServices(context, names, flags.all === true);
    const requests = [
      ...Map.groupBy(services, (_, position) =>
        Math.floor(position / rebalancedServicesMax),
      ).values(),
    ].map((batch) => ({ serviceIds: batch.map(({ id }) => id) }));
    if (isDryRun(flags)) {
      const plan = await loadCheckedPlan(
        context,
        requests.map((rebalance) => ({ rebalance })),
      );
      context.write(formatTaskPlan(plan));
      const skips = Object.entries(plan.skippedServices).map(([name, reason]) => ({
        ...newRebalance,
        state: "skipped" as const,
        name,
        reason,
      }));
      checkResults(skips, flags.all === true);
      return exitAsFlagged(flags, plan);
    }
    const skipped: Record<string, string> = {};
    for (const request of requests)
      Object.assign(skipped, (await context.client.call("Rebalance", request)).skipped);
    const results = await poll<readonly Progress[]>(
      context,
      { operation: "the rebalance", isQuiet: flags.quiet === true },
      async () => {
        const all = await loadProgress(context, services, skipped);
        const running = all.filter(({ state }) => state === "running");
        if (running.length === 0 || flags.detach === true) return { result: all };
        return { lines: running.filter(({ slots }) => slots !== "").map(describeMoves) };
      },
    );
    context.write(results.map((result) => `${toPrintable(describeResult(result))}\n`).join(""));
    checkResults(results, flags.all === true);
  },
});

async function selectServices(
  context: CommandContext,
  names: readonly string[],
  isAll: boolean,
): Promise<readonly Service[]> {
  if (isAll === names.length > 0) {
    const why = isAll ? "both names and --all were given" : "no service was named";
    throw usageError("cannot select the services", why, "give either service names or --all");
  }
  const found = isAll
    ? (await context.client.call("ListServices", {})).services.filter(
        ({ spec }) => spec.replicated !== undefined && !isCronJob(spec),
      )
    : await Promise.all(names.map((name) => findService(context, name)));
  return [...new Map(found.map((service) => [service.id, service])).values()].sort((left, right) =>
    compareText(left.spec.annotations.name, right.spec.annotations.name),
  );
}

async function loadProgress(
  { client }: CommandContext,
  services: readonly Service[],
  skipped: Readonly<Record<string, string>>,
): Promise<readonly Progress[]> {
  const records = new Map(
    (await listRecords(client, rebalanceRecords)).map(({ key, record }) => [key, record]),
  );
  return services.map(({ id, spec }) => {
    const record = id in skipped ? undefined : records.get(id);
    const reason = skipped[id] ?? "it was removed";
    return {
      ...(record ?? { ...newRebalance, state: "skipped", reason }),
      name: spec.annotations.name,
    };
  });
}

function describeMoves({ name, slots }: Progress): { readonly text: string } {
  return {
    text: `moving or about to move: ${slots
      .split(",")
      .map((slot) => `${name}.${slot}`)
      .join(", ")}`,
  };
}

function describeResult({ movesCount, name, reason, state }: Progress): string {
  if (state === "running") return `${name}: rebalancing`;
  const moved = `moved ${movesCount} ${movesCount === 1 ? "task" : "tasks"}`;
  if (state === "done") return `${name}: ${movesCount === 0 ? "already balanced" : moved}`;
  return `${name}: ${movesCount === 0 ? state : `${moved}, then stopped`}, because ${reason}`;
}

/** With `--all`, a service that must not move is expected. */
function checkResults(results: readonly Progress[], isAll: boolean): void {
  const bad =
    results.find(({ state }) => state === "failed") ??
    (isAll ? undefined : results.find(({ state }) => state === "skipped"));
  if (bad === undefined) return;
  const list = `run 'swarmctl service ps ${bad.name}' to see its tasks`;
  throw new CliError(bad.state === "failed" ? "not-converged" : "failed", {
    what: `service ${bad.name} ${bad.state === "failed" ? "is not fully balanced" : "cannot be rebalanced"}`,
    why: bad.reason,
    remedy:
      bad.reason === localVolumesObstacle
        ? `to move a replica with its data, run 'swarmctl service move ${bad.name}.SLOT NODE'; ${list}`
        : list,
  });
}
