// Proves that an incomplete or mismatched RPC table does not compile. This is not a test file, because CI does not
// check the types of tests.
import type { Row } from "../api/rpc.ts";
import type { RpcTable } from "../api/rpc-table.ts";

type Accepts<Target, Value> = [Value] extends [Target] ? true : false;
type Complete = Extract<Row<"GetUsage">, { readonly kind: "shell" }>;

true satisfies Accepts<Row<"GetUsage">, Complete>;
false satisfies Accepts<Row<"GetUsage">, Omit<Complete, "verb">>;
false satisfies Accepts<Row<"GetUsage">, Omit<Complete, "resource">>;
false satisfies Accepts<Row<"GetUsage">, Omit<Complete, "runsOn">>;
false satisfies Accepts<RpcTable, Omit<RpcTable, "GetUsage">>;
false satisfies Accepts<Row<"GetTask">, Row<"GetNode">>;
false satisfies Accepts<Row<"ListTasksInPages">, Row<"ListTasks">>;
