import { CliError } from "../../base/errors.ts";
import { type AnyCommand, defineCommand } from "../../cli/command/define-command.ts";
import { textFlag } from "../../cli/flags/flag-records.ts";
import { formatRelative, toMs } from "../../format/time.ts";
import { linkPrefix } from "../../ui/model/logins.ts";

export const webLink: AnyCommand = defineCommand<{ readonly user: string }>({
  summary: "Print a single-use link that logs in to the team's web UI",
  flags: { user: textFlag("name", "user to log in as (default: you)") },
  async run(context, { flags: { user = "" } }) {
    const link = await context.client.call("CreateLoginLink", { name: user });
    const { expiresAt, name, token, webOrigin } = link;
    if (webOrigin === "") {
      throw new CliError("not-found", {
        what: "cannot create a login link",
        why: "the web UI or the gateway is disabled, or the web UI has no replicas",
        remedy: "an administrator can run 'swarmctl web enable --route HOST'",
      });
    }
    context.write(`${webOrigin}/${linkPrefix}${token}\n`);
    const expiry = formatRelative(toMs(expiresAt), context.now());
    context.tell(`The link logs in once, as ${name}, and expires ${expiry}. Keep it private.\n`);
  },
});
