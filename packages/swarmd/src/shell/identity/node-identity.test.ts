// A node's certificate files across joins, renewals, crashes and damage.
import {
  copyFileSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { testEpoch } from "../../testing/builders.ts";
import { SwarmAuthority } from "../tls/testing/swarm-authority.ts";
import {
  createNodeCredentials,
  loadNodeCredentials,
  type NodeIdentity,
  readCertificateFacts,
  saveRenewal,
} from "./node-identity.ts";
import { openStateDir } from "./state-dir/state-dir.ts";
import type { StatePaths } from "./state-dir/state-paths.ts";

const day = 24 * 3_600_000;
const swarm = new SwarmAuthority(testEpoch);
const worker = swarm.issue("swarm-worker");
const manager = swarm.issue("swarm-manager");
let directory: string;
let paths: StatePaths;
let pendingPath: string;

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), "identity-"));
  const stateDir = await openStateDir(directory);
  paths = stateDir.paths;
  await stateDir.close();
  pendingPath = join(paths.certificates, ".swarm-node.crt");
});

afterEach(() => rmSync(directory, { recursive: true, force: true }));

async function load(): Promise<NodeIdentity | undefined> {
  return (await loadNodeCredentials(paths))?.identity;
}

async function codeOf(promise: Promise<unknown>): Promise<unknown> {
  return await promise.then(
    () => "none",
    (error: { readonly code?: unknown }) => error.code,
  );
}

describe("a node's files", () => {
  test("are loaded after a restart as they were saved", async () => {
    await createNodeCredentials(paths, manager);
    expect(await load()).toEqual(manager);
  });

  test("are world-readable, except for the key", async () => {
    await createNodeCredentials(paths, manager);
    const files = [paths.rootCertificate, paths.nodeCertificate, paths.nodeKey];
    const modes = files.map((path) => statSync(path).mode & 0o777);
    expect(modes).toEqual([0o644, 0o644, 0o600]);
  });

  test("are ignored if a crash during the join left them incomplete", async () => {
    expect(await load()).toBeUndefined();
    writeFileSync(paths.nodeCertificate, manager.certificatePem);
    expect(await load()).toBeUndefined();
    writeFileSync(paths.rootCertificate, manager.rootPem);
    expect(await load()).toBeUndefined();
  });

  test("require the unlock key when they are locked", async () => {
    const unlockKey = new Uint8Array(32).fill(7);
    await createNodeCredentials(paths, manager, { key: unlockKey, version: 3 });
    expect(readFileSync(paths.nodeKey, "latin1")).toContain("ENCRYPTED PRIVATE KEY");
    expect(await codeOf(load())).toBe("node-locked");
    const opened = await loadNodeCredentials(paths, unlockKey);
    expect(opened?.identity.nodeId).toBe("node1");
  });

  test.each([
    [
      "a damaged certificate",
      (): void => {
        writeFileSync(paths.nodeCertificate, "-----BEGIN CERTIFICATE-----\nx\n");
      },
    ],
    [
      "a certificate of another key",
      (): void => {
        writeFileSync(paths.nodeCertificate, worker.certificatePem);
      },
    ],
    [
      "another root",
      (): void => {
        const other = new SwarmAuthority(testEpoch);
        writeFileSync(paths.rootCertificate, other.authority.certificatePem);
      },
    ],
    ["no root in the root's file", (): void => writeFileSync(paths.rootCertificate, "x")],
  ])("with %s are refused", async (_, damage) => {
    await createNodeCredentials(paths, manager);
    damage();
    expect(await codeOf(load())).toBe("identity-invalid");
  });

  test("with an expired certificate are loaded, so that it can be renewed", async () => {
    const expired = swarm.issue("swarm-worker", { validityMs: -1000 });
    await createNodeCredentials(paths, expired);
    expect(await load()).toEqual(expired);
  });
});

describe("a renewal", () => {
  test("replaces the certificate and its key, and keeps the log's key", async () => {
    const { keys } = await createNodeCredentials(paths, worker);
    const dataKeys = await keys.loadDataKeys({ create: true });
    await saveRenewal(paths, { identity: manager, keys });
    expect(await load()).toEqual(manager);
    const again = await loadNodeCredentials(paths);
    expect(again?.keys.dataKeys).toEqual(dataKeys);
  });

  test("that was interrupted before its key was written has no effect", async () => {
    await createNodeCredentials(paths, worker);
    writeFileSync(pendingPath, manager.certificatePem);
    expect(await load()).toEqual(worker);
  });

  test("that was interrupted after its key was written completes at the next start", async () => {
    const { keys } = await createNodeCredentials(paths, worker);
    const before = join(directory, "before");
    copyFileSync(paths.nodeCertificate, before);
    await saveRenewal(paths, { identity: manager, keys });
    renameSync(paths.nodeCertificate, pendingPath);
    renameSync(before, paths.nodeCertificate);
    expect(await load()).toEqual(manager);
    // And stays so.
    expect(readFileSync(paths.nodeCertificate, "utf8")).toBe(manager.certificatePem);
    expect(await load()).toEqual(manager);
  });

  test("ignores a stale file from an earlier renewal", async () => {
    await createNodeCredentials(paths, worker);
    writeFileSync(pendingPath, "half a certif");
    expect(await load()).toEqual(worker);
  });
});

test("a certificate's role and validity period are read", () => {
  expect(readCertificateFacts(manager)).toEqual({
    role: "MANAGER",
    notBefore: testEpoch - 3_600_000,
    notAfter: testEpoch + 90 * day,
  });
  expect(readCertificateFacts(worker).role).toBe("WORKER");
});
