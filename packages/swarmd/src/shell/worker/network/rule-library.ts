// Runs small nftables transactions in this process, where they cost a fraction of what the `nft` program does.
import type { Millis } from "../../../core/lib/time.ts";
import { createNftContext } from "../../base/native/bindings.ts";

/** The heap that libnftables needs for a larger script would stay with swarmd. */
const scriptCharactersMax = 16 * 1024;
/** Each takes up to one RCU grace period, so further ones are faster in programs that run side by side. */
const transactionsMax = 16;
/**
 * After this long, the transactions that wait for the library are left to the program. One that has begun is never
 * abandoned, because it could still take effect after a newer one.
 */
const waitMsMax: Millis = 5000;
/** To look up an interface's index, the library opens another socket, in the namespace of the pool's thread. */
const interfaceIndex = /\b(iif|oif|devices?)\b/;

let last: Promise<unknown> = Promise.resolve();
let transactionCount = 0;

/**
 * Returns false if the caller must run the script with `nft`, which then also explains any error. The library parses every
 * table, chain and set in the namespace at `path`, so nobody but swarmd and the engine may have written to it.
 */
export function tryLibrary(script: string, path: string): Promise<boolean> {
  const isSuitable = script.length <= scriptCharactersMax && !interfaceIndex.test(script);
  if (!isSuitable || transactionCount >= transactionsMax) return Promise.resolve(false);
  const { promise, resolve } = Promise.withResolvers<boolean>();
  let isLate = false;
  const timer = setTimeout(() => {
    isLate = true;
    resolve(false);
  }, waitMsMax);
  transactionCount += 1;
  const transact = async (): Promise<void> => {
    clearTimeout(timer);
    if (isLate) return;
    await using context = createNftContext(path);
    resolve(await context.run(script));
  };
  last = last
    .then(transact)
    .catch(() => resolve(false))
    .finally(() => {
      transactionCount -= 1;
    });
  return promise;
}
