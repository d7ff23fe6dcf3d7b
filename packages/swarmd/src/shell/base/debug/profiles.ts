// Records CPU and allocation profiles of the running process with V8's inspector. Profiles contain function and file
// names but no values. Heap snapshots are not offered because they would contain every secret.
import { Session } from "node:inspector/promises";
import { setTimeout as delay } from "node:timers/promises";
import { HttpRefusal, type Page } from "../http-listener.ts";

const secondsDefault = 30;
const secondsMax = 300;

type Kind = "cpu" | "heap";

export class Profiler {
  #isBusy = false;

  /** Records for the query's `seconds` (default 30). Only one profile is recorded at a time. */
  async record(kind: Kind, query: URLSearchParams, signal: AbortSignal): Promise<Page> {
    const seconds = Number(query.get("seconds") ?? secondsDefault);
    if (!(seconds > 0 && seconds <= secondsMax)) {
      throw new HttpRefusal(400, `seconds must be greater than 0 and at most ${secondsMax}`);
    }
    if (this.#isBusy)
      throw new HttpRefusal(409, "another profile is being recorded: try again later");
    this.#isBusy = true;
    const session = new Session();
    session.connect();
    try {
      const profile = await record[kind](session, () =>
        delay(seconds * 1000, undefined, { signal }),
      );
      return { contentType: "application/json", text: JSON.stringify(profile) };
    } finally {
      session.disconnect();
      this.#isBusy = false;
    }
  }
}

const record = {
  async cpu(session: Session, pass: () => Promise<unknown>): Promise<unknown> {
    await session.post("Profiler.enable");
    await session.post("Profiler.start");
    await pass();
    return (await session.post("Profiler.stop")).profile;
  },
  async heap(session: Session, pass: () => Promise<unknown>): Promise<unknown> {
    await session.post("HeapProfiler.startSampling");
    await pass();
    return (await session.post("HeapProfiler.stopSampling")).profile;
  },
} as const satisfies Readonly<
  Record<Kind, (session: Session, pass: () => Promise<unknown>) => Promise<unknown>>
>;
