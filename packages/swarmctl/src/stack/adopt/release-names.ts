// Lets `docker compose up` work as soon as `stack rm` returns. A node that is not asked frees the names by itself, but later.

import { nameRisk } from "@swarmkit/spec/admission";
import { currentOf, listLeftCopies, protectsData } from "@swarmkit/spec/data-model";
import { toHostName } from "@swarmkit/spec/directories";
import { isKeptMount } from "@swarmkit/spec/kept-mounts";
import { slotOfService, toVolumeMount } from "@swarmkit/spec/local-data";
import {
  formatProjectRequest,
  isAdoptedMount,
  listAdoptedVolumes,
} from "@swarmkit/spec/local-data-operations";
import { listWriters } from "@swarmkit/spec/pods";
import { inTurns } from "../../base/in-turns.ts";
import { ignoring } from "../../client/rpc-error.ts";
import { askEngine } from "../../operations/ask-engine.ts";
import { identifyUser } from "../../operations/caller-rights.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { readLocalData } from "../../operations/local-data/requests.ts";
import { hasEngine } from "../../operations/node/engine-nodes.ts";
import { printFindings } from "../../operations/print-findings.ts";
import { confirmRisks } from "../../operations/risks.ts";
import { ofStack, type Present } from "../present.ts";
import { adviseName } from "./adopted-volumes.ts";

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
  await checkAnonymousVolumes(context, stack, before);
  const blocked = await warnOfOldCopies(context, stack);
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

/** Compose finds an anonymous volume only through its own container. A stack that has never been a project risks nothing. */
async function checkAnonymousVolumes(
  context: CommandContext,
  stack: string,
  present: Present,
): Promise<void> {
  const services = ofStack(present.services, stack);
  if (services.every(({ spec }) => listAdoptedVolumes(spec).length === 0)) return;
  const guarded = await readLocalData(context.client, (state) =>
    services.filter(({ spec }) => protectsData(state, spec)),
  ).catch(ignoring("UNIMPLEMENTED"));
  const findings = services.flatMap((service) =>
    listWriters(service.spec)
      .filter(({ mount }) => isAdoptedMount(mount) || isKeptMount(mount))
      .map(({ mount: { source, target: path }, name: owner }) => {
        const name = toVolumeMount(source, true, slotOfService(service, 1))?.name ?? source;
        const reason = `Compose would start ${owner} with an empty ${path}, because its files are in an anonymous volume`;
        const remedy = `before you return to Compose, ${adviseName({ name, path, service: owner })}`;
        if (!guarded?.includes(service)) return { reason, remedy };
        const deploy = `in its file, in place of any other mount at that path, and run 'swarmctl stack deploy ${stack}'`;
        return { reason, remedy: `${remedy} ${deploy}`, risk: nameRisk("drop", owner, path) };
      }),
  );
  const [risks, warnings] = [findings.filter((it) => it.risk), findings.filter((it) => !it.risk)];
  printFindings(context, warnings);
  await confirmRisks(context, risks, "nothing was removed");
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
