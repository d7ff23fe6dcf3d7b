// Deliberate bugs in the agent's logic.
import { StatusReporter } from "../../packages/swarmd/src/core/agent/status-reporter.ts";
import { Volumes } from "../../packages/swarmd/src/core/agent/volumes.ts";
import { EndpointMap } from "../../packages/swarmd/src/core/network/endpoint-map.ts";
import { crowded, type PlantedBug, replace } from "./planted-bug.ts";

/** A node treats every response from its storage plugin as a success. */
function ignoreFailures(): () => void {
  const { finished } = Volumes.prototype;
  const value: typeof finished = function hope(this: Volumes, volumeId, _, now) {
    return finished.call(this, volumeId, { ok: true, path: "/" }, now);
  };
  return replace(Volumes.prototype, "finished", { value });
}

/** The agent core does not notify its status reporter when the session is lost. */
function keepLossFromReporter(): () => void {
  const { step } = StatusReporter.prototype;
  const value: typeof step = function hear(this: StatusReporter, input, now) {
    return input.type === "session-lost" ? [] : step.call(this, input, now);
  };
  return replace(StatusReporter.prototype, "step", { value });
}

/** After switching managers, a node keeps its old endpoints, including those that no longer exist. */
function keepFormerEndpoints(): () => void {
  const { take } = EndpointMap.prototype;
  const value: typeof take = function add(this: EndpointMap, message) {
    return take.call(this, { ...message, isComplete: false });
  };
  return replace(EndpointMap.prototype, "take", { value });
}

export const agentBugs: readonly PlantedBug[] = [
  {
    title: "a node reports a volume as unmounted that is not",
    breaks: ["volumes stay with who has them"],
    seedsMax: 30,
    config: { ...crowded, faults: { "storage failures": 4000 } },
    spoil: ignoreFailures,
  },
  {
    title: "an agent's reporter is not told of a lost session",
    breaks: ["calls need a connection"],
    seedsMax: 20,
    config: { agentsCount: 3, hasServices: true },
    spoil: keepLossFromReporter,
  },
  {
    title: "a node does not forget whom another manager had told it of",
    breaks: ["endpoints"],
    seedsMax: 30,
    config: { agentsCount: 3, hasServices: true },
    spoil: keepFormerEndpoints,
  },
];
