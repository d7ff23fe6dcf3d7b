// Lets `docker compose up` work as soon as `stack rm` returns. A node that is not asked frees the names by itself, but later.

import { toHostName } from "@swarmkit/spec/directories";
import { formatProjectRequest } from "@swarmkit/spec/local-data-operations";
import { inTurns } from "../../base/in-turns.ts";
import { askEngine } from "../../operations/ask-engine.ts";
import { identifyUser } from "../../operations/caller-rights.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { hasEngine } from "../../operations/node/engine-nodes.ts";
import { printFindings } from "../../operations/print-findings.ts";
import { ofStack, type Present } from "../present.ts";
import { confirmReturn, findAnonymousVolumes, findOldCopies } from "./compose-risks.ts";

const askedAtOnceMax = 30;
/** A busy engine takes seconds to remove each container. */
const answerMsMax = 15_000;

/** Says which data Compose would lack, while the user can still keep the stack. Returns the step that follows its removal. */
export async function prepareRelease(
  context: CommandContext,
  stack: string,
  before: Present,
): Promise<() => Promise<void>> {
  // A node reserves names for any data, even in a directory such as /tmp for which no task waits.
  const mounts = ofStack(before.services, stack).flatMap(
    ({ spec }) => spec.task.container?.mounts ?? [],
  );
  if (mounts.every((it) => it.readonly)) return async () => undefined;
  const anonymous = await findAnonymousVolumes(context, stack, before.services);
  await confirmReturn(context, anonymous, "nothing was removed");
  // These hosts keep the names that they have reserved, so their copies are no risk.
  const copies = await findOldCopies(context, stack, "deploy the stack again and first");
  printFindings(context, copies);
  const blocked = copies.map(({ hostname }) => hostname);
  return () => releaseNames(context, stack, before, blocked);
}

async function releaseNames(
  context: CommandContext,
  stack: string,
  before: Present,
  blocked: readonly string[],
): Promise<void> {
  if (((await identifyUser(context))?.grant?.role ?? "admin") !== "admin") return;
  const nodes = before.nodes
    .filter((node) => hasEngine(node) && node.status.state === "READY")
    .filter((node) => !blocked.includes(toHostName(node).hostname));
  const path = formatProjectRequest(stack, "release");
  await inTurns(nodes, askedAtOnceMax, ({ id: nodeId }) =>
    askEngine(
      context,
      { nodeId, method: "POST", path, content: {} },
      AbortSignal.timeout(answerMsMax),
    ).catch(() => undefined),
  );
}
