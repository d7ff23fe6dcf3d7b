import { withIntent } from "@swarmkit/spec/admission";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { findConfig } from "../../operations/find-object.ts";
import { removeEach } from "../../operations/remove-each.ts";

export const configRemove: AnyCommand = defineCommand<object>({
  summary: "Remove configs that are not in use",
  argument: { name: "config", completes: "config", isVariadic: true },
  flags: {},
  async run(context, { names }) {
    await removeEach(context, names, async (wanted) => {
      const { id: configId } = await findConfig(context, wanted);
      await context.client.call("RemoveConfig", withIntent({ configId }, {}));
    });
  },
});
