// The messages with which users describe revisions.

import { createRecord, findRecord, removeRecord } from "@swarmkit/proto/records";
import type { Service } from "@swarmkit/proto/types";
import { accept } from "@swarmkit/spec/parse";
import { digestRevision, messageRecords, revisionKey } from "@swarmkit/spec/releases";
import type { ControlClient } from "../../client/control-client.ts";
import { RpcError } from "../../client/rpc-error.ts";
import { toPrintable } from "../../format/printable.ts";
import type { CommandContext } from "../command/context.ts";
import type { FlagRecords } from "../command/define-command.ts";
import { loadServiceHistory } from "./service-history.ts";

const messageCharactersMax = 200;

export interface MessageFlag {
  readonly message: string;
}

export const messageFlag: FlagRecords<MessageFlag> = {
  message: {
    kind: "value",
    placeholder: "text",
    summary: "describe the new revision in the history",
    parse: (text) => accept(toMessage(text)),
  },
};

/** A long message is cut rather than rejected, because pipelines pass whole commit messages. */
export function toMessage(text: string): string {
  const characters = [...toPrintable(text).trim()];
  if (characters.length <= messageCharactersMax) return characters.join("");
  return `${characters.slice(0, messageCharactersMax - 1).join("")}…`;
}

/** Describes the revision that a command has just made. The change has succeeded, so a failure is only a warning. */
export async function recordMessage(
  { client, report }: CommandContext,
  { message = "" }: { readonly message?: string | undefined },
  before: Service | undefined,
  after: Service | undefined,
): Promise<void> {
  if (message === "" || after === undefined) return;
  if (!isNewRevision(before, after))
    return report({
      kind: "note",
      text: "the message was not recorded, because this change makes no revision",
    });
  try {
    await writeMessage(client, after, message);
  } catch (error) {
    if (!(error instanceof RpcError)) throw error;
    report({ kind: "warning", text: `the message was not recorded: ${error.message}` });
  }
}

export function isNewRevision(before: Service | undefined, after: Service): boolean {
  return before === undefined || digestRevision(before.spec) !== digestRevision(after.spec);
}

export async function writeMessage(
  client: ControlClient,
  service: Service,
  message: string,
): Promise<void> {
  const digest = digestRevision(service.spec);
  // An automatic rollback or another client may already have replaced the revision.
  const { service: newest = service } = await client.call("GetService", { serviceId: service.id });
  const history = await loadServiceHistory(client, newest);
  const number = history.findLast(({ spec }) => spec && digestRevision(spec) === digest)?.number;
  if (number === undefined) return;
  const key = revisionKey(service.id, number);
  const old = await findRecord(client, messageRecords, key);
  if (old !== undefined) await removeRecord(client, old.resource);
  await createRecord(client, messageRecords, key, { number, digest, message });
}
