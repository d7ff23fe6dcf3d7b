import { withIntent } from "@swarmkit/spec/admission";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { findSecret } from "../../operations/find-object.ts";
import { removeEach } from "../../operations/remove-each.ts";

export const secretRemove: AnyCommand = defineCommand<object>({
  summary: "Remove secrets that are not in use",
  argument: { name: "secret", completes: "secret", isVariadic: true },
  flags: {},
  async run(context, { names }) {
    await removeEach(context, names, async (wanted) => {
      const { id: secretId } = await findSecret(context, wanted);
      await context.client.call("RemoveSecret", withIntent({ secretId }, {}));
    });
  },
});
