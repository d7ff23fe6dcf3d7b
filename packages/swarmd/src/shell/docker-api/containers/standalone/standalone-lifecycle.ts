// The container requests that change the swarm's records as well as the engine.
import { knowsStandalone } from "../../../../core/model/engine-support.ts";
import { type Answer, answerEmpty } from "../../http/answer.ts";
import { ApiProblem } from "../../http/api-problem.ts";
import { isAsked } from "../../http/read-request.ts";
import type { Engines } from "../engines.ts";
import type { EngineContainer } from "../find-container.ts";
import { belongsToService, forwardTo, inspectContainer, pathOf } from "../inspected-container.ts";
import { awaitNames, detach, listAttachments } from "./attachments.ts";
import { ensureAttachments, inspectFully } from "./container-networks.ts";
import { confirmRecord, createRecord, removeRecord } from "./container-records.ts";
import { recordUse } from "./volume-copies.ts";

export async function startContainer(
  engines: Engines,
  place: EngineContainer,
  action: "start" | "restart",
): Promise<Answer> {
  const info = await inspectFully(engines, place);
  const container = { node: place.node, containerId: info.Id };
  if (!belongsToService(info)) await recordUse(engines, place.node, info);
  const isAttachable = knowsStandalone(place.node) && !belongsToService(info);
  const taskIds = isAttachable ? await ensureAttachments(engines, container, info, "start") : [];
  const answer = await forwardTo(engines, place, action);
  if (answer.status === 204) await awaitNames(engines, container, taskIds);
  return answer;
}

/** The caller has checked that the name is free. */
export async function renameContainer(
  connected: Engines,
  place: EngineContainer,
  name: string,
): Promise<Answer> {
  const engines = connected.detached();
  const { swarm } = engines;
  const info = await inspectContainer(engines, place);
  if (belongsToService(info)) {
    throw new ApiProblem(501, "a container that belongs to a service cannot be renamed");
  }
  const { node, record: old } = place;
  const record = old && (await createRecord(engines, { ...old, name }));
  try {
    await engines.command(
      node,
      "POST",
      `${pathOf(place, "rename")}?${new URLSearchParams({ name })}`,
    );
  } catch (error) {
    if (record !== undefined) await removeRecord(swarm, record);
    throw error;
  }
  if (old !== undefined && record !== undefined) {
    await confirmRecord(swarm, record, info.Id);
    await removeRecord(swarm, old);
  }
  return answerEmpty(204);
}

export async function removeContainer(engines: Engines, place: EngineContainer): Promise<Answer> {
  const answer = await forwardTo(engines, place, "");
  if (answer.status === 204 && !isAsked(engines.call, "link"))
    await forgetContainer(engines, place);
  return answer;
}

/** The node also releases a removed container's addresses, but not before the client's next request. */
export async function forgetContainer(
  engines: Engines,
  { node, record }: EngineContainer,
): Promise<void> {
  if (record === undefined) return;
  const { swarm } = engines.detached();
  const tasks = await listAttachments(swarm, { node, containerId: record.containerId });
  await Promise.all([removeRecord(swarm, record), ...tasks.map(({ id }) => detach(swarm, id))]);
}
