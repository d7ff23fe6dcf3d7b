// Writes the files that exist only during a join, a promotion or a restore.
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { statePaths } from "../../packages/swarmd/src/shell/identity/state-dir/state-paths.ts";

/** `load` imports the release's module that matches a pattern. */
export async function writeUnfinished(
  load,
  directory: string,
  addresses: readonly string[],
  token: string,
): Promise<void> {
  const names = ["join", "join-addresses", "join-request", "raft-state", "restore-record"];
  const [{ joinSwarm }, { JoinAddresses }, requests, raft, { writeRestoreRecord }] =
    await Promise.all(names.map((name) => load(`packages/swarmd/src/shell/**/${name}.ts`)));
  const paths = statePaths(directory);
  for (const path of [paths.certificates, paths.raft]) mkdirSync(path, { recursive: true });
  const managers = new JoinAddresses(addresses);
  const { rootPem } = await joinSwarm({
    managers,
    token,
    mustBeManager: false,
    keyFile: paths.joinKey,
  });
  // The token decrypts the key.
  writeFileSync(join(directory, "token"), token);
  await requests.saveJoinRequest(paths, {
    ...requests.createJoinRequest(rootPem),
    nodeId: "test-node",
  });
  await raft.markJoining(paths);
  await raft.noteUnusedRaftId(paths, "7");
  await writeRestoreRecord(paths, {
    state: "under-way",
    digest: "a".repeat(64),
    file: "/backups/test",
    atMs: 1_700_000_000_000,
  });
}
