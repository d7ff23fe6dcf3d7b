import type { NetworkProblem } from "@swarmkit/spec/overlay";
import { messageOf } from "./message-of.ts";
import { loadBindings } from "./native/bindings.ts";

/** Loads the native module. Returns the problem if that fails. Only overlay networks and what reaches into them need it. */
export function findNativeProblem(): NetworkProblem | undefined {
  try {
    loadBindings();
    return undefined;
  } catch (error) {
    return {
      why: `swarmd cannot load its native module, which overlay networks require: ${messageOf(error)}`,
      remedy:
        "reinstall swarmkit with all of its files, on Linux with glibc on x86-64 or ARM64, and then restart swarmd",
    };
  }
}
