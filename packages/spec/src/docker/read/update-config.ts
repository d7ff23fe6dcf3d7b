import type { DeepPartial, UpdateConfig } from "@swarmkit/proto/types";
import { message } from "./message.ts";
import type { Shape } from "./shape.ts";
import { duration, ratio, uint64, wordOf } from "./values.ts";

export const updateConfig: Shape<DeepPartial<UpdateConfig>> = message("swarm.UpdateConfig", {
  parallelism: uint64,
  delay: duration,
  failureAction: wordOf(
    { pause: "PAUSE", continue: "CONTINUE", rollback: "ROLLBACK" },
    {
      goType: "swarm.FailureAction",
      refusal: (word) => `unrecognized update failure action ${word}`,
    },
  ),
  monitor: duration,
  maxFailureRatio: ratio,
  order: wordOf(
    { "stop-first": "STOP_FIRST", "start-first": "START_FIRST" },
    { goType: "swarm.UpdateOrder", refusal: (word) => `unrecognized update order ${word}` },
  ),
});
