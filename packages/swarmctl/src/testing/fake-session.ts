// A view session over the real store, with scripted queries and streams.
import { EventEmitter, once } from "node:events";
import type { DeepPartial, Node, Service, Task } from "@swarmkit/proto/types";
import type { Action } from "../view-model/actions.ts";
import type { QueryName, QueryRequest, QueryResult } from "../view-model/queries.ts";
import type {
  ActionPlan,
  ConsoleListener,
  ConsoleRequest,
  LogListener,
  LogRequest,
  Outcome,
  SearchRequest,
  TaskConsole,
  ViewSession,
} from "../view-model/session.ts";
import type { Verdict } from "../view-model/steps.ts";
import { ViewStore } from "../view-model/store.ts";
import type { ViewUpdate } from "../view-model/summaries.ts";
import { testNowMs } from "./builders.ts";
import { problemsOf, toListedSwarm } from "./view-builders.ts";

export interface FakeSwarm {
  readonly nodes?: readonly DeepPartial<Node>[];
  readonly services?: readonly DeepPartial<Service>[];
  readonly tasks?: readonly DeepPartial<Task>[];
}

export class FakeSession implements ViewSession {
  readonly store: ViewStore = new ViewStore();
  /** Such as `apply {"kind":…} v1` or `close logs`. */
  readonly calls: string[] = [];
  /** A query without an answer fails. */
  answers: {
    [Name in QueryName]?: (
      request: QueryRequest<Name>,
    ) => QueryResult<Name> | Promise<QueryResult<Name>>;
  } = {};
  logs: LogListener | undefined;
  readonly #listeners = new Set<(update: ViewUpdate) => void>();
  readonly #events = new EventEmitter();

  constructor(swarm: FakeSwarm = {}) {
    this.replace(swarm);
  }

  replace(swarm: FakeSwarm): void {
    const listed = toListedSwarm(swarm);
    this.store.reset(listed);
    this.store.setProblems(problemsOf(listed, testNowMs));
    this.flush();
  }

  flush(): void {
    const update = this.store.flush(testNowMs);
    if (update !== undefined) for (const listener of this.#listeners) listener(update);
  }

  async waitForCall(prefix: string): Promise<void> {
    while (!this.calls.some((call) => call.startsWith(prefix))) await once(this.#events, "call");
  }

  subscribe(listener: (update: ViewUpdate) => void): () => void {
    this.#record("subscribe");
    listener(this.store.snapshot());
    this.#listeners.add(listener);
    return () => {
      if (this.#listeners.delete(listener)) this.#record("unsubscribe");
    };
  }

  async query<Name extends QueryName>(
    name: Name,
    request: QueryRequest<Name>,
  ): Promise<Outcome<QueryResult<Name>>> {
    this.#record(`query ${name} ${JSON.stringify(request)}`);
    const value = await this.answers[name]?.(request);
    const failure = {
      what: `the ${name} request failed`,
      why: "the manager is too old",
      remedy: "upgrade it",
    };
    return value === undefined
      ? { ok: false, failure }
      : { ok: true, value: value as QueryResult<Name> };
  }

  async plan(action: Action): Promise<Outcome<ActionPlan>> {
    this.#record(`plan ${JSON.stringify(action)}`);
    const value: ActionPlan = {
      title: `Plan to ${action.kind}`,
      command: `swarmctl ${action.kind}`,
      steps: [
        { kind: "warning", text: "web.1 has local data" },
        {
          kind: "summary",
          text: "Tasks: 1 to move",
          tasks: [{ action: "move", task: "web.1", from: "a", to: "b" }],
        },
      ],
      isDestructive: false,
      basis: "v1",
    };
    return { ok: true, value };
  }

  async apply(action: Action, basis: string): Promise<Outcome<Verdict>> {
    this.#record(`apply ${JSON.stringify(action)} ${basis}`);
    return { ok: true, value: { kind: "verdict", tone: "ok", text: "Applied" } };
  }

  followLogs({ id }: LogRequest, listener: LogListener): () => void {
    this.logs = listener;
    this.#record(`logs ${id}`);
    return () => this.#record("close logs");
  }

  searchLogs({ text }: SearchRequest): () => void {
    this.#record(`search ${text}`);
    return () => this.#record("close search");
  }

  /** Echoes its input, and exits on a lone Ctrl-D. */
  openConsole({ taskId }: ConsoleRequest, { onData, onEnd }: ConsoleListener): TaskConsole {
    this.#record(`console ${taskId}`);
    return {
      write: (bytes) =>
        void (bytes.length === 1 && bytes[0] === 4
          ? onEnd({ ok: true, value: { exitCode: 7 } })
          : onData(bytes)),
      resize: ({ columns, rows }) => this.#record(`resize ${columns}x${rows}`),
      close: () => this.#record("close console"),
    };
  }

  #record(call: string): void {
    this.calls.push(call);
    this.#events.emit("call");
  }
}
