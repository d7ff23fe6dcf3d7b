// Rebuilds a simulated swarm from its own state, as a recovery from the kit does.
import { getCodec, type StoreSnapshot } from "../../../packages/proto/src/index.ts";
import { toCopyKey } from "../../../packages/spec/src/backups/index.ts";
import { resumeRecovery } from "../../../packages/swarmd/src/core/backups/restores/recovery.ts";
import { listPendingData } from "../../../packages/swarmd/src/core/backups/restores/survivor-risks.ts";
import { succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import { prepareRecovery } from "../../../packages/swarmd/src/core/restore/prepare-recovery.ts";
import type { ReplicaWorld } from "./replica-world.ts";

/** Leaves the recovery waiting for `backup recover`. */
export async function recover(
  world: ReplicaWorld,
  lostHost = "",
  hasNewIds = false,
  saved?: StoreSnapshot,
): Promise<void> {
  const { swarm } = world;
  const nodes = world.view.find("node", { by: "all" });
  const backup = getCodec("BackupEntry").create({ id: "b", method: "swarm", timeMs: swarm.now });
  const kit = { RESTIC_REPOSITORY: "/r", RESTIC_PASSWORD: "p" };
  const catalog = { complete: [], incomplete: [] };
  const context = { ...swarm.controlContext(), kit, backup, catalog, index: 1, until: swarm.now };
  for (const { name } of world.hosts) await world.do(`power-off ${name}`);
  swarm.restore(prepareRecovery(saved ?? swarm.save(), context));
  await world.wait(5000);
  for (const node of nodes.filter((it) => it.description?.hostname !== lostHost)) {
    const host = node.description?.hostname;
    const rejoins = hasNewIds && host !== "leader";
    if (!rejoins) swarm.write((tx) => succeed(tx.create("node", node)));
    if (host !== "leader") await world.do(`${rejoins ? "rejoin" : "power-on"} ${host}`);
  }
  await world.wait(30_000);
}

/** Does what `backup recover --keep-data` does. */
export async function keepData(world: ReplicaWorld): Promise<void> {
  const keptCopies = listPendingData(world.view).flatMap(({ name, nodes }) =>
    nodes
      .filter((it) => world.disks.read(it.description?.hostname ?? "", name).length > 0)
      .map(({ id }) => toCopyKey(name, id)),
  );
  world.swarm.write((tx) => resumeRecovery({ keptCopies }, tx, world.swarm));
  await world.wait(60_000);
}
