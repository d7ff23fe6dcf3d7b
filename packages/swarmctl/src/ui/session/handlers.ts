import { ifUnsupported } from "../../client/rpc-error.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { QueryName, QueryRequest, QueryResult } from "../../view-model/queries.ts";
import type { UserSummary } from "../../view-model/rights.ts";

export type Handlers<Names extends QueryName = QueryName> = {
  readonly [Name in Names]: (
    context: CommandContext,
    request: QueryRequest<Name>,
    user: UserSummary | undefined,
  ) => Promise<QueryResult<Name>>;
};

export function explainMissing(feature: string): (error: unknown) => never {
  return ifUnsupported({
    what: `cannot show ${feature}`,
    why: "the manager runs Go SwarmKit or an older swarmd",
    remedy: "upgrade the managers",
  });
}
