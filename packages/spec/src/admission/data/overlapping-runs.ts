// Finds the data to which a cron job's runs could write at the same time.

import type { Mount, ServiceSpec } from "@swarmkit/proto/types";
import { cronOverlapPolicy, isCronJob } from "../../policies/cron-policies.ts";
import { readPolicy } from "../../policies/policy.ts";
import type { Proposal, ProposedService } from "../proposal.ts";
import type { DataChange } from "../risks.ts";
import { listUnshared } from "./added-writers.ts";
import { adviseSharing } from "./advise-writers.ts";
import { describeSource, sourceOf, targetOf } from "./mounted-data.ts";

/** Every run has the same slots, so even a volume of its slot gets a second writer. */
export function findOverlappingRuns(
  { after, before, name }: ProposedService,
  proposal: Proposal,
): readonly DataChange[] {
  const listShared = (spec: ServiceSpec): readonly Mount[] =>
    isCronJob(spec) && readPolicy(cronOverlapPolicy, spec) === "allow"
      ? listUnshared(spec, proposal)
      : [];
  const known = before ? listShared(before.spec).map((it) => sourceOf(before.spec, it, 1)) : [];
  return listShared(after)
    .filter((mount) => !known.includes(sourceOf(after, mount, 1)))
    .map((mount) => ({
      kind: "share",
      code: "second-writer",
      place: targetOf(mount),
      reason: `overlapping runs of ${name} would write to ${describeSource(mount)}, and two writers can corrupt the data`,
      remedy: `set ${cronOverlapPolicy.label} to forbid; ${adviseSharing(mount)}`,
      isOnlyRisk: true,
    }));
}
