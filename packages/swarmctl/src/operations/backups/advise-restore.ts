import { listRecords } from "@swarmkit/proto/records";
import { statusRecords } from "@swarmkit/spec/backups";
import type { CommandContext } from "../command/context.ts";

/** Says how to undo the removal of a service or stack. A failed lookup must not make the removal look failed. */
export async function adviseRestore(
  { client, report }: CommandContext,
  name: string,
  services: readonly string[],
): Promise<void> {
  const statuses = await listRecords(client, statusRecords).catch(() => []);
  if (!statuses.some(({ key, record }) => services.includes(key) && record.savedAt > 0)) return;
  const command = `swarmctl backup restore ${name}${services.includes(name) ? "" : " --stack"}`;
  report({
    kind: "note",
    text: `to get ${name} back, an administrator can run '${command} --keep-data'; without --keep-data, the data comes from the latest backup`,
  });
}
