// A store on which users with limited roles call the RPC table, as they would on the leader.
import {
  getCodec,
  type MessageName,
  type RpcRequest,
  type RpcResponse,
  rpcs,
} from "@swarmkit/proto";
import type { Annotations, DeepPartial, ServiceSpec } from "@swarmkit/proto/types";
import type { Grant } from "@swarmkit/spec/access";
import { stackLabel } from "@swarmkit/spec/stack";
import type { Caller } from "../core/ca/authorize.ts";
import type { RequestContext } from "../core/control/context.ts";
import type { Outcome } from "../core/lib/outcome.ts";
import { localPrincipal, type Principal, type UserPrincipal } from "../core/model/principal.ts";
import type { Apis } from "../shell/manager/api/apis.ts";
import type { TableRpc } from "../shell/manager/api/rpc-table.ts";
import { bindRpc } from "../shell/manager/api/serve-rpc.ts";
import { ControlCaller } from "./control-caller.ts";

type Run = (request: unknown, store: unknown, context: RequestContext) => Outcome<unknown>;

export function aUser(grant: Partial<Grant> = {}): UserPrincipal {
  const rights = {
    role: "deployer",
    stacks: [],
    exec: false,
    routes: [],
    ports: [],
    workersOnly: false,
  };
  return { kind: "user", name: "ci", keyId: "key", expiresAt: Infinity, ...rights, ...grant };
}

/** Returns the name and label of an object in a stack. */
export function inStack(
  stack: string,
  name: string,
  labels: Readonly<Record<string, string>> = {},
): Pick<Annotations, "name" | "labels"> {
  return { name: `${stack}_${name}`, labels: { [stackLabel]: stack, ...labels } };
}

export function aStackService(
  stack: string,
  name: string,
  init: DeepPartial<ServiceSpec> = {},
): ServiceSpec {
  return getCodec("ServiceSpec").create({
    replicated: { replicas: 1 },
    ...init,
    annotations: inStack(stack, name, init.annotations?.labels as Record<string, string>),
    task: { ...init.task, container: { image: "nginx", ...init.task?.container } },
  });
}

export class AccessWorld extends ControlCaller {
  /** Rejects with a `RefusalError`. Serves only the RPCs whose handlers need nothing but the store. */
  async as<Name extends TableRpc>(
    principal: Principal,
    name: Name,
    init: DeepPartial<RpcRequest<Name>>,
  ): Promise<RpcResponse<Name>> {
    const view = () => this.store.view();
    const context = { ...this.context, principal };
    const control = {
      read: async (run: Run, request: unknown) => run(request, view(), context),
      write: async (run: Run, request: unknown) => this.write((tx) => run(request, tx, context)),
    };
    const caller: Caller = { principal, nodeId: "", role: undefined, address: "client" };
    const call = { caller, signal: new AbortController().signal, drained: async () => undefined };
    const request = getCodec<MessageName>(rpcs[name].request).create(init as object);
    const audit = { record: () => undefined };
    return (await bindRpc(name)(
      { audit, control, view } as unknown as Apis,
      request,
      call,
      () => undefined,
    )) as RpcResponse<Name>;
  }

  asRoot<Name extends TableRpc>(
    name: Name,
    init: DeepPartial<RpcRequest<Name>>,
  ): Promise<RpcResponse<Name>> {
    return this.as(localPrincipal, name, init);
  }
}
