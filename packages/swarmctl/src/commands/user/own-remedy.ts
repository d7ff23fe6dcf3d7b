import { CliError } from "../../base/errors.ts";
import { describeRpcError, hasStatus, RpcError } from "../../client/rpc-error.ts";

/** A `catch` handler for the calls of the Users service, whose errors end with a remedy of their own. */
export function withOwnRemedy(command: string): (error: unknown) => never {
  return (error) => {
    if (!(error instanceof RpcError)) throw error;
    const { background = "", kind, parts } = describeRpcError(error, command);
    const own = hasStatus(error, "UNIMPLEMENTED")
      ? {
          why: "the leader does not support users",
          remedy: "upgrade all managers to this release of swarmd",
        }
      : /^(?<why>.*?); (?<remedy>.*)$/s.exec(error.message)?.groups;
    throw new CliError(kind, { ...parts, ...own }, { background, cause: error });
  };
}
