// What the workloads with a fixed set of services share.
import type { DeepPartial, Service, ServiceSpec } from "../../../packages/proto/gen/types.ts";
import { getCodec } from "../../../packages/proto/src/index.ts";
import {
  isTerminal,
  isUpdatePaused,
  isUpdateUnderWay,
  isWanted,
} from "../../../packages/spec/src/index.ts";
import type { ControlContext } from "../../../packages/swarmd/src/core/control/context.ts";
import {
  createService,
  removeService,
  updateService,
} from "../../../packages/swarmd/src/core/control/services.ts";
import { type Outcome, succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import type { ReadView, WriteTransaction } from "../../../packages/swarmd/src/core/store/types.ts";
import { aService } from "../../../packages/swarmd/src/testing/builders.ts";
import { toPolicyLabels } from "../../../packages/swarmd/src/testing/stateful-world.ts";

export type Change = (tx: WriteTransaction, context: ControlContext) => Outcome<unknown>;
/** Repeats a change until it succeeds. */
export type Submit = (label: string, change: Change) => void;
export type Kind = DeepPartial<ServiceSpec> & {
  readonly policies: Readonly<Record<string, string>>;
};

export class NamedServices {
  readonly #submit: Submit;

  constructor(submit: Submit) {
    this.#submit = submit;
  }

  create(name: string, kind: Kind): void {
    this.#submit(`create ${name}`, (tx, context) =>
      find(tx, name)
        ? succeed(undefined)
        : createService({ spec: toSpec(name, kind) }, tx, context),
    );
  }

  remove(name: string): void {
    this.request("remove", name, ({ id }, tx) => removeService({ serviceId: id }, tx));
  }

  /** A request that does not fit the service's state is refused, and the operator accepts that. */
  request(
    verb: string,
    name: string,
    change: (service: Service, ...rest: Parameters<Change>) => Outcome<unknown>,
  ): void {
    this.#submit(`${verb} ${name}`, (tx, context) => {
      const service = find(tx, name);
      const outcome = service && change(service, tx, context);
      return outcome?.ok === false && outcome.code !== "failed-precondition"
        ? outcome
        : succeed(undefined);
    });
  }
}

export function find(view: ReadView, name: string): Service | undefined {
  return view.find("service", { by: "name", name })[0];
}

export function update(
  { id: serviceId, meta, spec }: Service,
  parts: DeepPartial<ServiceSpec>,
  rollback: "NONE" | "PREVIOUS" = "NONE",
): Change {
  const request = {
    serviceId,
    serviceVersion: meta.version,
    spec: { ...spec, ...parts },
    rollback,
  };
  return (tx, context) =>
    updateService(getCodec("UpdateServiceRequest").create(request), tx, context);
}

export function deploy(service: Service, image: string): Change {
  const { task } = service.spec;
  return update(service, { task: { ...task, container: { ...task.container, image } } });
}

function toSpec(name: string, { policies, task: own, ...rest }: Kind): ServiceSpec {
  const task = {
    container: { image: "release:1" },
    restart: { condition: "ANY", delay: { seconds: 1, nanos: 0 } },
    // Simulated managers have no agents.
    placement: { constraints: ["node.role==worker"] },
    ...own,
  } as const;
  return aService({
    spec: { annotations: { name, labels: toPolicyLabels(policies) }, task, ...rest },
  }).spec;
}

export function findTrouble(
  view: ReadView,
  service: Service,
  agents: readonly string[],
): string | undefined {
  const { replicated, task: wanted } = service.spec;
  const tasks = view
    .find("task", { by: "service", serviceId: service.id })
    .filter(({ status }) => !isTerminal(status.state))
    .filter(isWanted);
  // A demoted manager has no agent, so a global update waits for its task until the start timeout.
  if (replicated === undefined && tasks.some(({ nodeId }) => !agents.includes(nodeId)))
    return undefined;
  if (isUpdatePaused(service) || isUpdateUnderWay(service))
    return `has not finished: ${service.updateStatus?.message}`;
  const odd = tasks.find(
    ({ spec, status }) =>
      status.state !== "RUNNING" || spec.container?.image !== wanted.container?.image,
  );
  if (odd !== undefined)
    return `has task ${odd.id}, ${odd.status.state} with ${odd.spec.container?.image}`;
  return tasks.length === (replicated?.replicas ?? tasks.length)
    ? undefined
    : `has ${tasks.length} tasks`;
}
