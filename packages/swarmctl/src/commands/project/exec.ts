import type { Service } from "@swarmkit/proto/types";
import { compareSlots, isWanted } from "@swarmkit/spec";
import { accept, refuse } from "@swarmkit/spec/parse";
import { serviceName } from "../../format/names.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import {
  type AnyCommand,
  defineCommand,
  type FlagRecords,
} from "../../operations/command/define-command.ts";
import { toRunning } from "../../operations/task/find-running.ts";
import { type ProjectFlags, projectFlags } from "../../stack/project/find-project.ts";
import { taskExec } from "../task/exec.ts";
import { type AttachFlags, attachFlags, chooseAttachment } from "./attach-flags.ts";
import { findOneMember } from "./find-services.ts";

interface Flags extends AttachFlags, ProjectFlags {
  readonly index: number;
}

const flagRecords: FlagRecords<Flags> = {
  ...attachFlags,
  index: {
    kind: "value",
    placeholder: "number",
    summary: "replica to use, as in web.2 (default: the first one that is running)",
    parse: (text) =>
      /^[1-9]\d*$/.test(text)
        ? accept(Number(text))
        : refuse("it is not a replica's number", "run 'swarmctl ps' to see the replicas"),
  },
  ...projectFlags,
};

export const projectExec: AnyCommand = defineCommand<Flags>({
  summary: "Run a command in a running container of the project",
  examples: [
    ["Open a shell", "swarmctl exec web sh"],
    ["Send a file to a command's standard input", "swarmctl exec db psql -U postgres < dump.sql"],
  ],
  argument: { name: "service", completes: "service" },
  moreArguments: [{ name: "command", isVariadic: true, endsFlags: true }],
  flags: { ...taskExec.flags, ...flagRecords },
  async run(context, { names: [word], more, flags }) {
    // `ps` shows a replica as `web.2`.
    const [, name = word, slot = flags.index] = /^(.+)\.(\d+)$/.exec(word) ?? [];
    const { container, service } = await findOneMember(context, flags, name);
    const task = slot ? `${serviceName(service)}.${slot}` : await chooseTask(context, service);
    await taskExec.run(context, {
      names: [task],
      more,
      flags: { container, ...flags, ...chooseAttachment(context, flags) },
    });
  },
});

/** Without a running task, returns the service's name, for which `task exec` explains the problem. */
async function chooseTask({ client }: CommandContext, service: Service): Promise<string> {
  const { tasks } = await client.call("ListTasks", { filters: { serviceIds: [service.id] } });
  const [first] = tasks.filter((it) => isWanted(it) && toRunning(it)).sort(compareSlots);
  return first?.id ?? serviceName(service);
}
