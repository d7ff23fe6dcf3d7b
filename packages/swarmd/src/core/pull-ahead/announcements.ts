// The services that running deployments will write later. Only this leader knows them.
import type { ServiceSpec } from "@swarmkit/proto/types";
import { deploymentRecords } from "@swarmkit/spec/records";
import { setNewest } from "../lib/keyed.ts";
import type { PlanStep } from "../plan/plan-request.ts";
import { findRecord } from "../records/records.ts";
import type { ReadView } from "../store/types.ts";

const announcedStacksMax = 16;

export interface AnnouncedStep extends PlanStep {
  readonly spec: ServiceSpec;
  /** Identifies the stored spec that the step replaces. */
  readonly replaces: string;
}

interface Announcement {
  readonly digest: string;
  readonly steps: readonly AnnouncedStep[];
}

export function findWrittenSpec({
  createService,
  updateService,
}: PlanStep["change"]): ServiceSpec | undefined {
  return updateService?.rollback === "PREVIOUS"
    ? undefined
    : (createService ?? updateService)?.spec;
}

export class Announcements {
  readonly #byStack = new Map<string, Announcement>();

  get isEmpty(): boolean {
    return this.#byStack.size === 0;
  }

  put(view: ReadView, stack: string, given: readonly PlanStep[]): void {
    const digest = findRunningDigest(view, stack);
    if (digest === undefined) return;
    const steps = given.flatMap((step) => {
      const spec = findWrittenSpec(step.change);
      return spec ? [{ ...step, spec, replaces: identifyStored(view, spec) }] : [];
    });
    setNewest(this.#byStack, stack, { digest, steps }, announcedStacksMax);
  }

  /** A deployment whose client has gone stops running when its lease expires. */
  forgetEnded(view: ReadView): void {
    for (const [stack, { digest }] of this.#byStack)
      if (findRunningDigest(view, stack) !== digest) this.#byStack.delete(stack);
  }

  /** Returns the steps whose services have not been written since. */
  list(view: ReadView): readonly AnnouncedStep[] {
    return [...this.#byStack.values()]
      .flatMap(({ steps }) => steps)
      .filter(({ replaces, spec }) => replaces === identifyStored(view, spec));
  }
}

function findRunningDigest(view: ReadView, stack: string): string | undefined {
  const record = findRecord(view, deploymentRecords, stack);
  return record?.state === "running" ? record.digest : undefined;
}

function identifyStored(view: ReadView, { annotations: { name } }: ServiceSpec): string {
  const [service] = view.find("service", { by: "name", name });
  return service ? `${service.id} ${service.specVersion?.index}` : "";
}
