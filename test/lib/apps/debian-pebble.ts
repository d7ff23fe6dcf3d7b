// The ACME CA for a gateway on Debian hosts.
import type { DebianHosts } from "../../../scripts/debian-hosts/debian-hosts.ts";
import { waitUntil } from "../../../scripts/lib/base/run.ts";
import { Pebble } from "./pebble.ts";

const timeoutMs = 120_000;

/** Starts the CA on the operator's machine, with its files in `directory`. It finds every name at the host `name`. */
export function startPebble(hosts: DebianHosts, name: string, directory: string): Promise<Pebble> {
  const lab = {
    local: { directory },
    launcherOutside: async () => hosts.launcher,
    runOutside: (...command: readonly string[]) => hosts.runOutside(...command),
    until: async (what: string, ask: () => Promise<string>, wanted: RegExp) => {
      const check = async () => wanted.test(await ask().catch(String)) || undefined;
      await waitUntil(check, { what, timeoutMs });
      return await ask();
    },
  };
  return Pebble.start(lab, hosts.host(name).address);
}
