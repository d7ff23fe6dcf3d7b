// The ACME CA for a gateway on Debian hosts.
import { expect, vi } from "vitest";
import type { DebianHosts } from "../../../scripts/debian-hosts/debian-hosts.ts";
import { Pebble } from "./pebble.ts";

const polling = { timeout: 120_000, interval: 500 };

/** Starts the CA on the operator's machine, with its files in `directory`. It finds every name at the host `name`. */
export function startPebble(hosts: DebianHosts, name: string, directory: string): Promise<Pebble> {
  const lab = {
    local: { directory },
    launcherOutside: async () => hosts.launcher,
    runOutside: (...command: readonly string[]) => hosts.runOutside(...command),
    until: async (what: string, ask: () => Promise<string>, wanted: RegExp) => {
      await vi.waitFor(async () => expect(await ask(), what).toMatch(wanted), polling);
      return await ask();
    },
  };
  return Pebble.start(lab, hosts.host(name).address);
}
