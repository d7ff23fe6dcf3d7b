// The flags with which `cluster join-token` creates an expiring token instead of showing a permanent one.
import type { Duration } from "@swarmkit/proto/types";
import { judgeFirstUse } from "@swarmkit/spec/features";
import { formatDuration, formatShellLine, parseDurationWithDays } from "@swarmkit/spec/parse";
import {
  findHostSetupFault,
  formatCloudInit,
  type HostSetup,
} from "@swarmkit/spec/swarmd-settings";
import { usageError } from "../../base/errors.ts";
import { parseNumberWithin } from "../../base/parse/whole-number.ts";
import { choiceFlag } from "../../cli/flags/choice-flag.ts";
import { value } from "../../cli/flags/flag-records.ts";
import { type HostSetupFlags, hostSetupFlags } from "../../cli/flags/host-setup-flags.ts";
import { keyValueFlag } from "../../cli/flags/key-value-flag.ts";
import { formatJoinCommand, listJoinAddresses, type TokenRole } from "../../format/join-token.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { FlagRecords, FlagValues } from "../../operations/command/define-command.ts";
import { printFindings } from "../../operations/print-findings.ts";
import { withOwnRemedy } from "../user/own-remedy.ts";

export interface CreateFlags extends HostSetupFlags {
  readonly ttl: Duration;
  readonly uses: number;
  readonly label: Readonly<Record<string, string>>;
  readonly format: string;
}

type Flags = FlagValues<CreateFlags & { readonly quiet: boolean; readonly rotate: boolean }>;

const usesMax = 1_000_000;
const failed = "cannot create the join token";

export const createFlags: FlagRecords<CreateFlags> = {
  ttl: value(
    "duration",
    "create a token that expires after this time (default 30m for a new token)",
    parseDurationWithDays,
  ),
  uses: value(
    "count",
    "create a token that admits this many nodes (default 1 for a new token)",
    parseNumberWithin(1, usesMax),
  ),
  label: keyValueFlag("create a token that gives its nodes this label"),
  format: choiceFlag("create a token, and print user data that installs swarmd and joins", {
    "cloud-init": "cloud-init",
  }),
  ...hostSetupFlags,
};

export function wantsNewToken(flags: Flags): boolean {
  return Object.entries(flags).some(([key, value]) => key in createFlags && value !== undefined);
}

export async function createToken(
  context: CommandContext,
  role: TokenRole,
  flags: Flags,
): Promise<void> {
  if (flags.rotate === true)
    throw usageError(
      failed,
      "--rotate replaces the permanent token",
      "run it as a separate command",
    );
  const setup = readSetup(flags);
  const { label: labels = {}, ttl = { seconds: 1800, nanos: 0 }, uses = 1 } = flags;
  const { nodes } = await context.client.call("ListNodes", { filters: { roles: ["MANAGER"] } });
  const { id, token } = await context.client
    .call("CreateJoinToken", { role, ttl, uses, labels })
    .catch(withOwnRemedy("cluster join-token", "expiring join tokens"));
  const managers = listJoinAddresses(nodes);
  if (setup !== undefined) context.write(formatCloudInit({ ...setup, token, managers }));
  else if (flags.quiet === true) context.write(`${token}\n`);
  else context.write(formatJoinCommand(token, role, formatShellLine([managers.join()])));
  const admitted = `${uses} ${role}${uses === 1 ? "" : "s"}`;
  if (flags.quiet !== true)
    context.tell(
      `Token ${id} admits ${admitted} within ${formatDuration(ttl)}. It cannot be shown again.\n`,
    );
  // An older leader's response lacks this finding.
  printFindings(context, judgeFirstUse(nodes, "join-tokens"));
}

function readSetup({
  format,
  packageSha256,
  packageUrl,
  quiet,
  setting,
}: Flags): HostSetup | undefined {
  if (format === undefined) {
    if ((packageUrl ?? packageSha256 ?? setting) === undefined) return undefined;
    const why = "--package-url, --package-sha256 and --setting apply only to user data";
    throw usageError(failed, why, "add --format cloud-init");
  }
  if (quiet === true)
    throw usageError(failed, "--quiet conflicts with --format", "omit one of them");
  if (packageUrl === undefined || packageSha256 === undefined)
    throw usageError(
      failed,
      "user data needs a package",
      "pass --package-url and --package-sha256",
    );
  const setup = { packageUrl, packageSha256, settings: setting ?? [] };
  const fault = findHostSetupFault(setup);
  if (fault !== undefined) throw usageError(failed, fault, "correct the flag");
  return setup;
}
