// Tells a client that waits for a task how far the pull of its image is.
import { Readable } from "node:stream";
import { readEngineRequest } from "../../../core/engine-exchange/engine-request.ts";
import type { PullProgress } from "../executor/port.ts";
import type { ExchangeTarget } from "./exchange-target.ts";

/** Answers `GET /containers/TASK_NAME/pull`, with an empty object unless the task is waiting for a pull. */
export function pullTarget(find: (taskName: string) => PullProgress | undefined): ExchangeTarget {
  return {
    connect({ method, path }) {
      const action = readEngineRequest(method, path);
      if (!action.ok || action.value.name !== "GET containers/pull") return undefined;
      const output = Readable.from([Buffer.from(JSON.stringify(find(action.value.target) ?? {}))]);
      const response = Promise.resolve({ status: 200, headers: {}, output });
      return { response, write: async () => {}, end: async () => {} };
    },
  };
}
