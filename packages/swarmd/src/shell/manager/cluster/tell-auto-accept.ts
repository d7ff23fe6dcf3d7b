import type { Cluster } from "@swarmkit/proto/types";
import { acceptsWorkers } from "../../../core/ca/admission.ts";
import type { Logger } from "../../base/log.ts";
import type { SwarmdFlags } from "../../base/swarmd-flags.ts";

/** Logs on every manager when auto-accept is enabled, with a warning about the consequences, or disabled. */
export function tellAutoAccept(options: {
  /** The previous cluster object; undefined when this manager has just started. */
  readonly before: Cluster | undefined;
  readonly cluster: Cluster;
  readonly flags: SwarmdFlags;
  readonly log: Logger;
}): void {
  const { before, cluster, flags, log } = options;
  const isOn = acceptsWorkers(cluster);
  const wasOn = before !== undefined && acceptsWorkers(before);
  const command = "`swarmctl cluster update default --auto-accept";
  if (isOn && !wasOn) {
    const meaning =
      "any host that can reach a manager can join as a worker without a token or approval, and " +
      "then receive tasks and any data that they contain";
    log.warn(
      `workers are accepted automatically: ${meaning}; to disable this, run ${command} none\``,
    );
  } else if (wasOn && !isOn) {
    log.info("workers are no longer accepted automatically");
  } else if (before === undefined && flags.autoAcceptsWorkers) {
    log.warn(
      `--auto-accept applies only when a swarm is initialized; for this swarm, run ${command} worker\``,
    );
  }
}
