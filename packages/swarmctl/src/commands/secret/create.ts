import { withIntent } from "@swarmkit/spec/admission";
import { usageError } from "../../base/errors.ts";
import { textFlag } from "../../cli/flags/flag-records.ts";
import {
  describePayload,
  findPayloadFile,
  type PayloadFlags,
  payloadArguments,
  payloadFlags,
} from "../../cli/flags/payload-flags.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { refuseLentPath } from "../../stack/loans/lent-paths.ts";

interface Flags extends PayloadFlags {
  readonly driver: string;
}

export const secretCreate: AnyCommand = defineCommand<Flags>({
  summary: "Create a secret from a file or standard input",
  examples: [
    ["Store a file", "swarmctl secret create api-key api-key.txt"],
    ["Store a random password", "openssl rand -hex 24 | swarmctl secret create db-password -"],
  ],
  argument: { name: "name" },
  moreArguments: payloadArguments,
  flags: {
    ...payloadFlags,
    driver: {
      ...textFlag("driver", "secret driver that supplies the data to each task"),
      short: "d",
    },
  },
  async run(context, input) {
    const { names, flags } = input;
    const file = findPayloadFile(input);
    const { driver } = flags;
    if (file !== undefined && driver !== undefined) {
      const what = `both the file ${file} and --driver were given`;
      throw usageError(what, "only one data source is allowed", "omit one of them");
    }
    await refuseLentPath(context, file);
    const source =
      driver === undefined
        ? { data: await context.readInput(file ?? "-", "secret") }
        : { driver: { name: driver } };
    const spec = { ...describePayload(names[0], flags), ...source };
    // The intent tells the leader that this is not a step of a deployment.
    const { secret } = await context.client.call("CreateSecret", withIntent({ spec }, {}));
    context.report([], { write: `${secret?.id ?? ""}\n` });
  },
});
