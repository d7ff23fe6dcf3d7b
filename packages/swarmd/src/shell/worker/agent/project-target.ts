// Serves the requests of `stack deploy --adopt`.
import { readEngineRequest } from "../../../core/engine-exchange/engine-request.ts";
import type { ProjectHost } from "../executor/port.ts";
import { type ExchangeTarget, serveJson } from "./exchange-target.ts";

export function projectTarget(projects: ProjectHost): ExchangeTarget {
  return {
    connect({ method, path }, signal) {
      const action = readEngineRequest(method, path);
      if (!action.ok || action.value.projectOperation === undefined) return undefined;
      const { projectOperation: operation, target: project } = action.value;
      // An operation continues if the client disconnects, so that no project stays half stopped.
      return serveJson(signal, async (body) => {
        if (operation !== "pull") return { value: await projects[operation](project) };
        const { image, registryAuth = "" } = JSON.parse(body);
        return { value: await projects.pull(String(image), String(registryAuth)) };
      });
    },
  };
}
