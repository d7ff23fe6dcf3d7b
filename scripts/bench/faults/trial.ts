// Takes one system through one row, on a new cluster.
import { setTimeout as pause } from "node:timers/promises";
import { waitUntil } from "../../lib/base/run.ts";
import type { Lift } from "../../lib/hosts/faults/fault.ts";
import { type Application, deployApplication } from "./application.ts";
import { type Lab, type Layout, type Part, type Programs, startLab } from "./lab.ts";
import { Observer, Recording } from "./observer.ts";
import type { System } from "./orchestrator.ts";

const holdSecondsDefault = 60;
/** Longer than the 10 s after which Nomad considers a deployment complete. */
const calmMsMin = 12_000;
/** The shortest observation after the lift, which gives agents time to reconnect. */
const settleMs = 20_000;
const settleMsMax = 90_000;

export interface Row extends Layout {
  readonly name: string;
  /** The hosts that have the fault. The default is the worker. */
  readonly sick?: readonly Part[];
  /** When the fault is lifted. With 0, the fault is an event that needs no repair. */
  readonly holdSeconds?: number;
  /** Whether `web` calls a server outside the cluster for each request of the proxy. */
  readonly callsOutside?: boolean;
  /** Why a system cannot show this row. */
  readonly notFor?: Readonly<Partial<Record<System, string>>>;
  inject(scene: Scene): Promise<void>;
}

export interface Scene extends Lab {
  readonly application: Application;
  readonly observer: Observer;
  readonly signal: AbortSignal;
  readonly holdSeconds: number;
  /** Printed with the row. */
  readonly notes: string[];
  /** Lifts run in reverse order when the fault's time is over, or when the trial fails. */
  hold(lift: Lift): void;
  /** Waits until this many seconds after the start of the fault. */
  at(seconds: number): Promise<void>;
}

/** Times are seconds. */
export interface Outcome {
  readonly failing: number;
  /** From the start of the fault until no replica was missing any more. Infinite if one still was at the end. */
  readonly untilAllRun: number;
  readonly short: number;
  readonly isAfterLift: boolean;
  readonly restarted: number;
  readonly restartedOnSick: number;
  readonly meshFailing: number;
  readonly meshFailingOnSick: number;
  readonly falseListing: number;
  readonly untilProblem: number | undefined;
  readonly notes: readonly string[];
}

/** `awaitPeers` lets the systems of a row start their faults together, and so under the same load. */
export async function runTrial(
  row: Row,
  system: System,
  programs: Programs,
  signal: AbortSignal,
  awaitPeers: () => Promise<unknown>,
): Promise<Outcome> {
  await using cleanup = new AsyncDisposableStack();
  const lab = await startLab(system, programs, row, cleanup);
  const application = await deployApplication(lab, signal);
  await awaitPeers();
  const observer = new Observer(lab, application);
  await observer.start(row.callsOutside ?? false, cleanup);
  const options = {
    what: "the application to serve every request",
    timeoutMs: settleMsMax,
    signal,
  };
  await waitUntil(() => observer.calmMs >= calmMsMin || undefined, options);
  observer.recording = new Recording();
  const lifts = cleanup.use(new AsyncDisposableStack());
  const scene: Scene = {
    ...lab,
    application,
    observer,
    signal,
    holdSeconds: row.holdSeconds ?? holdSecondsDefault,
    notes: [],
    hold: (lift) => lifts.defer(lift),
    at: (seconds) =>
      pause(Math.max(0, observer.recording.startMs + seconds * 1000 - Date.now()), undefined, {
        signal,
      }),
  };
  await row.inject(scene);
  await scene.at(scene.holdSeconds);
  const isAfterLift = scene.holdSeconds > 0 && observer.recording.isShort;
  await lifts.disposeAsync();
  await settle(scene);
  return toOutcome(scene, row, isAfterLift);
}

async function settle({ observer, signal, notes }: Scene): Promise<void> {
  const deadlineMs = Date.now() + settleMsMax;
  await pause(settleMs, undefined, { signal });
  while (observer.calmMs < calmMsMin && Date.now() < deadlineMs)
    await pause(500, undefined, { signal });
  if (observer.calmMs < calmMsMin) notes.push(`not settled ${settleMsMax / 1000} s after the lift`);
}

function toOutcome(scene: Scene, row: Row, isAfterLift: boolean): Outcome {
  const { recording } = scene.observer;
  const { startMs, failures, stopped, problems } = recording;
  const sick = (row.sick ?? ["worker"]).map((part) => scene[part].name);
  const isSick = ({ name }: { readonly name: string }): boolean => sick.includes(name);
  const toSeconds = (ms: number): number => Math.round(ms / 1000);
  const problem = [...problems.values()].find(({ node }) => sick.includes(node));
  return {
    failing: failures.filter(({ viaProxy }) => viaProxy).length,
    untilAllRun: recording.isShort ? Infinity : toSeconds(recording.lastShortMs - startMs),
    short: toSeconds(recording.shortMs),
    isAfterLift,
    restarted: stopped.length,
    restartedOnSick: stopped.filter(({ host }) => isSick(host)).length,
    meshFailing: failures.filter(({ viaMesh }) => !viaMesh.every(isSick)).length,
    meshFailingOnSick: failures.filter(({ viaMesh }) => viaMesh.some(isSick)).length,
    falseListing: toSeconds(recording.falseListingMs),
    untilProblem: problem && toSeconds(problem.atMs - startMs),
    notes: [
      ...scene.notes,
      ...[...problems].map(([text, { atMs }]) => `${toSeconds(atMs - startMs)} s: ${text}`),
    ],
  };
}
