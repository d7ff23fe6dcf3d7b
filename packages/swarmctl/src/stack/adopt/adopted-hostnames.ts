// A program may have filed its data under its container's hostname, so an adopted replica keeps that name.

import { findRecord, putRecord } from "@swarmkit/proto/records";
import { identityRecords, newIdentity } from "@swarmkit/spec/clusters";
import { slotKey } from "@swarmkit/spec/local-data";
import { composeLabels, listWrittenData } from "@swarmkit/spec/local-data-operations";
import { askEngine } from "../../operations/ask-engine.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { StackPlan } from "../plan/plan.ts";
import { type Adoption, serviceKeyOf } from "./adoption.ts";

export async function recordHostnames(
  context: CommandContext,
  { containers, node }: Adoption,
  plan: StackPlan,
): Promise<void> {
  const { client } = context;
  for (const { wanted } of plan.services) {
    const replicas = containers
      .filter((it) => serviceKeyOf(it) === wanted.key && listWrittenData(it).size > 0)
      .map((it) => ({ id: it.Id, number: Number(it.Labels?.[composeLabels.number]) }))
      .sort((left, right) => left.number - right.number);
    for (const [at, { id }] of replicas.entries()) {
      const request = { nodeId: node.id, method: "GET", path: `/containers/${id}/json` } as const;
      const { Config } = (await askEngine(context, request)) as { Config: { Hostname: string } };
      const key = slotKey(wanted.name, at + 1);
      const old = await findRecord(client, identityRecords, key);
      const record = { ...(old?.record ?? newIdentity), hostname: Config.Hostname };
      await putRecord(client, identityRecords, key, record, old?.resource);
    }
  }
}
