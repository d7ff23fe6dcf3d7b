import type { Service, ServiceSpec } from "@swarmkit/proto/types";
import { isUpdatePaused } from "@swarmkit/spec";
import { parseServiceSize, type ServiceSize } from "../../args/service-size.ts";
import { usageError } from "../../base/errors.ts";
import { type DryRunFlags, dryRunFlags, isDryRun, showTaskPlan } from "../../flags/dry-run.ts";
import { type WaitFlags, waitAsFlagged, waitFlags } from "../../flags/wait-flags.ts";
import { type AnyCommand, defineCommand } from "../../framework/define-command.ts";
import { findService } from "../../operations/find-object.ts";
import { changeService } from "../../operations/service/change-service.ts";
import { toUpdate } from "../../operations/task-plan.ts";

interface Resizing {
  readonly service: Service;
  readonly replicas: number;
}

export const serviceScale: AnyCommand = defineCommand<DryRunFlags & WaitFlags>({
  summary: "Set the number of replicas of services",
  argument: { name: "service=count", completes: "service", isVariadic: true },
  flags: { ...dryRunFlags, ...waitFlags },
  async run(context, { names, flags }) {
    const sizes = joinWords(names).map(parseSize);
    // Validate all services before changing any.
    const found: Resizing[] = [];
    for (const { name, replicas } of sizes) {
      const service = await findService(context, name);
      resize(service.spec, replicas);
      found.push({ service, replicas });
    }
    if (isDryRun(flags)) {
      const updates = found
        .filter(isChange)
        .map(({ service, replicas }) => toUpdate(service, resize(service.spec, replicas)));
      return await showTaskPlan(context, flags, updates);
    }
    const changed: (Service | undefined)[] = [];
    for (const { service, replicas } of found) {
      if (!isChange({ service, replicas })) {
        changed.push(service);
        context.write(`${service.id}\n`);
        continue;
      }
      const response = await changeService(context, service, (spec) => resize(spec, replicas));
      changed.push(response.service);
      context.write(`${service.id}\n`);
    }
    for (const service of changed) await waitAsFlagged(context, flags, { service });
  },
});

/** Sending the same spec again would resume a paused update. */
function isChange({ service, replicas }: Resizing): boolean {
  return !isUpdatePaused(service) || service.spec.replicated?.replicas !== replicas;
}

/** Accepts `web 5` as `web=5`. */
function joinWords(words: readonly string[]): readonly string[] {
  const isPair = words.length === 2 && /^[^=]+ \d+$/.test(words.join(" "));
  return isPair ? [words.join("=")] : words;
}

function parseSize(text: string): ServiceSize {
  const size = parseServiceSize(text);
  if (!size.ok) throw usageError(`cannot scale "${text}"`, size.why, size.remedy);
  return size.value;
}

/** Throws for a global service. For a job, the count is the total number of completions. */
function resize(spec: ServiceSpec, replicas: number): ServiceSpec {
  const { replicated, replicatedJob } = spec;
  if (replicated !== undefined) return { ...spec, replicated: { ...replicated, replicas } };
  if (replicatedJob !== undefined) {
    return { ...spec, replicatedJob: { ...replicatedJob, totalCompletions: replicas } };
  }
  const what = `cannot scale service ${spec.annotations.name}`;
  throw usageError(
    what,
    "a global service runs one task per node",
    "scale only replicated services",
  );
}
