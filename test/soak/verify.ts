// Verifies a new backup of a store, while the client keeps writing. No request may fail.
import { waitUntil } from "../../scripts/lib/base/run.ts";
import type { Operation } from "./operation.ts";
import type { Store } from "./stores.ts";

export function verifyBackup({ service, writeKind, toExistenceTest }: Store): Operation {
  return async ({ lab, traffic }) => {
    const setCommand = (command: string): Promise<string> =>
      lab.ctl(["service", "update", service, "--verify-command", command]);
    const findLatest = (): number | undefined => [...traffic.writes[writeKind]].at(-1)?.id;
    const saved = await waitUntil(findLatest, { what: "a write", timeoutMs: 30_000 });
    await lab.ctl(`backup run ${service}`);
    await setCommand(toExistenceTest(saved));
    try {
      await lab.ctl(`backup verify ${service}`);
    } finally {
      // A later restore may undo the write.
      await setCommand("");
    }
    return `the restored backup has ${writeKind} ${saved}`;
  };
}
