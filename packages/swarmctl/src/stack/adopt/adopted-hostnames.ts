// A program may have filed its data under its container's hostname, so an adopted replica keeps that name.

import { findRecord, putRecord } from "@swarmkit/proto/records";
import type { Service } from "@swarmkit/proto/types";
import { hasOwnData, identityRecords, newIdentity } from "@swarmkit/spec/clusters";
import { slotKey } from "@swarmkit/spec/local-data";
import { composeLabels, listWrittenData } from "@swarmkit/spec/local-data-operations";
import { ignoring } from "../../client/rpc-error.ts";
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

/** Compose would give these removed services new container IDs as their hostnames. */
export async function tellHostnames(
  { client, report }: CommandContext,
  services: readonly Service[],
): Promise<void> {
  for (const { spec } of services.filter((it) => hasOwnData(it.spec))) {
    const { name } = spec.annotations;
    const found = await findRecord(client, identityRecords, slotKey(name, 1)).catch(
      ignoring("UNIMPLEMENTED"),
    );
    const { hostname } = found?.record ?? newIdentity;
    // A name that the swarm has derived ends with the slot, and did not come from a container.
    const isInherited = hostname !== "" && !hostname.endsWith("-1");
    if (spec.task.container?.hostname === "" && isInherited)
      report({
        kind: "note",
        text: `before you run ${name} under Compose, give it 'hostname: "${hostname}"' if its program files data under its hostname`,
      });
  }
}
