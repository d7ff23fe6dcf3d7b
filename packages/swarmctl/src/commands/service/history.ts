import { type AnyCommand, defineCommand } from "../../define-command.ts";
import { describeRevision, loadServiceHistory } from "../../history/service-history.ts";
import { writeHistory } from "../../history/write-history.ts";
import { findService } from "../find-object.ts";
import { type FormatFlags, formatFlags } from "../output-flags.ts";

export const serviceHistory: AnyCommand = defineCommand<FormatFlags>({
  summary: "List a service's revisions, with their outcomes and changes",
  argument: { name: "service", completes: "service" },
  flags: formatFlags,
  async run(context, { names: [wanted], flags }) {
    const history = await loadServiceHistory(context.client, await findService(context, wanted));
    const listed = history.map((revision, index) => ({
      ...revision,
      changes: describeRevision(revision, history[index - 1]),
    }));
    await writeHistory(context, flags, listed);
  },
});
