// Receivers that do not get their notifications. The monitor of a heartbeat reports its absence by itself.

import { resourceKinds } from "../../labels.ts";
import { findResources } from "../../swarm-state.ts";
import { advise } from "../../text/action.ts";
import { type Verdicts, warning } from "../problem.ts";
import type { SwarmFacts } from "../swarm-facts.ts";

const namePrefix = `${resourceKinds.receiver}/`;

export function receiverProblemId(receiverId: string): string {
  return `receiver-failing/${receiverId}`.toLowerCase();
}

export function detectFailingReceivers({ state }: SwarmFacts): Verdicts<"receiver-failing"> {
  return findResources(state, { namePrefix }).flatMap(({ annotations }) => {
    const { error = "", format, id = "" } = annotations.labels;
    if (annotations.labels["state"] !== "failing" || format === "heartbeat") return [];
    const name = annotations.name.slice(namePrefix.length);
    const title = `Notifications do not reach receiver ${name}`;
    const found = warning("receiver-failing", "receiver", name, title, {
      why: `a delivery has failed: ${error}`,
      ...advise(
        { kind: "test-receiver", name },
        (it) =>
          `check the receiver's URL and format with ${it}; the leader retries each message for 24 hours`,
      ),
    });
    return { ...found, id: receiverProblemId(id) };
  });
}
