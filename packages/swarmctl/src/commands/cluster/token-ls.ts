import type { JoinTokenStatus } from "@swarmkit/proto/types";
import { type FilterKeys, filterObjects, prefixKey } from "../../cli/filters/filter-key.ts";
import { type ListFlags, listFlags, writeList } from "../../cli/print/output-flags.ts";
import type { Table } from "../../format/table.ts";
import { formatRelative, toMs } from "../../format/time.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { withOwnRemedy } from "../user/own-remedy.ts";

const keys: FilterKeys<JoinTokenStatus> = {
  id: prefixKey(({ id }) => id),
  role: prefixKey(({ role }) => role),
  state: prefixKey(({ state }) => state),
};

export const clusterTokenLs: AnyCommand = defineCommand<ListFlags>({
  summary: "List expiring join tokens",
  flags: listFlags(keys),
  async run(context, { flags }) {
    const { tokens } = await context.client
      .call("ListJoinTokens", {})
      .catch(withOwnRemedy("cluster token ls", "expiring join tokens"));
    const objects = filterObjects(keys, flags.filter, tokens);
    await writeList(context, flags, { objects, makeTable: () => toTable(objects, context.nowMs) });
  },
});

function toTable(tokens: readonly JoinTokenStatus[], nowMs: number): Table {
  return {
    columns: ["ID", "Role", "State", "Used", "Expires", "Last Node", "Labels", "Created By"],
    rows: tokens.map((token) => [
      token.id,
      token.role,
      token.state,
      `${token.used}/${token.uses}`,
      formatRelative(toMs(token.expiresAt), nowMs),
      token.nodeId,
      Object.entries(token.labels)
        .map((pair) => pair.join("="))
        .join(),
      token.createdBy ?? "",
    ]),
  };
}
