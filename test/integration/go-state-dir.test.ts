// Moves a state directory from Go SwarmKit (dockerd's swarm mode) to swarmd and back. Each must read the other's log
// and snapshots without losing data. Requires root and SWARMKIT_TEST_ENGINE_BINARY, because it starts its own engine in
// private network and mount namespaces.
import { readdirSync } from "node:fs";
import { afterEach, beforeEach, expect, test } from "vitest";
import { getCodec, type StoreAction } from "../../packages/proto/src/index.ts";
import { parseUnlockKey } from "../../packages/swarmd/src/core/model/unlock-key.ts";
import type { AppliedEntry } from "../../packages/swarmd/src/core/replica/replica-host.ts";
import { KeyStore } from "../../packages/swarmd/src/shell/identity/keys/key-store.ts";
import { statePaths } from "../../packages/swarmd/src/shell/identity/state-dir/state-paths.ts";
import { openKeyStore } from "../../packages/swarmd/src/shell/identity/testing/open-key-store.ts";
import {
  encodeAction,
  encodeRaftEntry,
} from "../../packages/swarmd/src/shell/manager/raft/raft-entry.ts";
import {
  openLeader,
  RecordingHost,
} from "../../packages/swarmd/src/shell/manager/raft/testing/recording-host.ts";
import { GoEngine, hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";

const isRunnable = hasGoEngine("go-state-dir.test.ts");

let engine: GoEngine;

beforeEach(() => {
  engine = new GoEngine();
});

afterEach(() => engine.destroy());

test.runIf(isRunnable)("swarmd and Go SwarmKit each continue the other's Raft log", async () => {
  await engine.start();
  await engine.initSwarm();
  await engine.createConfigs("first", 3);
  await engine.stop();
  const host = await takeOver();
  expect(host.configNames()).toEqual(["first0", "first1", "first2"]);

  await engine.start();
  // The entry of ours is there, from our snapshot or from our part of the log.
  expect(await engine.listConfigs()).toEqual(["first0", "first1", "first2", "ours"]);
  await engine.createConfigs("second", 2);
  await engine.stop();
  const again = await takeOver();
  expect(again.configNames()).toEqual(["first0", "first1", "first2", "ours", "second0", "second1"]);
});

test.runIf(isRunnable)(
  "Go SwarmKit unlocks its state after swarmd has rotated the data key",
  async () => {
    await engine.start();
    await engine.initSwarm("--autolock");
    await engine.createConfigs("first", 3);
    const text = (await engine.docker("swarm", "unlock-key", "--quiet")).trim();
    await engine.stop();
    const { nodeKey } = statePaths(engine.swarmDirectory);
    await expect(KeyStore.open(nodeKey)).rejects.toMatchObject({ code: "node-locked" });
    const unlockKey = parseUnlockKey(text);
    const before = (await openKeyStore(nodeKey, unlockKey)).dataKeys?.current;
    const host = await takeOver({ unlockKey, rotatesDataKey: true });
    expect(host.configNames()).toEqual(["first0", "first1", "first2"]);
    const { dataKeys } = await openKeyStore(nodeKey, unlockKey);
    expect(dataKeys?.pending).toBeUndefined();
    expect(dataKeys?.current).not.toEqual(before);

    await engine.start();
    await engine.unlock(text);
    expect(await engine.listConfigs()).toEqual(["first0", "first1", "first2", "ours"]);
  },
);

interface TakeOver {
  readonly unlockKey?: Uint8Array | undefined;
  readonly rotatesDataKey?: boolean;
}

/** Opens the engine's swarm directory as a manager of ours; adds a config, and saves a snapshot. */
async function takeOver({ unlockKey, rotatesDataKey = false }: TakeOver = {}): Promise<StoreHost> {
  const paths = statePaths(engine.swarmDirectory);
  const host = new StoreHost();
  const keyStore = await openKeyStore(paths.nodeKey, unlockKey);
  const keys = await keyStore.loadDataKeys({ create: false });
  const policy = { snapshotIntervalEntries: 5, slowFollowerEntries: 2, segmentBytes: 8192 };
  const rotated = Promise.withResolvers<void>();
  const keyRotated = (): Promise<void> => keyStore.endDataKeyRotation().then(rotated.resolve);
  const { driver } = await openLeader(paths.raft, { keys, keyRotated, ...policy }, host);
  if (rotatesDataKey) {
    // As a renewal does: the same private key, written anew.
    await keyStore.savePrivateKey(keyStore.privateKeyPem);
    driver.rotateDataKey(await keyStore.beginDataKeyRotation());
  }
  const seen = new StoreHost();
  seen.tables = structuredClone(host.tables);
  if (!host.configNames().includes("ours")) {
    driver.replica.propose(host.copyOfConfig("first0", "ours"));
    await host.until(() => host.configNames().includes("ours"));
  }
  if (rotatesDataKey) await rotated.promise;
  await driver.stop();
  expect(readdirSync(paths.snapshots).filter((name) => name.endsWith(".snap"))).toHaveLength(1);
  return seen;
}

const tableNames = [
  ...["node", "service", "network", "task", "cluster"],
  ...["secret", "resource", "extension", "config", "volume"],
] as const;

type AnyObject = { readonly id: string; readonly spec?: { annotations: { name: string } } };

/** A store without any rules: what the log says, by table and id. */
class StoreHost extends RecordingHost {
  tables: Record<string, Record<string, AnyObject>> = {};

  override applyEntry(entry: AppliedEntry): void {
    for (const action of getCodec("InternalRaftRequest").decode(entry.data).action) {
      this.applyAction(action);
    }
    super.applyEntry(entry);
  }

  override restoreSnapshot(store: Uint8Array, index: number): void {
    const snapshot = getCodec("StoreSnapshot").decode(store) as unknown as Record<
      string,
      readonly AnyObject[]
    >;
    this.tables = {};
    for (const name of tableNames) {
      for (const object of snapshot[`${name}s`] ?? []) this.table(name)[object.id] = object;
    }
    super.restoreSnapshot(Buffer.from("[]"), index);
  }

  override takeSnapshot(): () => Uint8Array {
    const lists = tableNames.map((name) => [`${name}s`, Object.values(this.table(name))]);
    const codec = getCodec("StoreSnapshot");
    return () => codec.encode(codec.create(Object.fromEntries(lists)));
  }

  configNames(): readonly string[] {
    return Object.values(this.table("config"))
      .map((config) => config.spec?.annotations.name ?? "")
      .sort();
  }

  copyOfConfig(name: string, copyName: string): Uint8Array {
    const configs = Object.values(this.table("config"));
    const found = configs.find((config) => config.spec?.annotations.name === name);
    const copy = structuredClone(found) as Record<string, unknown> & AnyObject;
    const spec = { ...copy.spec, annotations: { ...copy.spec?.annotations, name: copyName } };
    const config = { ...copy, id: "0123456789abcdefghijklmno", spec };
    const action = { action: "STORE_ACTION_CREATE", config } as unknown as StoreAction;
    // Go SwarmKit must skip the author.
    return encodeRaftEntry(7n, [encodeAction(action)], [{ start: 0, end: 1, author: "alice" }]);
  }

  private table(name: string): Record<string, AnyObject> {
    this.tables[name] ??= {};
    return this.tables[name];
  }

  private applyAction(action: StoreAction): void {
    for (const name of tableNames) {
      const object = action[name] as AnyObject | undefined;
      if (object === undefined) continue;
      if (action.action === "STORE_ACTION_REMOVE") delete this.table(name)[object.id];
      else this.table(name)[object.id] = object;
    }
  }
}
