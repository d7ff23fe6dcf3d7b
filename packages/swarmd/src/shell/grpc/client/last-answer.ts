// Name lookups share Node's thread pool with file operations, so a hung disk can block them. That is just when a node
// must connect to another manager. An outdated address is harmless, because the manager's certificate is verified.
import type { LookupFunction } from "node:net";
import type { Millis } from "../../../core/lib/time.ts";
import type { Clock } from "../../base/clock.ts";

const waitMsMax: Millis = 1000;
const namesMax = 100;

type Answer = Parameters<Parameters<LookupFunction>[2]>;

/** Returns a lookup function that uses a name's previous answer if the new one is late. */
export function withLastAnswer(lookup: LookupFunction, clock: Clock): LookupFunction {
  const answers = new Map<string, Answer>();
  const late = new Set<string>();
  return (host, options, callback) => {
    const key = JSON.stringify([host, options]);
    const last = answers.get(key);
    // Another lookup would only queue behind the late one.
    if (last !== undefined && late.has(key)) return queueMicrotask(() => callback(...last));
    let isAnswered = false;
    const cancel = clock.setTimer(clock.now() + waitMsMax, () => {
      if (last === undefined) return;
      late.add(key);
      isAnswered = true;
      callback(...last);
    });
    lookup(host, options, (...answer) => {
      cancel();
      late.delete(key);
      if (answers.size >= namesMax) answers.clear();
      const [error] = answer;
      if (error === null) answers.set(key, answer);
      if (!isAnswered) callback(...answer);
    });
  };
}
