import { type Method, services } from "@swarmkit/proto";
import type { ManagerMethod } from "./control-client.ts";

/** Returns the path and message types of an RPC. */
export function findMethod(name: ManagerMethod): Method {
  if (name === "GetUnlockKey") return services.CA.GetUnlockKey;
  if (name === "ResolveImage") return services.Images.ResolveImage;
  if (name === "FindBlobs" || name === "FindMissingImages") return services.Blobs[name];
  if (name === "RemoveImage") return services.PushedImages.RemoveImage;
  if (name === "CountTasks") return services.Lists.CountTasks;
  if (name === "GetUsage") return services.Usage.GetUsage;
  if (name === "CheckChanges") return services.DryRun.CheckChanges;
  if (name === "ListEvents") return services.Events.ListEvents;
  if (isMethodOf(services.Placements, name)) return services.Placements[name];
  if (isMethodOf(services.Releases, name)) return services.Releases[name];
  return isMethodOf(services.Gateway, name) ? services.Gateway[name] : services.Control[name];
}

function isMethodOf<Service extends object>(
  service: Service,
  name: string,
): name is keyof Service & string {
  return Object.hasOwn(service, name);
}
