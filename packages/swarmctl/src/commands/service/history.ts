import { type AnyCommand, defineCommand } from "../../framework/define-command.ts";
import { withMissing } from "../../history/obstacles.ts";
import {
  describeRevision,
  loadServiceHistory,
  withMessages,
} from "../../history/service-history.ts";
import { findService } from "../../operations/find-object.ts";
import { type FormatFlags, formatFlags } from "../../output/output-flags.ts";
import { writeHistory } from "../../output/write-history.ts";

export const serviceHistory: AnyCommand = defineCommand<FormatFlags>({
  summary: "List a service's revisions, with their outcomes and changes",
  argument: { name: "service", completes: "service" },
  flags: formatFlags,
  async run(context, { names: [wanted], flags }) {
    const { client } = context;
    const service = await findService(context, wanted);
    const history = await withMessages(
      client,
      service.id,
      await loadServiceHistory(client, service),
    );
    const listed = history.map((revision, index) => ({
      ...revision,
      specs: revision.spec && [revision.spec],
      changes: describeRevision(revision, history[index - 1]),
    }));
    await writeHistory(context, flags, await withMissing(client, listed));
  },
});
