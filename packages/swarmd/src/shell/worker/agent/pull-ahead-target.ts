// Serves the leader's requests to pull an image before a task needs it.
import { pullAheadPath, pullStatuses } from "../../../core/model/pull-request.ts";
import { parseObject, textOf } from "../../base/json-fields.ts";
import type { Executor } from "../executor/port.ts";
import { type ExchangeTarget, serveJson } from "./exchange-target.ts";

export function pullAheadTarget(pull: NonNullable<Executor["pullAhead"]>): ExchangeTarget {
  return {
    connect({ method, path }, signal) {
      if (method !== "POST" || path !== pullAheadPath) return undefined;
      return serveJson(signal, async (body) => {
        const fields = parseObject(Buffer.from(body));
        const request = {
          image: textOf(fields, "image"),
          registryAuth: textOf(fields, "registryAuth"),
          signatures: textOf(fields, "signatures") || undefined,
        };
        if (request.image === "") throw new Error("the request names no image");
        return { status: pullStatuses[await pull(request, signal)] };
      });
    },
  };
}
