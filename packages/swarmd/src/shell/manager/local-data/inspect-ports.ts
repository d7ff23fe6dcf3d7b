// Asks the nodes which containers and programs outside the swarm hold the host ports that a change adds.
import type { HeldPort, NewPort } from "@swarmkit/spec/admission";
import {
  containerName,
  type ListedContainer,
  taskIdOfContainer,
} from "@swarmkit/spec/local-data-operations";
import type { Listener } from "@swarmkit/spec/overlay";
import type { Millis } from "../../../core/lib/time.ts";
import { reportVolume } from "../../../core/local-data/volume-request.ts";
import { hostOf, proxiesEngine } from "../../../core/model/engine-support.ts";
import type { Clock } from "../../base/clock.ts";
import { readBody } from "../../base/net/read-body.ts";
import { waitAtMost } from "../../base/pause.ts";
import { type CallNode, NodeVolumes } from "./node-volumes.ts";

const answerMsMax: Millis = 3000;
const answerBytesMax = 16 * 1024 * 1024;

interface Publisher extends ListedContainer {
  readonly Ports?:
    | readonly { readonly IP?: string; readonly PublicPort?: number; readonly Type: string }[]
    | null;
}

/** The ports of a node that has not answered in time count as free. An earlier release lists only its containers. */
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
    if (status !== 200) return;
    const containers: readonly Publisher[] = JSON.parse(text);
    const unpublished: NewPort[] = [];
    for (const wanted of own) {
      const publishers = containers.filter((it) => publishes(it, wanted));
      for (const it of publishers.filter((it) => !taskIdOfContainer(it)))
        held.push({ nodeId, port: wanted.port, holder: `container ${containerName(it)}` });
      // The engine listens for its containers, and the scheduler knows whether a task frees its port.
      if (publishers.length === 0 && wanted.freedBy !== "any") unpublished.push(wanted);
    }
    held.push(...(await findPrograms(callNode, unpublished, over.signal)));
  });
  await waitAtMost(clock, answerMsMax, Promise.allSettled(calls));
  over.abort();
  return [...held];
}

/** The ports are those of one node. */
async function findPrograms(
  callNode: CallNode,
  ports: readonly NewPort[],
  signal: AbortSignal,
): Promise<readonly HeldPort[]> {
  const node = ports[0]?.node;
  if (node === undefined) return [];
  const volumes = new NodeVolumes(callNode, { nodeId: node.id, hostname: hostOf(node) });
  const query = { ports: ports.map(nameOf) };
  const call = { volume: reportVolume, operation: "listeners", query } as const;
  const { listeners } = await volumes.ask(call, signal);
  return ports.flatMap((wanted) =>
    listeners
      .filter((it) => collides(it, wanted) && it.program !== wanted.freedBy)
      .map(({ program }) => ({
        nodeId: node.id,
        port: wanted.port,
        holder: program === "" ? "a program on the host" : `program ${program}`,
      })),
  );
}

function publishes({ Ports }: Publisher, wanted: NewPort): boolean {
  return (Ports ?? []).some(({ IP, PublicPort, Type }) =>
    collides({ address: IP || "*", port: `${PublicPort}/${Type}` }, wanted),
  );
}

function collides({ address, port }: Omit<Listener, "program">, wanted: NewPort): boolean {
  const covers = (it: string): boolean =>
    [it, "*", it.includes(":") ? "::" : "0.0.0.0"].includes(address);
  return (
    port === nameOf(wanted) && (wanted.addresses.length === 0 || wanted.addresses.some(covers))
  );
}

function nameOf({ port }: NewPort): string {
  return `${port.publishedPort}/${port.protocol.toLowerCase()}`;
}
