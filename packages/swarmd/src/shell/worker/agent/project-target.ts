// Serves the requests of `stack deploy --adopt`.
import { Readable } from "node:stream";
import { readEngineRequest } from "../../../core/engine-exchange/engine-request.ts";
import { messageOf } from "../../base/message-of.ts";
import type { ProjectHost } from "../executor/port.ts";
import type { ExchangeTarget, TargetConnection } from "./exchange-target.ts";

const bodyBytesMax = 64 * 1024;

export function projectTarget(projects: ProjectHost): ExchangeTarget {
  return {
    connect({ method, path }, signal) {
      const action = readEngineRequest(method, path);
      if (!action.ok || action.value.projectOperation === undefined) return undefined;
      const { projectOperation: operation, target: project } = action.value;
      return serve(signal, (body) => {
        if (operation !== "pull") return projects[operation](project);
        const { image, registryAuth = "" } = JSON.parse(body);
        return projects.pull(String(image), String(registryAuth));
      });
    },
  };
}

/** `run` continues if the client disconnects, so that no project stays half stopped. */
function serve(signal: AbortSignal, run: (body: string) => Promise<unknown>): TargetConnection {
  const received = Promise.withResolvers<string>();
  let body = Buffer.alloc(0);
  const reply = (status: number, value: unknown): Awaited<TargetConnection["response"]> => ({
    status,
    headers: {},
    output: Readable.from([Buffer.from(JSON.stringify(value))]),
  });
  signal.addEventListener("abort", () => received.reject(signal.reason), { once: true });
  return {
    response: received.promise.then(run).then(
      (result) => reply(200, result ?? {}),
      (error: unknown) => reply(500, { message: messageOf(error) }),
    ),
    async write(data) {
      if (body.length + data.length > bodyBytesMax)
        received.reject(new Error("the request is too large"));
      else body = Buffer.concat([body, data]);
    },
    end: async () => received.resolve(body.toString()),
  };
}
