// Records CPU and allocation profiles of the running process with V8's inspector. Profiles contain function and file
// names but no values. Heap snapshots are not offered because they would contain every secret.

import { Session } from "node:inspector/promises";
import { setTimeout as delay } from "node:timers/promises";
import { fieldOf } from "../json-fields.ts";
import { HttpRefusal, type Page } from "../net/http-listener.ts";

const secondsDefault = 30;
const secondsMax = 300;

type Kind = keyof typeof commands;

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
      for (const command of commands[kind].start) await session.post(command);
      await delay(seconds * 1000, undefined, { signal });
      const stopped: unknown = await session.post(commands[kind].stop);
      const profile = fieldOf(stopped, "profile");
      return { contentType: "application/json", text: JSON.stringify(profile) };
    } finally {
      session.disconnect();
      this.#isBusy = false;
    }
  }
}

/** The inspector's names for the two profilers' commands. */
const commands = {
  cpu: { start: ["Profiler.enable", "Profiler.start"], stop: "Profiler.stop" },
  heap: { start: ["HeapProfiler.startSampling"], stop: "HeapProfiler.stopSampling" },
} as const;
