// Measures what users cost a write. Three swarms of three managers take turns: one without users, one with a single
// user and one with 1,000.
import { randomBytes } from "node:crypto";
import type { ControlClient } from "../../packages/swarmctl/src/client/control-client.ts";
import { createGrpcClient } from "../../packages/swarmctl/src/client/grpc-client.ts";
import { connectOverTls } from "../../packages/swarmctl/src/client/tls/connect-over-tls.ts";
import { createUserKey, findKeyId } from "../../packages/swarmctl/src/client/tls/user-key.ts";
import { type Place, withManagers } from "./managers.ts";
import type { Figure } from "./report.ts";
import { median, ratios, summarize } from "./statistics.ts";

const callsPerBlock = 100;
const blocksPerRound = 6;
/** The managers' code needs this many blocks to be compiled. */
const warmUpBlocks = 10;
const manyUsers = 1000;
const stack = "bench";

export async function measureUsers(place: Place, rounds: number): Promise<readonly Figure[]> {
  return await withWriter(place, 0, (root) =>
    withWriter(place, 1, (alone) =>
      withWriter(place, manyUsers, (crowded) => compare([root, alone, crowded], rounds)),
    ),
  );
}

/** The writer is root on the leader's socket if there are no users, and otherwise a deployer on the leader's users' port. */
async function withWriter<Result>(
  place: Place,
  userCount: number,
  measure: (writer: ControlClient) => Promise<Result>,
): Promise<Result> {
  const flags = userCount === 0 ? [] : ["--listen-users", "127.0.0.1:0"];
  return await withManagers(place, { count: 3, flags }, async (world) => {
    const [leader] = await world.order();
    const limits = { timeoutMs: 60_000, signal: place.signal };
    const root = createGrpcClient({ socketPath: leader.controlSocket, ...limits });
    let writer = root;
    try {
      if (userCount > 0) {
        const key = await addUsers(root, userCount);
        const { managers, nodeId, rootCertificate: ca } = await root.call("ListManagers", {});
        const address = managers.find((manager) => manager.nodeId === nodeId)?.usersAddress ?? "";
        writer = connectOverTls({ address, ca, key }, limits);
      }
      return await measure(writer);
    } finally {
      root.close();
      writer.close();
    }
  });
}

/** Returns the key of the deployer of the benchmark's stack. */
async function addUsers(root: ControlClient, count: number): Promise<string> {
  const key = createUserKey();
  for (let number = 0; number < count; number += 1) {
    const keyId = number === 0 ? findKeyId(key) : randomBytes(32).toString("hex");
    const stacks = [number === 0 ? stack : `stack-${number}`];
    await root.call("AddUser", {
      name: `user-${number}`,
      keyId,
      grant: { role: "deployer", stacks },
    });
  }
  return key;
}

async function compare(
  writers: readonly ControlClient[],
  rounds: number,
): Promise<readonly Figure[]> {
  const sides = writers.map((writer) => ({ writer, blocks: [] as number[] }));
  for (let block = -warmUpBlocks; block < rounds * blocksPerRound; block += 1) {
    // The order rotates, because a block is slowed by what the one before it leaves to do.
    const first = (block + warmUpBlocks) % sides.length;
    for (const { blocks, writer } of [...sides.slice(first), ...sides.slice(0, first)]) {
      const elapsedMs = await timeBlock(writer);
      if (block >= 0) blocks.push(elapsedMs);
    }
  }
  const [none = [], one = [], many = []] = sides.map(({ blocks }) => blocks);
  return [
    { name: "write, no users, control socket", unit: "ms", summary: summarize(none) },
    { name: "deployer's write, 1 user, TLS", unit: "ms", summary: summarize(one) },
    { name: `deployer's write, ${manyUsers} users, TLS`, unit: "ms", summary: summarize(many) },
    { name: `${manyUsers} users / 1 user`, unit: "×", summary: summarize(ratios(many, one)) },
    { name: `${manyUsers} users / no users`, unit: "×", summary: summarize(ratios(many, none)) },
  ];
}

/** Returns the median latency of creating a service without replicas, in milliseconds. */
async function timeBlock(writer: ControlClient): Promise<number> {
  const [elapsed, ids]: [number[], string[]] = [[], []];
  for (let call = 0; call < callsPerBlock; call += 1) {
    const annotations = {
      name: `${stack}_${call}`,
      labels: { "com.docker.stack.namespace": stack },
    };
    const spec = {
      annotations,
      task: { container: { image: "none" } },
      replicated: { replicas: 0 },
    };
    const begin = performance.now();
    const { service } = await writer.call("CreateService", { spec });
    elapsed.push(performance.now() - begin);
    ids.push(service?.id ?? "");
  }
  for (const serviceId of ids) await writer.call("RemoveService", { serviceId });
  return median(elapsed);
}
