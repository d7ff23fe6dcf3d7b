// All service settings, in the order in which they are applied and documented.

import type { Service, ServiceSpec } from "@swarmkit/proto/types";
import { findDiscardedLabels, withTaskPolicies } from "@swarmkit/spec/policies";
import { usageError } from "../../base/errors.ts";
import type { Detail } from "../../format/details.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { AnyFlag } from "../../operations/command/define-command.ts";
import { containerTopic } from "./container.ts";
import { fileTopic } from "./files.ts";
import { healthTopic } from "./health.ts";
import { loggingTopic } from "./logging.ts";
import { networkTopic } from "./networks.ts";
import { placementTopic } from "./placement.ts";
import { policyTopic } from "./policies.ts";
import { resourcesTopic } from "./resources.ts";
import { restartTopic } from "./restarts.ts";
import { findUnstatedChange, rolloutTopic } from "./rollouts.ts";
import { serviceTopic } from "./service.ts";
import type { ChangeSpec, Place, Topic, Use, Values } from "./setting.ts";
import { storageTopic } from "./storage.ts";

export const topics: readonly Topic[] = [
  serviceTopic,
  containerTopic,
  networkTopic,
  storageTopic,
  fileTopic,
  resourcesTopic,
  healthTopic,
  placementTopic,
  restartTopic,
  rolloutTopic,
  policyTopic,
  loggingTopic,
];

const settings = topics.flatMap((topic) => topic.settings);

/** Returns a command's flags: the most common ones first, then each topic under its heading. */
export function flagsOf(use: Use): Readonly<Record<string, AnyFlag>> {
  const common: [string, AnyFlag][] = [];
  const others: [string, AnyFlag][] = [];
  const last: [string, AnyFlag][] = [];
  for (const { heading, settings: inTopic } of topics) {
    for (const { spellings, isCommon } of inTopic) {
      for (const { key, uses, flag, isSwarmkits } of spellings) {
        if (!uses.includes(use)) continue;
        if (isCommon === true && isSwarmkits !== true) common.push([key, flag]);
        else if (flag.group !== undefined) last.push([key, flag]);
        else others.push([key, { ...flag, group: heading }]);
      }
    }
  }
  return Object.fromEntries([...common, ...others, ...last]);
}

/**
 * Combines all flags into one change. `before` is the current spec in an update. Throws CliError if a lookup fails. The
 * returned function throws CliError if a flag does not apply to the service.
 */
export async function findChange(
  context: CommandContext,
  values: Values,
  before?: ServiceSpec,
): Promise<ChangeSpec> {
  const changes: ChangeSpec[] = [];
  const isSlow = ({ isSlow: slow = false }: (typeof settings)[number]): boolean => slow;
  for (const setting of [...settings.filter((it) => !isSlow(it)), ...settings.filter(isSlow)]) {
    const change = await setting.findChange(context, values, before);
    if (change !== undefined) changes.push(change);
  }
  const markUnstated = await findUnstatedChange(context, values);
  // An update applies the change several times.
  const warned = new Set<string>();
  return (spec) => {
    const after = changes.reduce((changed, change) => change(changed), spec);
    const written = after.task.container?.labels ?? {};
    for (const { label, isRefused } of findDiscardedLabels(written, after.annotations.labels)) {
      // An unchanged label is the copy of the previous policy.
      if (written[label] === spec.task.container?.labels[label]) continue;
      const why = `label ${label} has no effect on a container`;
      const remedy = `set it with ${before ? "--label-add" : "--label"}`;
      if (isRefused) throw usageError("invalid container label", why, remedy);
      if (!warned.has(label)) context.report({ kind: "warning", text: `${why}; ${remedy}` });
      warned.add(label);
    }
    return withTaskPolicies(markUnstated(spec, after));
  };
}

/** Returns the lines of one section of `service inspect`. */
export function detailsAt(place: Place, service: Service, depth: number): readonly Detail[] {
  return settings.flatMap(({ shown }) =>
    shown?.place === place ? shown.toDetails(service, depth) : [],
  );
}
