// New certificates and roots on disk and in the process, with real files.
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import type { UnlockKey } from "../../core/model/unlock-key.ts";
import { silentLogger } from "../base/log.ts";
import { SwarmAuthority } from "../tls/testing/swarm-authority.ts";
import { crossSign } from "../tls/x509.ts";
import { IdentityKeeper } from "./identity-keeper.ts";
import { createNodeCredentials, loadNodeCredentials, type NodeIdentity } from "./node-identity.ts";
import { SecurityConfig } from "./security-config.ts";
import {
  becomeWorker,
  hasLog,
  isJoining,
  markJoining,
  unmarkJoining,
} from "./state-dir/raft-state.ts";
import { openStateDir } from "./state-dir/state-dir.ts";
import type { StatePaths } from "./state-dir/state-paths.ts";

const swarm = new SwarmAuthority();
const other = new SwarmAuthority();
const worker = swarm.issue("swarm-worker");
const manager = swarm.issue("swarm-manager");
const rootPem = swarm.authority.certificatePem;

let directory: string;
let paths: StatePaths;
let security: SecurityConfig;
let keeper: IdentityKeeper;
let fetchUnlockKey: () => Promise<UnlockKey>;

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), "keeper-"));
  const stateDir = await openStateDir(directory);
  paths = stateDir.paths;
  await stateDir.close();
  fetchUnlockKey = () => Promise.resolve({ key: undefined, version: 3 });
});

afterEach(() => rmSync(directory, { recursive: true, force: true }));

async function begin(identity: NodeIdentity, unlockKey?: UnlockKey): Promise<void> {
  security = new SecurityConfig(await createNodeCredentials(paths, identity, unlockKey));
  keeper = new IdentityKeeper({
    security,
    paths,
    wallNow: Date.now,
    log: silentLogger,
    fetchUnlockKey: () => fetchUnlockKey(),
  });
}

async function onDisk(): Promise<NodeIdentity | undefined> {
  return (await loadNodeCredentials(paths))?.identity;
}

/** As a manager leaves it. */
function makeLog(): void {
  mkdirSync(paths.wal, { recursive: true });
  writeFileSync(join(paths.wal, "0000000000000000-0000000000000000.wal"), "");
}

describe("a renewed certificate", () => {
  test("is on disk before it is used", async () => {
    await begin(worker);
    const next = swarm.issue("swarm-worker");
    let seen: NodeIdentity | undefined;
    security.onChange(() => {
      const certificatePem = readFileSync(paths.nodeCertificate, "utf8");
      seen = { ...next, certificatePem };
    });
    await keeper.adopt(next);
    expect(seen).toEqual(next);
    expect(security.identity).toEqual(next);
    expect(await onDisk()).toEqual(next);
  });

  test("from another root CA is rejected, and nothing changes", async () => {
    await begin(worker);
    await expect(keeper.adopt(other.issue("swarm-worker"))).rejects.toThrow("is unusable");
    expect(security.identity).toBe(worker);
    expect(await onDisk()).toEqual(worker);
  });
});

describe("a promotion", () => {
  test("lets the node join the Raft group, and clears stale manager state", async () => {
    await begin(worker);
    makeLog();
    const old = await security.keys.loadDataKeys({ create: true });
    await keeper.adopt(manager);
    expect([hasLog(paths), isJoining(paths)]).toEqual([false, true]);
    expect(await security.keys.loadDataKeys({ create: true })).not.toEqual(old);
  });

  test("in a locked swarm encrypts the key before the new one is written", async () => {
    const key = new Uint8Array(32).fill(4);
    fetchUnlockKey = () => Promise.resolve({ key, version: 9 });
    await begin(worker);
    await keeper.adopt(manager);
    await expect(onDisk()).rejects.toMatchObject({ code: "node-locked" });
    const opened = await loadNodeCredentials(paths, key);
    expect(opened?.identity).toEqual(manager);
    expect(opened?.keys.unlockKey.version).toBe(9);
  });

  test("waits until it is known whether the swarm is locked", async () => {
    fetchUnlockKey = () => Promise.reject(new Error("no leader"));
    await begin(worker);
    await expect(keeper.adopt(manager)).rejects.toThrow("no leader");
    expect(security.identity.role).toBe("swarm-worker");
    expect(await onDisk()).toEqual(worker);
    expect(isJoining(paths)).toBe(false);
  });
});

