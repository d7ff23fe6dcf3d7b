// Asks nodes whether their tasks listen on the new ports of their routes.
import { text } from "node:stream/consumers";
import type { MovedRoute } from "@swarmkit/spec/admission";
import { wireTexts } from "@swarmkit/spec/text";
import type { Millis } from "../../../core/lib/time.ts";
import type { Clock } from "../../base/clock.ts";
import { waitAtMost } from "../../base/pause.ts";
import type { CallNode } from "../local-data/node-volumes.ts";

const answerMsMax: Millis = 5000;

/** Returns the routes whose task refuses the new port and accepts the old one. A node that cannot tell blocks no change. */
export async function probeRoutes(
  { callNode, clock }: { readonly callNode: CallNode; readonly clock: Clock },
  routes: readonly MovedRoute[],
): Promise<readonly MovedRoute[]> {
  const over = new AbortController();
  const closed: MovedRoute[] = [];
  const calls = routes.map(async (route) => {
    const { nodeId, status } = route.task;
    const connect = (port: number): ReturnType<CallNode> => {
      const path = `/forward/${status.container?.containerId}/${port}`;
      return callNode(nodeId, { method: "POST", path, headers: {} }, over.signal);
    };
    const reply = await connect(route.port);
    if (reply.status !== 502 || !wireTexts.connectionFailed.parse(await text(reply.body))) return;
    if ((await connect(route.oldPort)).status === 101) closed.push(route);
  });
  await waitAtMost(clock, answerMsMax, Promise.allSettled(calls));
  over.abort();
  return [...closed];
}
