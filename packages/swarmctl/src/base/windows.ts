// What swarmctl cannot do on Windows, whose OpenSSH has neither connection sharing nor Unix socket forwarding.
import { usageError } from "./errors.ts";

export const isWindows: boolean = process.platform === "win32";

const limits = {
  connection: [
    "on Windows, swarmctl connects only over TLS, not through SSH or a Unix socket",
    "get a credential from 'swarmctl user add' on a manager that has --listen-users, then run 'swarmctl context create NAME --credential-file FILE --use'",
  ],
  ssh: ["swarmctl cannot use SSH on Windows", "run the command in WSL, or on Linux or macOS"],
  host: ["swarmd does not run on Windows", "run the command on a node of the swarm"],
  console: ["a Windows console cannot signal the end of the input", "use a file or a pipe"],
} as const;

export function refuseOnWindows(what: string, limit: keyof typeof limits): void {
  const [why, remedy] = limits[limit];
  if (isWindows) throw usageError(what, why, remedy);
}
