// Lets `docker compose up` work as soon as `stack rm` returns. A node that is not asked frees the names by itself, but later.

import { currentOf, listLeftCopies } from "@swarmkit/spec/data-model";
import { toHostName } from "@swarmkit/spec/directories";
import { formatProjectRequest, listAdoptedVolumes } from "@swarmkit/spec/local-data-operations";
import { inTurns } from "../../base/in-turns.ts";
import { ignoring } from "../../client/rpc-error.ts";
import { askEngine } from "../../operations/ask-engine.ts";
import { identifyUser } from "../../operations/caller-rights.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { readLocalData } from "../../operations/local-data/requests.ts";
import { hasEngine } from "../../operations/node/engine-nodes.ts";
import { printFindings } from "../../operations/print-findings.ts";
import { ofStack, type Present } from "../present.ts";

const askedAtOnceMax = 30;
/** A busy engine takes seconds to remove each container. */
const answerMsMax = 15_000;

export async function releaseNames(
  context: CommandContext,
  stack: string,
  before: Present,
): Promise<void> {
  // A node reserves names for any data, even in a directory such as /tmp for which no task waits.
  const mounts = ofStack(before.services, stack).flatMap(
    ({ spec }) => spec.task.container?.mounts ?? [],
  );
  if (mounts.every((it) => it.readonly)) return;
  warnOfAdoptedVolumes(context, stack, before);
  const blocked = await warnOfOldCopies(context, stack);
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

/** Compose has forgotten the anonymous volumes of the containers that the stack has replaced. */
function warnOfAdoptedVolumes(context: CommandContext, stack: string, before: Present): void {
  const volumes = ofStack(before.services, stack).flatMap(({ spec }) => listAdoptedVolumes(spec));
  const warnings = volumes.map(({ name, path, service }) => ({
    reason: `Compose would start ${service} with an empty ${path}, because its files are in an anonymous volume`,
    remedy: `before you return to Compose, mount 'kept:${path}' and declare 'volumes: {kept: {external: true, name: ${name}}}'`,
  }));
  printFindings(context, warnings);
}

/** Returns the hosts on which Compose would start with an old copy. They keep the names that they have reserved. */
async function warnOfOldCopies(context: CommandContext, stack: string): Promise<readonly string[]> {
  const copies = await readLocalData(context.client, (state) =>
    listLeftCopies(state, stack).map((copy) => {
      const [current] = currentOf(state, copy.name).flatMap(({ onNodes }) => onNodes);
      return { ...copy, successor: current?.hostname || copy.successor || "another host" };
    }),
  ).catch(ignoring("UNIMPLEMENTED"));
  const warnings = (copies ?? []).map(({ hostname, name, successor }) => ({
    reason: `the current data of ${name} is on ${successor}, and ${hostname} has only an old copy, on which Compose must not start`,
    remedy: `run Compose on ${successor}, or deploy the stack again and first bring the data back with 'swarmctl service move'`,
  }));
  printFindings(context, warnings);
  return (copies ?? []).map(({ hostname }) => hostname);
}
