// Measures how long writes stall when the leader of three managers is killed or shut down gracefully. Writes use gRPC
// on another manager's control socket, and that manager forwards them to the leader.
import { setTimeout as pause } from "node:timers/promises";
import { say } from "../../lib/base/run.ts";
import type { LocalNode } from "../../lib/swarm/local-swarm.ts";
import type { Control } from "../control.ts";
import { connect, type Managers, type Place, withManagers, writeOnce } from "../managers.ts";
import type { Figure } from "../report.ts";
import { summarize } from "../statistics.ts";

const managers = 3;
const roundsMin = 10;
/** The delay before retrying a failed write. */
const againMs = 2;
/** Writes continue this long after a graceful shutdown, to catch delayed stalls. */
const afterwardsMs = 1000;
/** Lets Raft traffic settle after a manager has rejoined. */
const settleMs = 500;
const giveUpMs = 60_000;

export async function measureFailover(place: Place, rounds: number): Promise<readonly Figure[]> {
  const count = Math.max(rounds, roundsMin);
  return await withManagers(place, { count: managers }, async (world) => {
    const killed: number[] = [];
    const stopped: number[] = [];
    for (let round = 1; round <= count; round += 1) {
      killed.push(await measureRound(world, place.signal, `killed-${round}`, timeKill));
      stopped.push(await measureRound(world, place.signal, `stopped-${round}`, timeStop));
      const [last, other] = [killed.at(-1), stopped.at(-1)].map((ms) => ms?.toFixed(0));
      say(`failover: round ${round}: killed ${last} ms, stopped gracefully ${other} ms`);
    }
    return [
      {
        name: "leader killed: time to the next write",
        unit: "ms",
        summary: summarize(killed),
      },
      {
        name: "leader stopped: longest gap between writes",
        unit: "ms",
        summary: summarize(stopped),
      },
    ];
  });
}

type Time = (leader: LocalNode, control: Control, name: string) => Promise<number>;

async function measureRound(
  { swarm, order }: Managers,
  signal: AbortSignal,
  name: string,
  time: Time,
): Promise<number> {
  signal.throwIfAborted();
  const [leader, other] = await order();
  if (other === undefined) throw new Error("there is no other manager");
  const control = connect(other);
  try {
    await writeOnce(control, `before-${name}`);
    await pause(settleMs);
    return await time(leader, control, name);
  } finally {
    control.close();
    await leader.stop();
    leader.start();
    await swarm.waitUntilReachable(managers, other);
  }
}

/** Returns the time from the kill until the first subsequent write completes. */
async function timeKill(leader: LocalNode, control: Control, name: string): Promise<number> {
  const start = performance.now();
  leader.process?.kill("SIGKILL");
  await writeUntilDone(control, name, start);
  return performance.now() - start;
}

/** Returns the longest gap between successful writes, from the signal until shortly after the leader exits. */
async function timeStop(leader: LocalNode, control: Control, name: string): Promise<number> {
  const start = performance.now();
  const end = leader.stop().then(() => pause(afterwardsMs));
  let hasEnded = false;
  void end.then(() => {
    hasEnded = true;
  });
  let longestMs = 0;
  let last = start;
  for (let number = 0; !hasEnded; number += 1) {
    await writeUntilDone(control, `${name}-${number}`, last);
    const now = performance.now();
    longestMs = Math.max(longestMs, now - last);
    last = now;
    await pause(againMs);
  }
  await end;
  return longestMs;
}

/** Each attempt uses a unique name, because a failed attempt may still have been committed. */
export async function writeUntilDone(control: Control, name: string, start: number): Promise<void> {
  for (let attempt = 0; ; attempt += 1) {
    try {
      await writeOnce(control, `${name}-try-${attempt}`);
      return;
    } catch (error) {
      if (performance.now() - start > giveUpMs) throw error;
      await pause(againMs);
    }
  }
}
