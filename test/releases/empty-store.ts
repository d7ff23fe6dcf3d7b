import { expect } from "vitest";
import { RpcError } from "../../packages/swarmctl/src/client/rpc-error.ts";
import { RefusalError } from "../../packages/swarmd/src/shell/base/refusal-error.ts";
import { ControlCaller } from "../../packages/swarmd/src/testing/control-caller.ts";

/** A client of an empty store that throws the errors of one program. */
export function openEmptyStore(program: "swarmctl" | "swarmd") {
  const api = new ControlCaller();
  const call = async (method: "ListResources", request: object) => {
    const outcome = api.call(method, request);
    if (outcome.ok) return outcome.value;
    if (program === "swarmd") throw new RefusalError(outcome.code, outcome.message);
    throw new RpcError(outcome.code.toUpperCase().replace("-", "_") as never, outcome.message);
  };
  const stored = () =>
    api.resultOf("ListResources", {}).resources.map(({ annotations, kind, payload }) => {
      expect(payload).toBeUndefined();
      return [kind, annotations.name, { ...annotations.labels }];
    });
  return { client: { call } as never, stored, view: () => api.store.view() };
}
