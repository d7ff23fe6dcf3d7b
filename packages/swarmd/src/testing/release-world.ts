// A leader with every component, for testing held updates, runs and restart back-off through the APIs that users call.
import { getCodec } from "@swarmkit/proto";
import type { DeepPartial, ServiceSpec, Task } from "@swarmkit/proto/types";
import type { Labels } from "@swarmkit/spec/labels";
import { findHoldReason, type HoldReason, type RunRecord } from "@swarmkit/spec/releases";
import { admitted } from "../core/control/admission.ts";
import type { ControlContext } from "../core/control/context.ts";
import { pauseUpdate, promoteUpdate, resumeUpdate, runJob } from "../core/control/releases.ts";
import { createService } from "../core/control/services.ts";
import type { Outcome } from "../core/lib/outcome.ts";
import { listRuns } from "../core/releases/runs.ts";
import type { WriteTransaction } from "../core/store/types.ts";
import { aControlContext } from "./control-caller.ts";
import { countingIds } from "./orchestration-world.ts";
import { StatefulWorld, toPolicyLabels } from "./stateful-world.ts";

const handlers = { pause: pauseUpdate, promote: promoteUpdate, resume: resumeUpdate, run: runJob };

export class ReleaseWorld extends StatefulWorld {
  readonly #ids = countingIds("run-");

  /** Creates the service `web`, with the image `web:1`. */
  create(
    replicas: number | "global",
    policies: Labels,
    parts: DeepPartial<ServiceSpec> = {},
  ): void {
    const spec = getCodec("ServiceSpec").create({
      annotations: { name: "web", labels: toPolicyLabels(policies) },
      ...(replicas === "global" ? { global: {} } : { replicated: { replicas } }),
      ...parts,
      task: { container: { image: "web:1" }, ...parts.task },
    });
    this.call((tx, context) =>
      admitted("CreateService", createService)({ spec }, tx, {
        ...context,
        ids: () => "service-1",
      }),
    );
  }

  setPolicies(policies: Labels): void {
    this.updateSpec(({ annotations }) => ({
      annotations: {
        ...annotations,
        labels: { ...annotations.labels, ...toPolicyLabels(policies) },
      },
    }));
  }

  /** Throws the message of a refusal. */
  request(action: "pause" | "promote" | "resume" | "run", force = false): void {
    this.call((tx, context) =>
      handlers[action]({ serviceId: "service-1", force, otherServiceIds: [] }, tx, context),
    );
  }

  call(run: (tx: WriteTransaction, context: ControlContext) => Outcome<unknown>): void {
    const context = aControlContext({ now: this.harness.now, ids: this.#ids });
    const refusals: string[] = [];
    this.harness.change((tx) => {
      const outcome = run(tx, context);
      if (!outcome.ok) refusals.push(outcome.message);
    });
    if (refusals.length > 0) throw new Error(refusals.join());
  }

  /** Returns the version of each task that is meant to run, by slot: `2 1 1`. */
  versions(): string {
    return this.wanted().map(versionOf).join(" ");
  }

  /** Returns the slot's oldest task that is meant to run. */
  taskOf(slot: number): Task {
    const task = this.wanted().find((other) => other.slot === slot);
    if (task === undefined) throw new Error(`slot ${slot} has no task`);
    return task;
  }

  holdReason(): HoldReason | undefined {
    return findHoldReason(this.service());
  }

  /** Oldest first. */
  runs(): readonly RunRecord[] {
    return listRuns(this.harness.view, "service-1").toReversed();
  }

  /** Returns the newest task of the newest run. */
  runTask(): Task {
    const task = this.tasks(this.runs().at(-1)?.serviceId ?? "").at(-1);
    if (task === undefined) throw new Error("no run has a task");
    return task;
  }
}

export function versionOf({ spec }: Task): string {
  return spec.container?.image.split(":")[1] ?? "";
}
