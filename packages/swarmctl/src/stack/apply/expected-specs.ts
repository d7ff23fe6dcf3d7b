// A deployment plans again after each stage, and a new plan would undo whatever a user has changed since the first one.
// This module tells such a change from the work of this deployment, of a concurrent one, or of the managers.
import type { Service, ServiceSpec } from "@swarmkit/proto/types";
import { isStopped, modeOf } from "@swarmkit/spec";
import { autoscaleOf } from "@swarmkit/spec/autoscale";
import { isUndecided } from "@swarmkit/spec/releases";
import { findFailureAction } from "@swarmkit/spec/update-rules";
import type { ControlClient } from "../../client/control-client.ts";
import { findChanges } from "../../operations/diff/find-changes.ts";
import { isSameRelease } from "../history/judge-revisions.ts";
import { resolvePlaceholders } from "../history/rebind-specs.ts";
import { loadStackHistory } from "../history/stack-history.ts";
import type { ServiceChange } from "../plan/list-changes.ts";
import type { PlanInput } from "../plan/plan.ts";
import { type EarlyRole, listEarlyChanges } from "../plan/plan-hooks.ts";
import { byName, nameOf, type Present } from "../present.ts";

export class ExpectedSpecs {
  readonly #input: PlanInput;
  /** By name, each service as the first plan saw it, or as this deployment has last written it. */
  readonly #seen: Map<string, Service>;
  /** By name, the specs that a request without a response, or a deployment of the same files, may have written. */
  readonly #planned = new Map<string, readonly ServiceSpec[]>();
  /** The services that a plan has meant to remove, and may create again. */
  readonly #removed = new Set<string>();
  /** Like `#seen`, but from the first plan under the lease. */
  #leased: Map<string, Service> | undefined;

  constructor(input: PlanInput) {
    this.#input = input;
    this.#seen = new Map(byName(input.present.services));
  }

  addWritten(service: Service): void {
    this.#seen.set(nameOf(service), service);
    this.#leased?.set(nameOf(service), service);
  }

  /** Must see every plan. Returns the name of a service on which the plan would overwrite someone else's change. */
  async findOverwritten(
    client: ControlClient,
    changes: readonly ServiceChange[],
    roles: ReadonlyMap<string, EarlyRole>,
    present: Present,
  ): Promise<string | undefined> {
    const early = listEarlyChanges(changes, roles, present);
    const writes = [...changes, ...early].filter((change) => "spec" in change);
    for (const write of writes)
      this.#planned.set(nameOf(write), [...(this.#planned.get(nameOf(write)) ?? []), write.spec]);
    for (const change of changes)
      if (change.kind === "remove") this.#removed.add(change.service.id);
    const current = byName(present.services);
    this.#leased ??= new Map(current);
    // A transaction may have created a service together with the objects that its plan had placeholders for.
    const changed = writes.map(nameOf).filter((name) => {
      const [service, planned = []] = [current.get(name), this.#planned.get(name)];
      if (this.#isExpected(name, service, planned)) return false;
      return !this.#isExpected(name, service, resolvePlaceholders(planned, present));
    });
    if (changed.length === 0) return undefined;
    const concurrent = await this.#loadConcurrent(client, present);
    return changed.find((name) =>
      concurrent.every((specs) => {
        const own = specs.filter((spec) => nameOf({ spec }) === name);
        const wasPruned = own.length === 0 && !current.has(name);
        return !wasPruned && !this.#isExpected(name, current.get(name), own);
      }),
    );
  }

  #isExpected(name: string, service: Service | undefined, specs: readonly ServiceSpec[]): boolean {
    const seen = this.#seen.get(name);
    // A service is removed in order to change its mode.
    if (service === undefined)
      return (
        seen === undefined ||
        this.#removed.has(seen.id) ||
        specs.some((spec) => modeOf(spec) !== modeOf(seen.spec))
      );
    const mayRollBack =
      seen !== undefined &&
      findFailureAction(seen, this.#input.present.cluster) === "ROLLBACK" &&
      seen.updateStatus?.state !== "COMPLETED";
    if (mayRollBack && service.updateStatus?.state.startsWith("ROLLBACK")) return true;
    return [...(seen && !this.#isReasserted(service) ? [seen.spec] : []), ...specs].some(
      (spec) =>
        isStopped(spec) === isStopped(service.spec) &&
        isSameRelease({ specs: [spec] }, [service.spec], { comparesReplicas: true }),
    );
  }

  /** `docker stack deploy` takes no lease, but writes every service of its file, even one that is unchanged. */
  #isReasserted(service: Service): boolean {
    const leased = this.#leased?.get(nameOf(service));
    if (leased === undefined || leased.specVersion?.index === service.specVersion?.index)
      return false;
    return (
      autoscaleOf(service.spec) === undefined &&
      findChanges(leased.spec, service.spec).fields.length === 0
    );
  }

  /** Returns the specs of each deployment that had not finished at the first plan. The later deployment wins. */
  async #loadConcurrent(
    client: ControlClient,
    present: Present,
  ): Promise<readonly (readonly ServiceSpec[])[]> {
    const { history, stack } = this.#input;
    const finished =
      history.findLast(({ outcome }) => !isUndecided(outcome) && outcome !== "superseded")
        ?.number ?? 0;
    return (await loadStackHistory(client, stack.name)).flatMap(({ cause, number, specs }) =>
      number > finished && cause !== "other changes" && specs !== undefined
        ? [resolvePlaceholders(specs, present)]
        : [],
    );
  }
}
