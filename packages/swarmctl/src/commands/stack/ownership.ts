// The commands that show and change what stacks own.
import {
  findRecord,
  listRecords,
  putRecord,
  removeRecord,
  updateRecord,
} from "@swarmkit/proto/records";
import { driverOf, isIngress, overlayDriver } from "@swarmkit/spec";
import { type Claim, claimKey, claimRecords, isObjectKind, newClaim } from "@swarmkit/spec/records";
import { seriesOf, stackOf } from "@swarmkit/spec/stack";
import { CliError, usageError } from "../../base/errors.ts";
import { type ListFlags, listFlags, writeList } from "../../cli/print/output-flags.ts";
import {
  type AnyCommand,
  defineCommand,
  type FlagRecords,
} from "../../operations/command/define-command.ts";
import { type Described, loadPresent, nameOf, type Present } from "../../stack/present.ts";

type Flags = Omit<ListFlags, "filter">;

const { filter, ...flagRecords } = listFlags<never>({});
const resourceArguments = [{ name: "kind/name", isVariadic: true }];

export const stackResources: AnyCommand = defineCommand<Flags>({
  summary: "List what stacks own or have been lent, also after their removal",
  moreArguments: [{ name: "stack" }],
  flags: flagRecords as FlagRecords<Flags>,
  async run(context, { flags, more: [wanted] }) {
    const objects = (await listRecords(context.client, claimRecords))
      .map(({ record: it }) => ({
        id: idOf(it),
        stack: it.stack,
        state: stateOf(it),
        creator: it.creator,
      }))
      .filter(({ stack }) => stack !== "" && stack === (wanted ?? stack))
      .sort(
        (left, right) => left.stack.localeCompare(right.stack) || left.id.localeCompare(right.id),
      );
    await writeList(context, flags, {
      objects,
      makeTable: () => ({
        columns: ["Stack", "Resource", "State", "Creator"],
        rows: objects.map(({ creator, id, stack, state }) => [stack, id, state, creator]),
      }),
      makeRows: async () => ({
        headings: { Stack: "STACK", Resource: "RESOURCE", State: "STATE", Creator: "CREATOR" },
        rows: objects.map(({ creator, id, stack, state }) => ({
          values: { Stack: stack, Resource: id, State: state, Creator: creator },
        })),
      }),
    });
  },
});

export const stackLend: AnyCommand = defineCommand({
  summary: "Let a stack use networks, secrets or configs that it cannot remove",
  argument: { name: "stack" },
  moreArguments: resourceArguments,
  flags: {},
  async run(context, { more, names: [stack] }) {
    const { client } = context;
    if (more.length === 0 || !/^[\w.-]+$/.test(stack))
      throw usageError(
        "nothing was lent",
        "a stack and a resource are required",
        "write, for example, 'stack lend shop network/db'",
      );
    const present = await loadPresent(context);
    for (const loan of more.flatMap((id) => toLoans(present, stack, id))) {
      const old = await findRecord(client, claimRecords, claimKey(loan));
      const creator = old?.record.creator ?? "";
      await putRecord(client, claimRecords, claimKey(loan), { ...loan, creator }, old?.resource);
      context.write(`${idOf(loan)}\n`);
    }
  },
});

export const stackRelease: AnyCommand = defineCommand({
  summary: "Release a stack's unused ports and routes, or end the named loans",
  argument: { name: "stack" },
  moreArguments: resourceArguments,
  flags: {},
  async run(context, { more, names: [stack] }) {
    const { client, write } = context;
    const present = await loadPresent(context);
    const versionIds = more.flatMap((id) => findVersions(present, id)).map(({ id }) => id);
    const chosen = (await listRecords(client, claimRecords)).filter(
      ({ record }) =>
        record.stack === stack &&
        (more.length === 0
          ? record.isIdle
          : (more.includes(idOf(record)) || versionIds.includes(record.objectId)) &&
            (record.isIdle || record.isManual)),
    );
    const refused = more.find((id) => !chosen.some(({ record }) => idOf(record) === id));
    if (refused !== undefined)
      throw new CliError("failed", {
        what: `cannot release ${refused}`,
        why: `it is neither unused nor a loan of stack ${stack}`,
        remedy: `check 'swarmctl stack resources ${stack}', and take a port or route off its service, or remove a volume`,
      });
    for (const { record, resource } of chosen) {
      if (record.isIdle || record.isShared) await removeRecord(client, resource);
      else
        await updateRecord(client, claimRecords, resource, {
          isManual: false,
          isLent: false,
          isPinned: false,
        });
      write(`${idOf(record)}\n`);
    }
  },
});

/** A loan covers every version of a secret or config. */
function findVersions(present: Present, id: string): readonly (Described & { id: string })[] {
  const [kind = ""] = id.split("/");
  const objects = isObjectKind(kind) ? present[`${kind}s`] : [];
  const named = objects.find((it) => `${kind}/${nameOf(it)}` === id);
  if (named === undefined || kind === "network") return named ? [named] : [];
  return objects.filter((it) => seriesOf(it) === seriesOf(named) && stackOf(it) === stackOf(named));
}

function toLoans(present: Present, stack: string, id: string): readonly Claim[] {
  const [, kind = ""] = /^(\w+)\/./.exec(id) ?? [];
  const what = `cannot lend ${id}`;
  if (!isObjectKind(kind))
    throw usageError(
      what,
      "it is not a network, secret or config",
      "write network/NAME, secret/NAME or config/NAME",
    );
  // Other networks reach the host or its LAN.
  const networks = present.networks.filter(
    (it) => driverOf(it.spec) === overlayDriver && !isIngress(it),
  );
  const versions = findVersions({ ...present, networks }, id);
  if (versions.length === 0) {
    const why = `no ${kind === "network" ? "user-defined overlay network" : kind} has that name`;
    throw new CliError("not-found", { what, why, remedy: `run 'swarmctl ${kind} ls'` });
  }
  return versions.map((object) => ({
    ...newClaim,
    kind,
    name: nameOf(object),
    stack,
    objectId: object.id,
    isManual: true,
    isLent: true,
    isPinned: true,
    isShared: stackOf(object) !== stack,
  }));
}

function idOf({ kind, name }: Claim): string {
  return `${kind}/${name}`;
}

function stateOf({ isIdle, isLent, isManual }: Claim): string {
  if (isIdle) return "unused";
  if (isLent) return "lent";
  return isManual ? "manual" : "owned";
}
