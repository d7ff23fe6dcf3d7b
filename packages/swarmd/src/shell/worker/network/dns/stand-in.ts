// A short-lived process that answers queries for the swarm's names during a restart. On an overloaded host, the new
// swarmd takes longer to start than clients wait.
import { spawn } from "node:child_process";
import { setTimeout as delay } from "node:timers/promises";
import type { Millis } from "../../../../core/lib/time.ts";
import { bare } from "../../../../core/network/addresses.ts";
import { answerQuestion } from "../../../../core/network/answer-question.ts";
import {
  removeStandInScript,
  standInPort,
  standInScript,
} from "../../../../core/network/dns-standby-rules.ts";
import { Names } from "../../../../core/network/names.ts";
import type { Clock } from "../../../base/clock.ts";
import { sendDatagram } from "../../../base/net/send-datagram.ts";
import { readQuery, writeAnswer } from "../../../dns/dns-message.ts";
import { changeRules, namespacePath } from "../kernel-tools.ts";
import type { ServedNetwork } from "../name-servers.ts";
import { bindInside } from "../namespace-sockets.ts";
import { ContainerRedirects } from "./container-redirects.ts";
import { RestartGuard } from "./restart-guard.ts";
import { SavedState } from "./saved-state.ts";

/** Bounds how long outdated names are served if no swarmd dismisses the stand-in. */
const lifetimeMs: Millis = 180_000;
const startMsMax: Millis = 30_000;
const pollMs: Millis = 500;

/** The time at which the stand-in exits. It also exits when this file is removed. */
const expiry = new SavedState<Millis>("stand-in");

type Answer = (query: Buffer, address: string) => Buffer | undefined;

/**
 * Runs this program again with `argument`, which must call `runStandIn`, and resolves when it listens or has given up.
 * A stand-in that is still running gets more time instead.
 */
export async function startStandIn(argument: string, clock: Clock): Promise<void> {
  if (new RestartGuard().restore() === undefined) return;
  const isRunning = clock.now() + pollMs < (expiry.read() ?? 0);
  expiry.write(clock.now() + lifetimeMs);
  if (isRunning) return;
  const child = spawn(process.execPath, [...process.execArgv, process.argv[1] ?? "", argument], {
    cwd: "/",
    detached: true,
    stdio: ["ignore", "ignore", "ignore", "ipc"],
  });
  await new Promise((resolve) => {
    child.once("disconnect", resolve).once("error", resolve);
    setTimeout(resolve, startMsMax).unref();
  });
  if (child.connected) child.disconnect();
  child.unref();
}

/** Call this once swarmd serves DNS. */
export function dismissStandIn(): void {
  expiry.remove();
}

/** Resolves when the stand-in is no longer needed. */
export async function runStandIn(clock: Clock): Promise<void> {
  let loaded: Answer | undefined;
  const answer: Answer = (query, address) => {
    loaded ??= loadAnswers(clock);
    return loaded(query, address);
  };
  const networks = new RestartGuard().restore()?.networks ?? [];
  const results = await Promise.allSettled(networks.map((network) => serve(network, answer)));
  const served = networks.filter((_, index) => results[index]?.status === "fulfilled");
  if (process.connected) process.disconnect?.();
  while (served.length > 0 && clock.now() < (expiry.read() ?? 0)) {
    await delay(pollMs);
    // A swarmd may have run and saved other names since.
    loaded = undefined;
  }
  await Promise.allSettled(
    served.map(({ namespace }) => changeRules(removeStandInScript, { namespace })),
  );
  expiry.remove();
}

async function serve({ address, namespace }: ServedNetwork, answer: Answer): Promise<void> {
  const udp = bindInside(namespacePath(namespace), bare(address), standInPort);
  udp.on("message", (message, from) => {
    const response = answer(message, from.address);
    if (response !== undefined) sendDatagram(udp, response, from.port, from.address);
  });
  await changeRules(standInScript(bare(address)), { namespace });
}

/** Leaves a query for any other name to the next swarmd, for which the kernel holds a copy. */
function loadAnswers(clock: Clock): Answer {
  const state = new RestartGuard().restore();
  if (state === undefined) return () => undefined;
  const names = new Names(state.map);
  const containers = new ContainerRedirects({ clock, changed: () => {}, completed: () => {} });
  containers.restore();
  return (bytes, address) => {
    const query = readQuery(bytes);
    const [question] = query?.questions ?? [];
    if (query === undefined || question === undefined) return undefined;
    const addresses = containers.find(address)?.endpoints.map((own) => own.address) ?? [address];
    const records = answerQuestion(names, question, names.scopeOf(addresses));
    return records && writeAnswer(query, records, "udp");
  };
}
