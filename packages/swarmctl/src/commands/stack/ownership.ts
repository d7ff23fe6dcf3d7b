// The commands that show and change what stacks own.
import {
  findRecord,
  listRecords,
  putRecord,
  removeRecord,
  updateRecord,
} from "@swarmkit/proto/records";
import { driverOf, isIngress, overlayDriver } from "@swarmkit/spec";
import { admitsLinks, formatLoan, isHostUseKind, parseLoan, readLoan } from "@swarmkit/spec/loans";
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
import { lendHost } from "./lend-host.ts";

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

export const stackLend: AnyCommand = defineCommand<{ readonly mounts: boolean }>({
  summary: "Let a stack use networks, secrets, configs, bind mounts or devices",
  examples: [
    ["Lend what the stack's services mount now", "swarmctl stack lend shop --mounts"],
    ["Lend one directory, read-only", "swarmctl stack lend shop mount/host-1:/srv/media:ro"],
    ["Lend a device on every node", "swarmctl stack lend shop device/@all:/dev/ttyUSB0"],
    ["Lend a network and a secret", "swarmctl stack lend shop network/db secret/stripe"],
  ],
  argument: { name: "stack" },
  moreArguments: resourceArguments,
  flags: {
    mounts: {
      kind: "switch",
      summary:
        "lend the bind mounts and devices that the stack's services have now, unless they give root",
    },
  },
  async run(context, { flags, more, names: [stack] }) {
    const { client } = context;
    const includesUsed = flags.mounts === true;
    if ((more.length === 0 && !includesUsed) || !/^[\w.-]+$/.test(stack))
      throw usageError(
        "nothing was lent",
        "a stack and a resource are required",
        "write, for example, 'stack lend shop network/db'",
      );
    const present = await loadPresent(context);
    const { ids = [], objects = [] } = Object.groupBy(more, (id) =>
      isHostUseKind(id.split("/")[0] ?? "") ? "ids" : "objects",
    );
    const loans = objects.flatMap((id) => toLoans(present, stack, id));
    if (ids.length > 0 || includesUsed)
      await lendHost(context, present, { stack, ids, includesUsed });
    for (const loan of loans) {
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
  async run(context, { more: given, names: [stack] }) {
    const { client, write } = context;
    const more = given.map(normalizeId);
    const present = await loadPresent(context);
    const versionIds = more.flatMap((id) => findVersions(present, id)).map(({ id }) => id);
    const chosen = (await listRecords(client, claimRecords)).filter(
      ({ record }) =>
        record.stack === stack &&
        (more.length === 0
          ? record.isIdle
          : (more.includes(idOf(record)) || versionIds.includes(record.objectId)) &&
            (record.isIdle || record.isManual || isHostUseKind(record.kind))),
    );
    const refused = more.find((id) => !chosen.some(({ record }) => idOf(record) === id));
    if (refused !== undefined)
      throw new CliError("failed", {
        what: `cannot release ${refused}`,
        why: `it is neither unused nor a loan of stack ${stack}`,
        remedy: `check 'swarmctl stack resources ${stack}', and take a port or route off its service, or remove a volume`,
      });
    for (const { record, resource } of chosen) {
      if (record.isIdle || record.isShared || !isRemembered(record))
        await removeRecord(client, resource);
      else
        await updateRecord(client, claimRecords, resource, {
          isManual: false,
          isLent: false,
          isPinned: false,
        });
      write(`${idOf(record)}\n`);
      if (isHostUseKind(record.kind) && record.isLent) context.tell(describeEnd(record));
    }
  },
});

function normalizeId(id: string): string {
  const terms = parseLoan(id);
  return terms.ok ? formatLoan(terms.value) : id;
}

/** A directory that a stack could write to may have its links, so it stays guarded until a second release. */
function isRemembered(claim: Claim): boolean {
  const loan = readLoan(claim);
  return loan ? !loan.isEnded && admitsLinks(loan) : !isHostUseKind(claim.kind);
}

function describeEnd(claim: Claim): string {
  const guard = isRemembered(claim)
    ? ". Nodes refuse to mount paths below it until you have checked it for symbolic links, and release it again"
    : "";
  return `Note: the services that use it keep it until you change or remove them${guard}\n`;
}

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
      "it is not a network, secret, config, mount or device",
      "write network/NAME, secret/NAME, config/NAME, mount/NODE:PATH or device/NODE:PATH",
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

function stateOf({ isIdle, isLent, isManual, kind }: Claim): string {
  if (isIdle) return "unused";
  if (isLent) return "lent";
  if (isHostUseKind(kind)) return "ended";
  return isManual ? "manual" : "owned";
}
