import { withIntent } from "@swarmkit/spec/admission";
import {
  describePayload,
  findPayloadFile,
  type PayloadFlags,
  payloadArguments,
  payloadFlags,
} from "../../cli/flags/payload-flags.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { refuseLentPath } from "../../stack/loans/lent-paths.ts";

export const configCreate: AnyCommand = defineCommand<PayloadFlags>({
  summary: "Create a config from a file or standard input",
  argument: { name: "name" },
  moreArguments: payloadArguments,
  flags: payloadFlags,
  async run(context, input) {
    const { names, flags } = input;
    await refuseLentPath(context, findPayloadFile(input));
    const data = await context.readInput(findPayloadFile(input) ?? "-", "config");
    const spec = { ...describePayload(names[0], flags), data };
    // The intent tells the leader that this is not a step of a deployment.
    const { config } = await context.client.call("CreateConfig", withIntent({ spec }, {}));
    context.write(`${config?.id ?? ""}\n`);
  },
});
