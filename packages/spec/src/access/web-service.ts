// How swarmctl and the managers recognize the team's web UI: an ordinary service, with its settings in its environment.
import type { ServiceSpec } from "@swarmkit/proto/types";

export const webName = "swarmkit-web";

export const webVariables = {
  origin: "SWARM_WEB_ORIGIN",
  /** Separated by commas. */
  managers: "SWARM_WEB_MANAGERS",
  rootCa: "SWARM_WEB_ROOT_CA",
} as const;

/** Returns an address such as `https://ops.example.com`, or undefined if the service is not the web UI. */
export function findWebOrigin({ task }: ServiceSpec): string | undefined {
  const prefix = `${webVariables.origin}=`;
  return task.container?.env.find((entry) => entry.startsWith(prefix))?.slice(prefix.length);
}
