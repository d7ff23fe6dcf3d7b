// Asks the nodes' engines which containers outside the swarm hold the host ports that a change adds.
import type { HeldPort, NewPort } from "@swarmkit/spec/admission";
import {
  containerName,
  type ListedContainer,
  taskIdOfContainer,
} from "@swarmkit/spec/local-data-operations";
import type { Millis } from "../../../core/lib/time.ts";
import { proxiesEngine } from "../../../core/model/engine-support.ts";
import type { Clock } from "../../base/clock.ts";
import { waitAtMost } from "../../base/pause.ts";
import { readBody } from "../../base/read-body.ts";
import type { CallNode } from "./node-volumes.ts";

const answerMsMax: Millis = 3000;
const answerBytesMax = 16 * 1024 * 1024;
const anyAddress = ["", "0.0.0.0", "::"];

interface Publisher extends ListedContainer {
  readonly Ports?:
    | readonly { readonly IP?: string; readonly PublicPort?: number; readonly Type: string }[]
    | null;
}

/** The ports of a node that has not answered in time count as free. */
export async function inspectPorts(
  { callNode, clock }: { readonly callNode: CallNode; readonly clock: Clock },
  ports: readonly NewPort[],
): Promise<readonly HeldPort[]> {
  const over = new AbortController();
  const held: HeldPort[] = [];
  const asked = ports.filter(({ node }) => node.status.state !== "DOWN" && proxiesEngine(node));
  const calls = [...Map.groupBy(asked, ({ node }) => node.id)].map(async ([nodeId, own]) => {
    const call = { method: "GET", path: "/containers/json", headers: {} };
    const { body, status } = await callNode(nodeId, call, over.signal);
    const text = String(await readBody(body, answerBytesMax));
    const containers: readonly Publisher[] = status === 200 ? JSON.parse(text) : [];
    for (const container of containers.filter((it) => !taskIdOfContainer(it)))
      for (const { port } of own.filter((it) => holds(container, it)))
        held.push({ nodeId, port, container: containerName(container) });
  });
  await waitAtMost(clock, answerMsMax, Promise.allSettled(calls));
  over.abort();
  return [...held];
}

function holds({ Ports }: Publisher, { addresses, port }: NewPort): boolean {
  return (Ports ?? []).some(
    ({ IP = "", PublicPort, Type }) =>
      PublicPort === port.publishedPort &&
      Type === port.protocol.toLowerCase() &&
      (addresses.length === 0 || [...anyAddress, ...addresses].includes(IP)),
  );
}
