// `docker login`. An engine only checks the credentials with the registry, and the client stores them.
import { toAnswer, toEngineCall } from "../http/proxy.ts";
import { readJsonText } from "../http/read-request.ts";
import type { Route } from "../http/route.ts";
import type { DockerApiNode } from "../swarm/context.ts";
import { callEngine } from "../swarm/local-engine.ts";

export function loginRoute(node: DockerApiNode): Route {
  return {
    method: "POST",
    path: "/auth",
    hasCredentials: true,
    answer: async (call) => {
      const text = await readJsonText(call);
      return toAnswer(await callEngine(node, call, toEngineCall({ ...call, text }, "/auth")));
    },
  };
}
