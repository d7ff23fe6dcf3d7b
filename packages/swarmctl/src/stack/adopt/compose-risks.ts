// Finds the data that Compose would lack if it took the place of a stack.

import type { Service } from "@swarmkit/proto/types";
import { nameRisk } from "@swarmkit/spec/admission";
import { currentKey, lineageRecords, recoveryRecords } from "@swarmkit/spec/backups";
import {
  currentOf,
  listDirectories,
  listLeftCopies,
  listSlots,
  protectsData,
} from "@swarmkit/spec/data-model";
import { toHostName } from "@swarmkit/spec/directories";
import { isKeptMount, serviceOfKeptVolume } from "@swarmkit/spec/kept-mounts";
import { slotOfService, toVolumeMount } from "@swarmkit/spec/local-data";
import {
  isAdoptedMount,
  listAdoptedVolumes,
  unmountedRecords,
} from "@swarmkit/spec/local-data-operations";
import { listWriters } from "@swarmkit/spec/pods";
import { stackOf } from "@swarmkit/spec/stack";
import { findRecord, findResources, type SwarmState } from "@swarmkit/spec/swarm-state";
import { ignoring } from "../../client/rpc-error.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { readLocalData } from "../../operations/local-data/requests.ts";
import { printFindings } from "../../operations/print-findings.ts";
import { confirmRisks, type Risk } from "../../operations/risks.ts";
import { ofStack } from "../present.ts";
import { adviseName } from "./adopted-volumes.ts";

/** A warning has no `risk`. `down` reads these from other releases of swarmctl. */
export interface ComposeRisk extends Risk {
  /** The node with an old copy. */
  readonly nodeId?: string | undefined;
}

interface OldCopyRisk extends ComposeRisk {
  readonly name: string;
  readonly hostname: string;
}

/** Covers the whole swarm, with the old copies of removed stacks. */
export async function listComposeRisks(context: CommandContext): Promise<readonly ComposeRisk[]> {
  const { services } = await context.client.call("ListServices", {});
  const anonymous: ComposeRisk[] = [];
  for (const stack of new Set(services.flatMap((it) => stackOf(it) ?? [])))
    anonymous.push(...(await findAnonymousVolumes(context, stack, services)));
  return [...anonymous, ...(await findAllOldCopies(context))];
}

export async function findAllOldCopies({
  client,
}: CommandContext): Promise<readonly ComposeRisk[]> {
  const copies = await readLocalData(client, (state) =>
    listStacks(state)
      .flatMap((stack) => listOldCopies(state, stack, "first"))
      // The hosts that a drill knows only from its backup still have production's data.
      .filter(({ nodeId }) => nodeId || !findRecord(state, lineageRecords, currentKey)?.isDrill),
  ).catch(ignoring("UNIMPLEMENTED"));
  // No Compose file has the name of a kept volume.
  return (copies ?? []).filter(({ name }) => !serviceOfKeptVolume(name));
}

/** Throws CliError unless the user accepts each risk. */
export async function confirmReturn(
  context: CommandContext,
  findings: readonly ComposeRisk[],
  what: string,
): Promise<void> {
  const [risks, warnings] = [findings.filter((it) => it.risk), findings.filter((it) => !it.risk)];
  printFindings(context, warnings);
  await confirmRisks(context, risks, what);
}

/** Compose finds an anonymous volume only through its own container. A stack that has never been a project risks nothing. */
export async function findAnonymousVolumes(
  context: CommandContext,
  stack: string,
  all: readonly Service[],
): Promise<readonly ComposeRisk[]> {
  const services = ofStack(all, stack);
  if (services.every(({ spec }) => listAdoptedVolumes(spec).length === 0)) return [];
  const list = (state?: SwarmState): readonly ComposeRisk[] =>
    services.flatMap((service) => listAnonymousVolumes(state, stack, service));
  return (await readLocalData(context.client, list).catch(ignoring("UNIMPLEMENTED"))) ?? list();
}

/** A recovered swarm, such as a drill, has the services of the lost one even if no host has their volumes. */
function isNeverRecovered(state: SwarmState, service: Service, source: string): boolean {
  if (findRecord(state, recoveryRecords, currentKey) === undefined) return false;
  return [1, ...listSlots(state, service)].every((slot) => {
    const name = toVolumeMount(source, true, slotOfService(service, slot))?.name;
    return name !== undefined && currentOf(state, name).length === 0;
  });
}

/** `state` is undefined if the leader keeps no index. */
function listAnonymousVolumes(
  state: SwarmState | undefined,
  stack: string,
  service: Service,
): readonly ComposeRisk[] {
  return listWriters(service.spec)
    .filter(({ mount }) => isAdoptedMount(mount) || isKeptMount(mount))
    .filter(({ mount }) => !state || !isNeverRecovered(state, service, mount.source))
    .map(({ mount: { source, target: path }, name: owner }) => {
      const name = toVolumeMount(source, true, slotOfService(service, 1))?.name ?? source;
      const reason = `Compose would start ${owner} with an empty ${path}, because its files are in an anonymous volume`;
      const remedy = `before you return to Compose, ${adviseName({ name, path, service: owner })}`;
      if (!state || !protectsData(state, service.spec)) return { reason, remedy };
      const deploy = `in its file, in place of any other mount at that path, and run 'swarmctl stack deploy ${stack}'`;
      return { reason, remedy: `${remedy} ${deploy}`, risk: nameRisk("drop", owner, path) };
    });
}

/** `lead` precedes the advice to move the data back. */
export async function findOldCopies(
  { client }: CommandContext,
  stack: string,
  lead: string,
): Promise<readonly OldCopyRisk[]> {
  const read = readLocalData(client, (state) => listOldCopies(state, stack, lead));
  return (await read.catch(ignoring("UNIMPLEMENTED"))) ?? [];
}

function listOldCopies(state: SwarmState, stack: string, lead: string): readonly OldCopyRisk[] {
  const copies = listLeftCopies(state, stack);
  if (copies.length === 0) return [];
  const specs = ofStack(state.find("service", { by: "all" }), stack).map(({ spec }) => spec);
  const isProtected =
    specs.length > 0
      ? specs.some((it) => protectsData(state, it))
      : protectsData(state, { annotations: { labels: {} } });
  return copies.map(({ hostname, name, successor: last }) => {
    const [current] = currentOf(state, name).flatMap(({ onNodes }) => onNodes);
    const successor = current?.hostname || last || "another host";
    const node = state
      .find("node", { by: "all" })
      .find((it) => toHostName(it).hostname === hostname);
    return {
      name,
      hostname,
      nodeId: node?.id,
      reason: `the current data of ${name} is on ${successor}, and ${hostname} has only an old copy, on which Compose must not start`,
      remedy: `run Compose on ${successor}, or ${lead} bring the data back with 'swarmctl service move'`,
      // A host that has left before has had its own warning.
      ...(isProtected && node && { risk: nameRisk("drop", stack, name) }),
    };
  });
}

function listStacks(state: SwarmState): readonly string[] {
  const left = [
    ...findResources(state, unmountedRecords).map(unmountedRecords.read),
    ...listDirectories(state),
  ];
  const present = state.find("service", { by: "all" }).map((it) => stackOf(it) ?? "");
  return [...new Set([...present, ...left.map(({ stack }) => stack)])].filter(Boolean);
}
