import { findNameFault } from "@swarmkit/spec/access";
import {
  type GrantFlags,
  grantFlags,
  readGrantFlags,
  throwFault,
} from "../../cli/flags/grant-flags.ts";
import { submit } from "../../operations/admission.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { describeDownload } from "../../view-model/client-downloads.ts";
import { findTeamOrigin } from "../web/link.ts";
import { issueKey, type KeyFlags, keyFlags } from "./new-key.ts";

export const userAdd: AnyCommand = defineCommand<GrantFlags & KeyFlags>({
  summary: "Add a user and print its credential",
  examples: [
    ["Add a read-only user", "swarmctl user add review --role viewer"],
    [
      "Let a pipeline deploy one stack for 90 days",
      "swarmctl user add ci --role deployer --stack shop \\\n  --expires 90d > ci.credential",
    ],
  ],
  argument: { name: "name" },
  flags: { ...grantFlags, ...keyFlags },
  async run(context, { flags, names: [name] }) {
    throwFault("user add failed", findNameFault(name));
    const grant = readGrantFlags(flags);
    await issueKey(context, "user add", flags, (key) =>
      submit(context, "AddUser", { ...key, name, grant }),
    );
    // The credential has been printed, so a missing hint must not fail the command.
    const origin = await findTeamOrigin(context).catch(() => undefined);
    if (origin === undefined) return;
    const text = describeDownload(origin);
    context.report({ kind: "info", text }, { tell: `${text}\n` });
  },
});
