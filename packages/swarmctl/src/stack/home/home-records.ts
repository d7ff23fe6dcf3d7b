// Loads and writes the records that a deployment with a home depends on. Docker's managers have none.

import { isDeepStrictEqual } from "node:util";
import { getCodec } from "@swarmkit/proto";
import { findRecord, listRecords, putRecord } from "@swarmkit/proto/records";
import type { Resource } from "@swarmkit/proto/types";
import {
  directoryRecords,
  homeRecords,
  type StackHome,
  withConfirmedCopies,
} from "@swarmkit/spec/directories";
import { slotRecords } from "@swarmkit/spec/local-data";
import { unmountedRecords } from "@swarmkit/spec/local-data-operations";
import { type SwarmState, toSwarmState } from "@swarmkit/spec/swarm-state";
import { CliError } from "../../base/errors.ts";
import { ignoring } from "../../client/rpc-error.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { asCompared } from "../../operations/local-data/requests.ts";
import type { Present } from "../present.ts";
import type { Destination } from "./relative-mounts.ts";

export async function loadHome(
  { client }: CommandContext,
  stack: string,
): Promise<StackHome | undefined> {
  return (await findRecord(client, homeRecords, stack).catch(ignoring("UNIMPLEMENTED")))?.record;
}

export async function loadStackState(
  { client }: CommandContext,
  stack: string,
  { nodes, services, tasks }: Present,
): Promise<SwarmState> {
  const lists = await Promise.all([
    listRecords(client, directoryRecords, { fields: { stack } }),
    listRecords(client, slotRecords, { keyPrefix: `${stack}_` }),
    listRecords(client, unmountedRecords, { fields: { stack } }),
  ]).catch(ignoring("UNIMPLEMENTED"));
  const resource = lists?.flat().map((it) => it.resource) ?? [];
  return toSwarmState({ node: nodes, service: services, task: tasks, resource });
}

export async function replaceHome(
  { client }: CommandContext,
  stack: string,
  expected: StackHome | undefined,
  home: StackHome,
): Promise<void> {
  const stored = await findRecord(client, homeRecords, stack);
  if (isDeepStrictEqual(stored?.record, home)) return;
  if (!isDeepStrictEqual(stored?.record, expected))
    throw new CliError("conflict", {
      what: `stack ${stack} was not deployed`,
      why: "another deployment has changed its home",
      remedy: "deploy again",
    });
  const call: typeof client.call = (name, request) => client.call(name, asCompared(request));
  await putRecord({ call }, homeRecords, stack, home, stored?.resource);
}

/** An unchanged service is not sent to the leader, which would otherwise record this. */
export async function confirmCopies(
  { client }: CommandContext,
  stack: string,
  copies: readonly Destination[],
): Promise<void> {
  for (const { nodes, path } of copies) {
    const listed = await listRecords(client, directoryRecords, { fields: { path, stack } });
    for (const { key, record, resource } of listed)
      await putRecord(client, directoryRecords, key, withConfirmedCopies(record, nodes), resource);
  }
}

/** Selects the homes of all stacks, for a `SwarmState`. */
export const homePrefix: string = homeRecords.namePrefix;

/** Returns the records as they will be once the deployment has recorded its home. */
export function withHome(
  records: readonly Resource[],
  stack: string,
  labels: Readonly<Record<string, string>> = {},
): readonly Resource[] {
  if (Object.keys(labels).length === 0) return records;
  const name = homeRecords.namePrefix + stack;
  const home = getCodec("Resource").create({
    kind: homeRecords.kind,
    annotations: { name, labels },
  });
  return [...records.filter(({ annotations }) => annotations.name !== name), home];
}
