import type { Service } from "@swarmkit/proto/types";
import { usageError } from "../../base/errors.ts";
import { parseServiceSize, type ServiceSize } from "../../base/parse/service-size.ts";
import { type DryRunFlags, dryRunFlags, isDryRun, showTaskPlan } from "../../cli/flags/dry-run.ts";
import { type WaitFlags, waitAsFlagged, waitFlags } from "../../cli/flags/wait-flags.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { findService } from "../../operations/find-object.ts";
import { changeService } from "../../operations/service/change-service.ts";
import { alignHeldCount, isChange, type Resizing, resize } from "../../operations/service/scale.ts";
import { toUpdate } from "../../operations/task-plan.ts";

export const serviceScale: AnyCommand = defineCommand<DryRunFlags & WaitFlags>({
  summary: "Set the number of replicas of services",
  examples: [
    ["Scale two services", "swarmctl service scale web=5 worker=2"],
    ["Stop a service without removing it", "swarmctl service scale web=0"],
  ],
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
    for (const { service: given, replicas } of found) {
      const service = await alignHeldCount(context, given, replicas);
      if (!isChange({ service, replicas })) {
        changed.push(service);
        context.write(`${service.id}\n`);
        continue;
      }
      const response = await changeService(context, service, (spec) => resize(spec, replicas));
      changed.push(response.service);
      context.write(`${service.id}\n`);
    }
    for (const service of changed)
      await waitAsFlagged(context, flags, { service, isScaling: true });
  },
});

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
