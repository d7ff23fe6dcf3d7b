// Watches a cluster's majority from a client on its network, while an operation or a fault is in progress.
import { expect } from "vitest";
import { formatShellLine } from "../../../packages/spec/src/parse/index.ts";
import type { ExampleLab } from "./example-lab.ts";

export interface Membership {
  readonly hostnames: readonly string[];
  /** The port on which a running member accepts connections. */
  readonly port: number;
  /** A shell command that succeeds if the member `$0` says that it serves as part of its cluster. */
  readonly serves: string;
}

interface Sample {
  readonly timeMs: number;
  /** Whether a majority accepts connections. */
  readonly runs: boolean;
  /** Whether a majority serves. */
  readonly serves: boolean;
  readonly text: string;
}

const sampleEveryMs = 1000;
const answerTimeoutSeconds = 3;
/** Running members do not serve while they detect the loss of their leader and elect another. */
const electionMsMax = 45_000;

/** Throws unless a majority serves now. */
export async function checkMajority(lab: ExampleLab, membership: Membership): Promise<void> {
  const { serves, text } = await takeSample(lab, membership);
  if (!serves) throw new Error(`no majority serves: ${text}`);
}

/** Fails unless a majority runs in every sample, and serves except during an election. */
export async function keepingMajority(
  lab: ExampleLab,
  membership: Membership,
  action: () => Promise<void>,
): Promise<void> {
  let servedMs = Date.now();
  // Samples overlap, because a stopped member delays one for longer than a restart takes.
  const samples: Promise<Sample>[] = [];
  const timer = setInterval(() => samples.push(takeSample(lab, membership)), sampleEveryMs);
  await action().finally(() => clearInterval(timer));
  const violations = (await Promise.all(samples)).filter(({ timeMs, runs, serves }) => {
    if (serves) servedMs = timeMs;
    return !runs || timeMs - servedMs > electionMsMax;
  });
  expect(violations, "samples without a majority").toEqual([]);
}

/** Asks all members at the same time. */
async function takeSample(
  lab: ExampleLab,
  { hostnames, port, serves }: Membership,
): Promise<Sample> {
  const timeMs = Date.now();
  const ask = `timeout ${answerTimeoutSeconds} bash -c`;
  const output = await lab
    .runClient(`for member in ${hostnames.join(" ")}; do
  { ${ask} ': < /dev/tcp/$0/${port}' $member && echo $member runs &&
    ${ask} ${formatShellLine([serves])} $member > /dev/null && echo $member serves; } 2> /dev/null &
done; wait`)
    .catch(() => "the client has failed");
  const isMajority = (word: string) => output.split(word).length - 1 > hostnames.length / 2;
  return {
    timeMs,
    runs: isMajority("runs"),
    serves: isMajority("serves"),
    text: output.replaceAll("\n", "; "),
  };
}
