import { CliError } from "../../base/errors.ts";
import { listTasks, type TaskListFlags, taskListFlags } from "../../cli/print/list-tasks.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { chooseStack } from "../../stack/project/find-project.ts";
import { findStackServices } from "./find-stack.ts";

export const stackPs: AnyCommand = defineCommand<TaskListFlags>({
  summary: "List the tasks of a stack and their errors",
  examples: [["Show where the tasks of a stack run", "swarmctl stack ps shop"]],
  moreArguments: [{ name: "stack" }],
  flags: taskListFlags,
  async run(context, { more: [name], flags }) {
    const stack = await chooseStack(context, name);
    const services = await findStackServices(context, stack);
    if (services.length === 0) {
      const remedy = "run 'swarmctl stack ls' to list stacks";
      const parts = {
        what: `nothing found in stack: ${stack}`,
        why: "the stack has no services",
        remedy,
      };
      throw new CliError("failed", parts);
    }
    await listTasks(context, flags, {
      filters: { serviceIds: services.map(({ id }) => id) },
      isCurrent: flags.current === true,
      hasErrors: true,
    });
  },
});
