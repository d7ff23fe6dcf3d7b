import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { withOwnRemedy } from "../user/own-remedy.ts";

export const notifyTest: AnyCommand = defineCommand<object>({
  summary: "Send a sample message from the leader to a receiver",
  argument: { name: "name" },
  flags: {},
  async run(context, { names: [name] }) {
    await context.client
      .call("TestReceiver", { name })
      .catch(withOwnRemedy("notify test", "notifications"));
    context.report([], { write: `${name} accepted the sample\n` });
  },
});
