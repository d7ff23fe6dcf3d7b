// The flags that every command accepts.
import { accept, parseDuration, refuse } from "@swarmkit/spec/parse";
import { noComma } from "../../base/parse/commas.ts";
import { parseSocketPath } from "../../base/parse/socket-path.ts";
import { parseName } from "../../base/parse/text.ts";
import { type ManagerPlace, parseManagerPlace } from "../../client/ssh/manager-place.ts";
import { timeoutMsMax } from "../../client/timeout.ts";
import type { FlagRecords } from "./define-command.ts";

export interface GlobalFlags {
  readonly socket: string;
  readonly host: ManagerPlace;
  readonly context: string;
  readonly noResolve: boolean;
  readonly acceptRisk: readonly string[];
  readonly debug: boolean;
  readonly timeout: number;
}

/** Long enough for a manager to wait for a leader election. */
export const defaultTimeoutMs = 60_000;

export const globalFlags: FlagRecords<GlobalFlags> = {
  socket: {
    kind: "value",
    short: "s",
    placeholder: "path",
    summary: "path of swarmd's socket (default $SWARM_SOCKET or /var/run/swarmd.sock)",
    parse: parseSocketPath,
  },
  host: {
    kind: "value",
    short: "H",
    placeholder: "url",
    summary: "manager to connect to, such as ssh://me@manager (default $SWARM_HOST or the context)",
    parse: parseManagerPlace,
  },
  context: {
    kind: "value",
    placeholder: "name",
    summary: "context to use (default $SWARM_CONTEXT or the current context)",
    completes: "context",
    parse: parseName,
  },
  noResolve: { kind: "switch", short: "n", summary: "show IDs instead of names" },
  timeout: {
    kind: "value",
    placeholder: "duration",
    summary: "how long to wait for a response (default 60s) or for tasks to start (no limit)",
    parse: (text) => {
      const duration = parseDuration(text);
      if (!duration.ok) return duration;
      const timeoutMs = duration.value.seconds * 1000 + duration.value.nanos / 1e6;
      return timeoutMs >= 1 && timeoutMs <= timeoutMsMax
        ? accept(timeoutMs)
        : refuse("it is out of range", "use at least 1ms and less than 27h");
    },
  },
  acceptRisk: {
    kind: "list",
    placeholder: "name",
    summary: "accept a risk to data, by the name that the refusal gives",
    commas: noComma,
    parse: (names) => accept(names),
  },
  debug: { kind: "switch", short: "D", summary: "show debug details for errors" },
};
