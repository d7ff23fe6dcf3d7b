// Everything that a user interface can read and do. `top` calls it in process, and the page over a WebSocket.
// All arguments and results survive JSON, except listeners and the console's bytes. No promise rejects.

import type { ErrorParts } from "../base/errors.ts";
import type { Action } from "./actions.ts";
import type { ProjectBase } from "./areas/project.ts";
import type { QueryName, QueryRequest, QueryResult } from "./queries.ts";
import type { Step, Verdict } from "./steps.ts";
import type { ViewUpdate } from "./summaries.ts";

export interface Failure extends ErrorParts {
  /** Nothing has gone wrong: the request changes nothing, or needs other inputs. */
  readonly isHarmless?: boolean;
  /** What a plan has reported before it failed, such as further errors. */
  readonly steps?: readonly Step[];
  /** The state in which a failed deployment has left the project. Its draft continues from there. */
  readonly base?: ProjectBase | undefined;
}

export type Outcome<Value> =
  { readonly ok: true; readonly value: Value } | { readonly ok: false; readonly failure: Failure };

export interface ActionPlan {
  /** Such as "Scale web from 2 to 5 replicas". */
  readonly title: string;
  /** The equivalent command line. Empty if no command does the same. */
  readonly command: string;
  readonly steps: readonly Step[];
  /** Whether it removes a service, or separates tasks from their data. */
  readonly isDestructive: boolean;
  /** Identifies the configuration that was planned against, and the risks that applying the plan accepts. */
  readonly basis: string;
}

export interface LogRequest {
  readonly kind: "service" | "task" | "stack";
  /** For a stack, its name. */
  readonly id: string;
  /** One container of a pod. All by default. */
  readonly container?: string | undefined;
  /** The number of earlier lines of each task. */
  readonly tail: number;
}

export interface SearchRequest extends Omit<LogRequest, "tail"> {
  /** Literal text that a line must contain, in any case. */
  readonly text: string;
  /** Inclusive, in Unix milliseconds. */
  readonly since?: number | undefined;
  readonly until?: number | undefined;
  /** Limits the result to the last matches of each task. */
  readonly tail?: number;
}

export interface SearchReport {
  /** The logs that were not searched, such as those of a node that did not answer. */
  readonly gaps: readonly string[];
}

export interface LogLine {
  readonly at: number;
  readonly taskId: string;
  /** Such as `web.1`, or `web.1/nginx` in a pod. */
  readonly task: string;
  readonly stream: "stdout" | "stderr";
  /** Without the newline. It may contain escape sequences. */
  readonly text: string;
}

export interface StreamListener<Data, Result> {
  /** If it returns a promise, the stream waits for it. */
  readonly onData: (data: Data) => void | Promise<void>;
  /** Called once, unless the caller has closed the stream. */
  readonly onEnd: (outcome: Outcome<Result>) => void;
}

export type LogListener = StreamListener<readonly LogLine[], null>;
export type SearchListener = StreamListener<readonly LogLine[], SearchReport>;
export type ConsoleListener = StreamListener<Uint8Array, { readonly exitCode: number }>;

export interface ConsoleSize {
  readonly columns: number;
  readonly rows: number;
}

export interface ConsoleRequest extends ConsoleSize {
  readonly taskId: string;
  /** The main container by default. */
  readonly container?: string | undefined;
}

export interface TaskConsole {
  write(bytes: Uint8Array): void;
  resize(size: ConsoleSize): void;
  close(): void;
}

export interface ViewSession {
  /** Sends a snapshot, then at most ten updates a second, which may be snapshots too. Returns a stop function. */
  subscribe(listener: (update: ViewUpdate) => void): () => void;
  query<Name extends QueryName>(
    name: Name,
    request: QueryRequest<Name>,
  ): Promise<Outcome<QueryResult<Name>>>;
  /** Changes nothing. */
  plan(action: Action): Promise<Outcome<ActionPlan>>;
  /**
   * Fails if the configuration is no longer the plan's `basis`, because the user has then confirmed something else.
   * With `onStep`, it follows the change to its outcome. Otherwise, it resolves once the managers have accepted it.
   */
  apply(action: Action, basis: string, onStep?: (step: Step) => void): Promise<Outcome<Verdict>>;
  /** Returns a stop function. */
  followLogs(request: LogRequest, listener: LogListener): () => void;
  /** Includes removed tasks, cron runs and hooks. The lines arrive task by task. Returns a stop function. */
  searchLogs(request: SearchRequest, listener: SearchListener): () => void;
  /** Runs bash, or else sh, on a pseudo-terminal in the task's container. */
  openConsole(request: ConsoleRequest, listener: ConsoleListener): TaskConsole;
}
