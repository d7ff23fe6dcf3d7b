import type { Duration } from "@swarmkit/proto/types";
import { judgeFirstUse } from "@swarmkit/spec/features";
import { usageError } from "../../base/errors.ts";
import { decodeText } from "../../base/parse/decode-text.ts";
import { choiceFlag } from "../../cli/flags/choice-flag.ts";
import { durationFlag, textFlag, toggle } from "../../cli/flags/flag-records.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { printFindings } from "../../operations/print-findings.ts";
import { withOwnRemedy } from "../user/own-remedy.ts";

interface AddFlags {
  readonly format: string;
  readonly urlFile: string;
  readonly delay: Duration;
  readonly interval: Duration;
  readonly deployments: boolean;
  readonly logLines: boolean;
  readonly swarmName: string;
}

const formats = ["json", "slack", "ntfy", "alertmanager", "heartbeat"];

export const notifyAdd: AnyCommand = defineCommand<AddFlags>({
  summary: "Send the swarm's problems, or a heartbeat, to a URL",
  argument: { name: "name" },
  flags: {
    format: choiceFlag(
      "what to send (default json)",
      Object.fromEntries(formats.map((format) => [format, format])),
    ),
    urlFile: textFlag("file", "file that contains the URL (default standard input)"),
    delay: durationFlag("how long a problem must last before it is reported (default 30s)"),
    interval: durationFlag("time between the requests of a heartbeat (default 1m)"),
    deployments: toggle("also report the outcome of each stack deployment and rollback"),
    logLines: toggle("also send the last log lines of a failed task, with its secrets masked"),
    swarmName: textFlag("name", "what messages call the swarm (default its ID)"),
  },
  async run(context, { flags, names: [name] }) {
    const {
      delay,
      deployments = false,
      format = "json",
      interval,
      logLines = false,
      swarmName = "",
      urlFile = "-",
    } = flags;
    // The audit log and error messages quote both arguments.
    if (`${name} ${urlFile}`.includes("://"))
      throw usageError(
        "a URL was given on the command line",
        "the URL is a secret",
        "pass it on standard input, or in the file that --url-file names",
      );
    const bytes = await context.readInput(urlFile, "secret");
    const url = (decodeText(bytes) ?? new TextDecoder().decode(bytes)).trim();
    const { nodes } = await context.client.call("ListNodes", {});
    await context.client
      .call("AddReceiver", { name, format, url, delay, interval, deployments, logLines, swarmName })
      .catch(withOwnRemedy("notify add", "notifications"));
    context.report([], { write: `${name}\n` });
    // An older leader's response lacks these findings.
    printFindings(context, judgeFirstUse(nodes, "notifications"));
    if (deployments || swarmName) printFindings(context, judgeFirstUse(nodes, "receiver-options"));
    const listed = logLines ? await context.client.call("ListReceivers", {}) : undefined;
    if (listed?.receivers.some((receiver) => receiver.name === name && !receiver.logLines))
      context.report({
        kind: "warning",
        text: "the leader ignores --log-lines",
        remedy: "upgrade the managers, and add the receiver again",
      });
    const next = { label: "Send a test", action: { kind: "test-receiver", name } } as const;
    context.report(
      { kind: "verdict", tone: "ok", text: `Added receiver ${name}`, next },
      { tell: `To check the receiver: swarmctl notify test ${name}\n` },
    );
  },
});
