// A viewer's plan compares only what the viewer can read. No value from the files reaches the manager, so a plan cannot
// confirm a guess.
import type { ServiceSpec } from "@swarmkit/proto/types";
import { maskServiceSpec, withoutValues } from "@swarmkit/spec/access";
import { listParts } from "@swarmkit/spec/pods";
import type { PlanInput } from "./plan.ts";

export function toViewersInput(input: PlanInput): PlanInput {
  const { images, present, stack } = input;
  const hide = (spec: ServiceSpec): ServiceSpec =>
    maskServiceSpec({ ...spec, task: withoutValues(spec.task) });
  const names = stack.services.flatMap(listParts).map(({ service }) => service.name);
  const volumes = stack.volumes.map((it) => ({ ...it, driver: { ...it.driver, options: {} } }));
  // Earlier leaders show commands to a viewer.
  const services = present.services.map((it) => ({ ...it, spec: hide(it.spec) }));
  return {
    ...input,
    isRedacted: true,
    stack: { ...stack, volumes },
    present: { ...present, services },
    images: new Map(names.map((name) => [name, (spec) => hide(images.get(name)?.(spec) ?? spec)])),
  };
}
