import { usageError } from "../../base/errors.ts";
import { ignoring } from "../../client/rpc-error.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";

export const logoutCommand: AnyCommand = defineCommand<object>({
  summary: "Revoke the key of the current login",
  flags: {},
  async run({ client, contexts, findPlace, tell }) {
    const { address, context: name } = findPlace();
    if (address === undefined || name === undefined) {
      const why = "the connection does not come from a login";
      throw usageError("cannot log out", why, "select a login's context with --context");
    }
    const { key, ...rest } = contexts.read(name);
    // A key that has expired or been revoked is refused.
    if (key !== undefined) await client.call("Logout", {}).catch(ignoring("PERMISSION_DENIED"));
    // The context stays selected, so that the next command does not run with other rights.
    await contexts.replace(name, rest);
    tell(`Logged out of ${name}. To log in again, run 'swarmctl login'.\n`);
  },
});
