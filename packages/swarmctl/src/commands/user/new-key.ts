// Creates a user's key on this host. The swarm gets only its ID.
import type { Timestamp, UserResponse } from "@swarmkit/proto/types";
import { accept, type Parsed, refuse } from "@swarmkit/spec/parse";
import { CliError } from "../../base/errors.ts";
import { parseSince } from "../../base/parse/since.ts";
import { each, list, value } from "../../cli/flags/flag-records.ts";
import { formatCredential } from "../../client/tls/credential.ts";
import { parseTcpUrl } from "../../client/tls/tcp-url.ts";
import { createUserKey, findKeyId } from "../../client/tls/user-key.ts";
import { formatExpiry } from "../../format/users.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { FlagRecords, FlagValues } from "../../operations/command/define-command.ts";
import { withOwnRemedy } from "./own-remedy.ts";

export interface KeyFlags {
  /** In seconds. */
  readonly expires: number;
  readonly address: readonly string[];
}

export const keyFlags: FlagRecords<KeyFlags> = {
  expires: value(
    "duration",
    "lifetime of the key, such as 12h or 90d (default: no expiry)",
    parseLifetime,
  ),
  address: list(
    "host[:port]",
    "address to put in the credential (default: the managers' addresses)",
    each(parseUsersAddress),
  ),
};

export function parseUsersAddress(text: string): Parsed<string> {
  const parsed = parseTcpUrl(text.includes("://") ? text : `tcp://${text}`);
  return parsed.ok ? parsed : refuse(parsed.why, "use HOST[:PORT]");
}

/** Prints the credential, and nothing else, on stdout. */
export async function issueKey(
  context: CommandContext,
  command: string,
  flags: FlagValues<KeyFlags>,
  register: (key: {
    readonly keyId: string;
    readonly expiresAt: Timestamp | undefined;
  }) => Promise<UserResponse>,
): Promise<void> {
  const { ca, listening } = await findUsersPort(context, command);
  // The address that works from here may be the only one that works from outside.
  const addresses = flags.address?.length
    ? flags.address
    : [...new Set([context.findPlace().address ?? [], listening].flat())];
  const key = createUserKey();
  const expiresAt =
    flags.expires === undefined
      ? undefined
      : { seconds: Math.ceil(context.now() / 1000) + flags.expires, nanos: 0 };
  const { user } = await register({ keyId: findKeyId(key), expiresAt }).catch(
    withOwnRemedy(command),
  );
  const credential = formatCredential({ key, addresses, ca });
  const expiry =
    user?.keys[0] && expiresAt
      ? `expires ${formatExpiry(user.keys[0], context.now())}`
      : "does not expire";
  const text = `This credential of ${user?.name} is a secret, is shown only once, and ${expiry}.`;
  context.report(
    { kind: "verdict", tone: "ok", text, copy: { label: "Credential", value: credential } },
    { write: `${credential}\n` },
  );
  const usage =
    "Set it as $SWARM_CREDENTIAL, or save it with 'swarmctl context create NAME --credential-file FILE --use'.";
  context.report({ kind: "info", text: usage }, { tell: `${text}\n${usage}\n` });
}

/** Throws CliError unless a manager accepts users. */
export async function findUsersPort(
  { client }: CommandContext,
  command: string,
): Promise<{ readonly ca: string; readonly listening: readonly string[] }> {
  const { managers, rootCertificate: ca } = await client
    .call("ListManagers", {})
    .catch(withOwnRemedy(command));
  const listening = managers.flatMap(({ usersAddress }) => usersAddress || []);
  if (listening.length > 0) return { ca, listening };
  throw new CliError("failed", {
    what: `${command} failed`,
    why: "no manager accepts connections from users",
    remedy: "start swarmd on the managers with --listen-users 0.0.0.0:4243, and try again",
  });
}

function parseLifetime(text: string): Parsed<number> {
  const parsed = parseSince(text);
  const seconds = parsed.ok && parsed.value.kind === "ago" ? parsed.value.duration.seconds : 0;
  return seconds > 0
    ? accept(seconds)
    : refuse("it is not a duration of at least a second", "use a value such as 12h or 90d");
}