describe("a demotion", () => {
  test("does not remove the Raft log while the manager is still stopping", async () => {
    await begin(manager);
    makeLog();
    await keeper.adopt(worker);
    expect(await onDisk()).toEqual(worker);
    expect(hasLog(paths)).toBe(true);
  });

  test("is complete when all manager state is removed", async () => {
    const key = new Uint8Array(32).fill(4);
    await begin(manager, { key, version: 1 });
    makeLog();
    await security.keys.loadDataKeys({ create: true });
    await markJoining(paths);
    await keeper.adopt(worker);
    await becomeWorker(paths, security.keys);
    expect([hasLog(paths), isJoining(paths)]).toEqual([false, false]);
    const text = readFileSync(paths.nodeKey, "latin1");
    expect(text).not.toContain("ENCRYPTED");
    expect(text).not.toContain("raft-dek");
    expect(await onDisk()).toEqual(worker);
  });
});

describe("a root CA from a manager", () => {
  test("that still validates this node's certificate is adopted and saved", async () => {
    await begin(worker);
    const bundle = `${rootPem}${other.authority.certificatePem}`;
    await keeper.adoptRoot(Buffer.from(bundle));
    expect(security.identity).toEqual({ ...worker, rootPem: bundle });
    expect(await onDisk()).toEqual({ ...worker, rootPem: bundle });
  });

  test.each([other.authority.certificatePem, "no certificate", ""])(
    "that does not validate this node's certificate is ignored (%#)",
    async (text) => {
      await begin(worker);
      await keeper.adoptRoot(Buffer.from(text));
      expect(security.identity).toBe(worker);
      expect(await onDisk()).toEqual(worker);
    },
  );

  test("also applies to a certificate that was requested before it arrived", async () => {
    await begin(worker);
    const next = swarm.issue("swarm-worker");
    const bundle = `${other.authority.certificatePem}${rootPem}`;
    await Promise.all([keeper.adoptRoot(Buffer.from(bundle)), keeper.adopt(next)]);
    expect(security.identity).toEqual({ ...next, rootPem: bundle });
    expect(await onDisk()).toEqual({ ...next, rootPem: bundle });
  });
});

describe("a root CA from an unauthenticated peer", () => {
  const next = new SwarmAuthority();
  const nextPem = next.authority.certificatePem;
  const vouched = crossSign(swarm.authority, nextPem);
  const issued = next.issue("swarm-worker");
  /** Renewed during a rotation, and away when it ended. */
  const away: NodeIdentity = {
    ...issued,
    certificatePem: issued.certificatePem + vouched,
    rootPem,
  };

  test("is adopted if it issued this node's certificate", async () => {
    await begin(away);
    expect(await keeper.adoptUnprovenRoot(nextPem)).toBe(true);
    expect(security.identity).toEqual({ ...away, rootPem: nextPem });
  });

  test.each([
    ["of another swarm", other.authority.certificatePem],
    ["together with another", nextPem + other.authority.certificatePem],
    ["signed by another", vouched],
    ["empty", ""],
  ])("is refused when it is %s", async (_, shown) => {
    await begin(away);
    expect(await keeper.adoptUnprovenRoot(shown)).toBe(false);
    expect(security.identity.rootPem).toBe(rootPem);
  });
});

test("the joining marker is set and cleared idempotently", async () => {
  expect(isJoining(paths)).toBe(false);
  await unmarkJoining(paths);
  await markJoining(paths);
  await markJoining(paths);
  expect(isJoining(paths)).toBe(true);
  await unmarkJoining(paths);
  expect(isJoining(paths)).toBe(false);
});
