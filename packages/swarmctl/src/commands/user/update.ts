import { CliError } from "../../base/errors.ts";
import {
  changeGrant,
  checkAnyFlag,
  type GrantUpdateFlags,
  grantUpdateFlags,
} from "../../cli/flags/grant-flags.ts";
import { submit } from "../../operations/admission.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { withOwnRemedy } from "./own-remedy.ts";

export const userUpdate: AnyCommand = defineCommand<GrantUpdateFlags>({
  summary: "Change what a user may do",
  argument: { name: "name" },
  flags: grantUpdateFlags,
  async run(context, { flags, names: [name] }) {
    checkAnyFlag(`user ${name}`, flags);
    const explain = withOwnRemedy("user update");
    const [user] = (await context.client.call("ListUsers", { name }).catch(explain)).users;
    if (user?.rule !== "") {
      const remedy = `change the rights of a login with 'swarmctl login-rule update ${user?.rule ?? "RULE"}', or see 'swarmctl user ls'`;
      throw new CliError("not-found", {
        what: `user ${name} not found`,
        why: "no added user has that name",
        remedy,
      });
    }
    const grant = changeGrant(context, user.grant, flags);
    await submit(context, "UpdateUser", { name: user.name, grant, version: user.version }).catch(
      explain,
    );
    context.report([], { write: `${user.name}\n` });
  },
});
