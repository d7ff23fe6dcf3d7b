// Runs a random history of joins, leaves, crashes, partitions and writes, followed by a quiet period in which all
// members must converge.
import type { Prng } from "../../lib/prng.ts";
import { GossipWorld } from "./gossip-world.ts";

const table = "overlay_peer_table";
const networks = ["n1", "n2", "n3"];
const stepMs = 500;
/**
 * Long enough to detect a failed member, heal a partition and inform every member. Suspicion takes up to a minute with
 * hundreds of members, and lost events arrive with the next bulk sync, within 30 seconds.
 */
const quietMs = 150_000;

export interface RandomGossipOptions {
  readonly prng: Prng;
  readonly members: number;
  readonly steps: number;
}

/** Returns the inconsistencies that remain at the end, if any. */
export function runRandomGossip({ members, prng, steps }: RandomGossipOptions): readonly string[] {
  const world = new GossipWorld({ prng, loss: 0.1 * prng(), delayMaxMs: 5 + 95 * prng() });
  const names = Array.from({ length: members }, (_, number) => `m${number}`);
  /** The keys that each member has written, by network. */
  const written = new Map<string, Map<string, Set<string>>>();
  const choose = <T>(items: readonly T[]): T => items[Math.floor(prng() * items.length)] as T;

  const start = (name: string): void => {
    world.start(name);
    const own = written.get(name) ?? new Map<string, Set<string>>();
    written.set(name, own);
    world.tell(name, (member, now) => {
      for (const [network, keys] of own) {
        member.join(network, now);
        for (const key of keys) member.networks.write(network, { table, key }, Uint8Array.of(1));
      }
    });
  };
  const change = (name: string): void => {
    const network = choose(networks);
    const own = written.get(name) ?? new Map<string, Set<string>>();
    const keys = own.get(network) ?? new Set<string>();
    world.tell(name, (member, now) => {
      if (keys.size > 0 && prng() < 0.4) {
        const key = choose([...keys]);
        keys.delete(key);
        member.networks.delete(network, { table, key }, now);
      } else if (own.has(network) && prng() < 0.1) {
        own.delete(network);
        member.leave(network, now);
      } else {
        const key = `${name}-${Math.floor(prng() * 1e9)}`;
        own.set(network, keys.add(key));
        member.join(network, now);
        member.networks.write(network, { table, key }, Uint8Array.of(1));
      }
    });
  };

  for (const name of names) start(name);
  for (let step = 0; step < steps; step += 1) {
    const chance = prng();
    const name = choose(names);
    const isRunning = world.running.includes(name);
    if (!isRunning) start(name);
    else if (chance < 0.1) world.kill(name);
    else if (chance < 0.13) world.split((other) => (other.length + names.indexOf(other)) % 2);
    else if (chance < 0.2) world.split(() => 0);
    else change(name);
    world.advance(prng() * stepMs);
  }
  world.split(() => 0);
  // Wait until each member has received the entries that it wrote before its restarts.
  world.advance(quietMs);
  for (const name of world.running) {
    world.tell(name, (member, now) => {
      for (const network of networks) {
        const keys = written.get(name)?.get(network);
        for (const entry of member.networks.ownEntriesOf(network)) {
          if (keys?.has(entry.key) !== true) member.networks.delete(network, entry, now);
        }
      }
    });
  }
  world.advance(quietMs);
  return findFaults(world, written);
}

function findFaults(
  world: GossipWorld,
  written: ReadonlyMap<string, ReadonlyMap<string, ReadonlySet<string>>>,
): readonly string[] {
  const { running } = world;
  return networks.flatMap((network) => {
    const wanted = running.flatMap((name) => [...(written.get(name)?.get(network) ?? [])]).sort();
    const inNetwork = running.filter((name) => written.get(name)?.has(network));
    return inNetwork.flatMap((name) => {
      const seen = world.member(name).networks.entriesOf(network);
      const keys = new Set(seen.map(({ key }) => key));
      const missing = wanted.filter((key) => !keys.has(key));
      const ghosts = [...keys].filter((key) => !wanted.includes(key));
      return [
        ...missing.map((key) => `${name} does not see ${key} in ${network}`),
        ...ghosts.map((key) => `${name} sees the stale entry ${key} in ${network}`),
      ];
    });
  });
}
