// Reviews the files that a project's containers have outside their mounts, before the adoption stops them.
import { findOwnFileRisks, listOwnData } from "@swarmkit/spec/admission";
import { protectsData } from "@swarmkit/spec/data-model";
import { formatProjectRequest, type ProjectResult } from "@swarmkit/spec/local-data-operations";
import { listParts } from "@swarmkit/spec/pods";
import { readSwarm } from "../../client/load-state.ts";
import { hasStatus } from "../../client/rpc-error.ts";
import { toPrintable } from "../../format/printable.ts";
import { formatBytes } from "../../format/quantity.ts";
import { askEngine } from "../../operations/ask-engine.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { Risk } from "../../operations/risks.ts";
import type { Line } from "../plan/format-plan.ts";
import type { StackPlan } from "../plan/plan.ts";
import { toPlannedSpec } from "../plan/service-plan.ts";
import { type Adoption, serviceKeyOf } from "./adoption.ts";

export interface OwnFilesReview {
  readonly lines: readonly Line[];
  /** The risks of the protected services. */
  readonly risks: readonly Risk[];
  /** The names of all risks. The manager stops the project only for a request that lists them. */
  readonly names: readonly string[];
}

export async function reviewOwnFiles(
  context: CommandContext,
  { containers, node }: Adoption,
  plan: StackPlan,
): Promise<OwnFilesReview> {
  const path = formatProjectRequest(plan.stack, "files");
  const call = { nodeId: node.id, method: "POST", path, content: {}, isTransfer: true } as const;
  const result = (await askEngine(context, call).catch((error: unknown) => {
    if (!hasStatus(error, "PERMISSION_DENIED")) throw error;
  })) as ProjectResult | undefined;
  const files = result && (result.files ?? []);
  const review = { lines: [] as Line[], risks: [] as Risk[], names: [] as string[] };
  for (const container of containers) {
    const key = serviceKeyOf(container);
    const risks = findOwnFileRisks(plan.stack, container, files);
    if (risks.length === 0) continue;
    for (const it of listOwnData(container, files ?? [])) {
      const remark = `at least ${formatBytes(it.bytesMin)} outside its mounts; kept as an old copy`;
      review.lines.push(["-", "files", toPrintable(`${key}:${it.path}`), remark]);
    }
    review.names.push(...risks.map(({ risk = "" }) => risk));
    if (await isProtected(context, plan, key)) review.risks.push(...risks);
    else if (files === undefined)
      review.lines.push(["-", "files", key, "any outside its mounts are lost"]);
  }
  return review;
}

/** A container that no service replaces follows the swarm's default. */
function isProtected({ client }: CommandContext, plan: StackPlan, key: string): Promise<boolean> {
  const step = plan.services.find(({ wanted }) =>
    listParts(wanted).some(({ service }) => service.key === key),
  );
  const spec = step ? toPlannedSpec(step) : { annotations: { labels: {} } };
  return readSwarm(client, (state) => protectsData(state, spec));
}
