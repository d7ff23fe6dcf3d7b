// The files that a project's containers have outside their mounts. The stack starts without them, and the node keeps
// them as old copies.
import { nameRisk } from "@swarmkit/spec/admission";
import { protectsData } from "@swarmkit/spec/data-model";
import {
  containerName,
  type OwnFiles,
  type ProjectResult,
  projectRequestPrefix,
} from "@swarmkit/spec/local-data-operations";
import { listParts } from "@swarmkit/spec/pods";
import { readSwarm } from "../../client/load-state.ts";
import { hasStatus } from "../../client/rpc-error.ts";
import { nodeName } from "../../format/names.ts";
import { toPrintable } from "../../format/printable.ts";
import { formatBytes } from "../../format/quantity.ts";
import { askEngine } from "../../operations/ask-engine.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { Risk } from "../../operations/risks.ts";
import type { Line } from "../plan/format-plan.ts";
import type { StackPlan } from "../plan/plan.ts";
import { toPlannedSpec } from "../plan/service-plan.ts";
import { type Adoption, serviceKeyOf } from "./adoption.ts";
import type { ForeignContainer } from "./survey-nodes.ts";

const namedPathsMax = 5;

export interface OwnFilesReview {
  readonly lines: readonly Line[];
  readonly risks: readonly Risk[];
}

export async function reviewOwnFiles(
  context: CommandContext,
  { containers, node }: Adoption,
  plan: StackPlan,
): Promise<OwnFilesReview> {
  const path = `${projectRequestPrefix}${plan.stack}/files`;
  const call = { nodeId: node.id, method: "POST", path, content: {}, isTransfer: true } as const;
  const result = (await askEngine(context, call).catch((error: unknown) => {
    if (!hasStatus(error, "PERMISSION_DENIED")) throw error;
  })) as ProjectResult | undefined;
  const lines: Line[] = [];
  const risks: Risk[] = [];
  for (const container of containers.filter(({ State }) => State !== "created")) {
    const key = serviceKeyOf(container);
    const service = `${plan.stack}_${key}`;
    const files = (result?.files ?? [])
      .filter((it) => it.containerId === container.Id && it.isData)
      .slice(0, namedPathsMax);
    for (const it of files) {
      const remark = `at least ${formatBytes(it.bytesMin)} outside its mounts; kept as an old copy`;
      lines.push(["-", "files", toPrintable(`${key}:${it.path}`), remark]);
    }
    if (result !== undefined && files.length === 0) continue;
    const found = result
      ? files.map((it) => toRisk(service, container, it))
      : [toUnknownRisk(service, container, nodeName(node))];
    if (await isProtected(context, plan, key)) risks.push(...found);
    else if (result === undefined)
      lines.push(["-", "files", key, "any outside its mounts are lost"]);
  }
  return { lines, risks };
}

/** A container that no service replaces follows the swarm's default. */
function isProtected({ client }: CommandContext, plan: StackPlan, key: string): Promise<boolean> {
  const step = plan.services.find(({ wanted }) =>
    listParts(wanted).some(({ service }) => service.key === key),
  );
  const spec = step ? toPlannedSpec(step) : { annotations: { labels: {} } };
  return readSwarm(client, (state) => protectsData(state, spec));
}

function toRisk(service: string, container: ForeignContainer, { bytesMin, path }: OwnFiles): Risk {
  return {
    reason: `${service} would start without the files that container ${containerName(container)} has in ${path} (at least ${formatBytes(bytesMin)}), which is not a mount`,
    remedy:
      "they are kept as an old copy; to use them afterwards, mount a volume at that path, and run the 'swarmctl volume revert' command that the adoption prints",
    risk: nameRisk("drop", service, path),
  };
}

function toUnknownRisk(service: string, container: ForeignContainer, host: string): Risk {
  return {
    reason: `any files that container ${containerName(container)} has outside its mounts would be lost, because ${host} or a manager runs an older swarmd`,
    remedy: "upgrade them with 'swarmctl up'",
    risk: nameRisk("drop", service, "/"),
  };
}
