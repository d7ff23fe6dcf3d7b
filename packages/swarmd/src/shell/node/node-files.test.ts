// What a node keeps on disk beside the log: its identity, its managers, its choice of executor.
import {
  appendFileSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { createIdSource } from "../../core/lib/ids.ts";
import { createPrng } from "../../core/lib/prng.ts";
import { testEpoch } from "../../testing/builders.ts";
import type { SwarmdError } from "../base/errors.ts";
import { bootstrapSwarm } from "../identity/bootstrap.ts";
import { openStateDir } from "../identity/state-dir/state-dir.ts";
import type { StatePaths } from "../identity/state-dir/state-paths.ts";
import { Remotes } from "./remotes.ts";

let directory: string;
let paths: StatePaths;

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), "node-"));
  const stateDir = await openStateDir(directory);
  paths = stateDir.paths;
  await stateDir.close();
});

afterEach(() => rmSync(directory, { recursive: true, force: true }));

async function codeOf(promise: Promise<unknown>): Promise<string> {
  try {
    await promise;
  } catch (error) {
    return (error as SwarmdError).code;
  }
  return "none";
}

test("the node that initializes a swarm is its manager", () => {
  const ids = createIdSource(createPrng(1));
  const clusterInit = bootstrapSwarm({
    ids,
    nowMs: testEpoch,
    heartbeatTicks: 1,
    electionTicks: 10,
  });
  expect(clusterInit.identity.role).toBe("swarm-manager");
  expect(clusterInit.identity.organization).toBe(clusterInit.cluster.id);
});

describe("known managers", () => {
  const prng = createPrng(1);

  test("the manager list survives a restart", async () => {
    const remotes = await Remotes.open(paths.stateFile, ["10.0.0.1:4242"]);
    await remotes.observe([{ nodeId: "n1", addr: "10.0.0.7:4242" }]);
    expect(readFileSync(paths.stateFile, "utf8")).toBe('[{"node_id":"n1","addr":"10.0.0.7:4242"}]');
    const again = await Remotes.open(paths.stateFile);
    expect(again.pick(prng)).toBe("10.0.0.7:4242");
  });

  test("an unresponsive manager is not tried next, and all are tried before any is retried", async () => {
    const remotes = await Remotes.open(paths.stateFile);
    const names = ["n1", "n2", "n3"];
    await remotes.observe(names.map((nodeId) => ({ nodeId, addr: `${nodeId}.example:4242` })));
    const asked: (string | undefined)[] = [];
    for (let round = 0; round < 7; round += 1) {
      const address = remotes.pick(prng);
      asked.push(address);
      remotes.markFailed(address ?? "");
    }
    expect(new Set(asked.slice(0, 3)).size).toBe(3);
    for (const [index, address] of asked.entries()) expect(address).not.toBe(asked[index - 1]);
  });

  test("a sole manager is retried repeatedly", async () => {
    const remotes = await Remotes.open(paths.stateFile, ["10.0.0.1:4242"]);
    for (let round = 0; round < 3; round += 1) {
      expect(remotes.pick(prng)).toBe("10.0.0.1:4242");
      remotes.markFailed("10.0.0.1:4242");
    }
  });

  test("the node itself is excluded", async () => {
    const remotes = await Remotes.open(paths.stateFile);
    await remotes.observe([{ nodeId: "self", addr: "10.0.0.1:4242" }]);
    expect(remotes.pick(prng, { except: "self" })).toBeUndefined();
    await remotes.observe([
      { nodeId: "self", addr: "10.0.0.1:4242" },
      { nodeId: "other", addr: "10.0.0.2:4242" },
    ]);
    for (let round = 0; round < 5; round += 1) {
      expect(remotes.pick(prng, { except: "self" })).toBe("10.0.0.2:4242");
      remotes.markFailed("10.0.0.2:4242");
    }
  });

  test("an invalid address does not discard the others", async () => {
    const remotes = await Remotes.open(paths.stateFile, ["10.0.0.1:4242"]);
    const peers = [
      { nodeId: "n1", addr: "10.0.0.7" },
      { nodeId: "n2", addr: "10.0.0.8:4242" },
    ];
    await remotes.observe(peers);
    expect(remotes.pick(prng)).toBe("10.0.0.8:4242");
  });

  test("a list that could not be saved is saved with the next message", async () => {
    const remotes = await Remotes.open(paths.stateFile);
    const peers = [{ nodeId: "n1", addr: "10.0.0.8:4242" }];
    rmSync(directory, { recursive: true });
    expect(await codeOf(remotes.observe(peers))).toBe("disk-failed");
    mkdirSync(directory);
    await remotes.observe(peers);
    expect((await Remotes.open(paths.stateFile)).pick(prng)).toBe("10.0.0.8:4242");
  });

  test("a managers file that is not a list is rejected with its name", async () => {
    writeFileSync(paths.stateFile, "{}");
    expect(await codeOf(Remotes.open(paths.stateFile))).toBe("identity-invalid");
  });

  test("an undialable address does not replace the one in use", async () => {
    const remotes = await Remotes.open(paths.stateFile, ["10.0.0.1:4242"]);
    await remotes.observe([{ nodeId: "n1", addr: "0.0.0.0:4242" }]);
    expect(remotes.pick(prng)).toBe("10.0.0.1:4242");
  });

  test("a corrupt file is rejected with advice", async () => {
    appendFileSync(paths.stateFile, "[{");
    expect(await codeOf(Remotes.open(paths.stateFile))).toBe("identity-invalid");
  });
});
