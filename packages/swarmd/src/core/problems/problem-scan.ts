// Keeps the swarm's current problems. The scan notes what the detectors read for each subject, and a round examines only
// the subjects for which some of that has changed.

import type { Node } from "@swarmkit/proto/types";
import { isEqual } from "@swarmkit/spec";
import {
  type Examined,
  examine,
  listSubjects,
  type Problem,
  type SwarmFacts,
  toSwarmFacts,
} from "@swarmkit/spec/problems";
import { showGateway, toVisibleView } from "../access/read-rules.ts";
import type { RequestScope } from "../access/scope.ts";
import { describeGateway } from "../gateway/gateway-status.ts";
import type { Millis } from "../lib/time.ts";
import { type ClusterMember, withManagerStatus } from "../model/cluster-member.ts";
import { groupRecords } from "../records/node-groups.ts";
import { listRecords } from "../records/records.ts";
import type { Query, ReadView, StoreEvent, TableName } from "../store/types.ts";

/** Some problems begin or end without an event, such as an expiring certificate. */
const refreshIntervalMs = 10_000;
/** A round pauses after this many objects and slots, so that it delays no heartbeat. */
const workPerStepMax = 4000;
/** After more changes, the next round examines everything. */
const changedTopicsMax = 100_000;

/** For notifications. An undecided problem neither opens nor closes. */
export type Verdict = Problem | "undecided";

export class ProblemScan {
  #results = new Map<string, { readonly found: Examined; readonly topics: readonly string[] }>();
  /** Undefined if everything must be examined. */
  #changed: Set<string> | undefined;
  #round: Generator<void, void> | undefined;
  #members: readonly ClusterMember[] = [];
  #refreshAt: Millis = 0;
  #topics = new Set<string>();
  #work = 0;
  #user: { readonly scope: RequestScope; readonly subjects: readonly string[] } | undefined;

  /** As of the latest complete round. */
  get problems(): readonly Problem[] {
    return this.#listFound().flatMap((found) => ("problem" in found ? found.problem : []));
  }

  /** Returns a scan that explains the current problems again, from only what a viewer or deployer may read. */
  forUser(scope: RequestScope): ProblemScan {
    const scan = new ProblemScan();
    const troubled = [...this.#results].filter(([, { found }]) =>
      found.some((it) => "problem" in it),
    );
    scan.#user = { scope, subjects: troubled.map(([subject]) => subject) };
    return scan;
  }

  mark(event: StoreEvent): void {
    if (this.#changed === undefined) return;
    for (const topic of topicsOfEvent(event)) this.#changed.add(topic);
    if (this.#changed.size > changedTopicsMax || changesNode(event)) this.#changed = undefined;
  }

  /** Returns the verdicts by ID, or undefined if the round needs another step. A round keeps the arguments of its first step. */
  step(
    view: ReadView,
    now: Millis,
    wallNow: Millis,
    members: readonly ClusterMember[] = [],
  ): ReadonlyMap<string, Verdict> | undefined {
    this.#round ??= this.#run(view, now, wallNow, members);
    this.#work = 0;
    while (!this.#round.next().done) if (this.#work++ > workPerStepMax) return undefined;
    this.#round = undefined;
    // The IDs become the names of records, which ignore case.
    return new Map(
      this.#listFound().map((found): [string, Verdict] => {
        if ("undecided" in found) return [found.undecided.toLowerCase(), "undecided"];
        if ("unlisted" in found) return [found.unlisted.id.toLowerCase(), found.unlisted];
        return [found.problem.id.toLowerCase(), found.isQuiet ? "undecided" : found.problem];
      }),
    );
  }

  *#run(
    view: ReadView,
    now: Millis,
    wallNow: Millis,
    members: readonly ClusterMember[],
  ): Generator<void, void> {
    // Reachability is not in the store, so no event announces a change.
    const changed = isEqual(members, this.#members) ? this.#changed : undefined;
    const isRefresh = now >= this.#refreshAt;
    if (isRefresh) this.#refreshAt = now + refreshIntervalMs;
    else if (changed?.size === 0) return;
    this.#members = members;
    this.#changed = new Set();
    const facts = this.#toFacts(view, wallNow);
    const results = new Map();
    for (const subject of this.#user?.subjects ?? listSubjects(facts)) {
      const old = this.#results.get(subject);
      const isDue = isRefresh && (subject.startsWith("swarm/") || old?.found.length !== 0);
      if (old && changed && !isDue && !old.topics.some((topic) => changed.has(topic))) {
        results.set(subject, old);
        continue;
      }
      // Redacting the tasks of a large service in one query would take too long.
      const serviceId = subject.replace("service/", "");
      for (const { id } of this.#user ? view.find("task", { by: "service", serviceId }) : [])
        yield void facts.state.get("task", id);
      this.#topics = new Set();
      results.set(subject, { found: yield* examine(subject, facts), topics: [...this.#topics] });
      yield;
    }
    this.#results = results;
  }

  #toFacts(view: ReadView, nowMs: Millis): SwarmFacts {
    const scope = this.#user?.scope;
    const state = this.#track(scope ? toVisibleView(scope) : view);
    const isPartial = scope?.user.role === "deployer";
    return toSwarmFacts({
      state,
      nowMs,
      isPartial,
      wholeState: this.#track(view),
      nodes: view.find("node", { by: "all" }).map((node) => withManagerStatus(node, this.#members)),
      listNodeGroups: () => [...listRecords(state, groupRecords).values()],
      listCertificates: () => {
        const whole = describeGateway(this.#track(view), nowMs, { countsBackends: false });
        const { certificates, serviceId } = isPartial ? showGateway(whole, scope) : whole;
        return serviceId === "" ? [] : certificates;
      },
    });
  }

  #track(view: ReadView): ReadView {
    return {
      count: (table) => view.count(table),
      get: (table, id) => {
        this.#topics.add(table === "service" ? `service/${id}` : table);
        return view.get(table, id);
      },
      find: (table, query) => {
        const objects = view.find(table, query);
        this.#topics.add(topicOfQuery(table, query));
        this.#work += objects.length;
        return objects;
      },
    };
  }

  #listFound(): Examined {
    return [...this.#results.values()].flatMap(({ found }) => found);
  }
}

/** Every event that changes the query's result has this topic. */
function topicOfQuery(table: TableName, query: Query<TableName>): string {
  if (table === "task" && "serviceId" in query) return `task/${query.serviceId}`;
  if (table === "task" && "nodeId" in query) return `task/${query.nodeId}`;
  if (table !== "resource") return table;
  if (query.by === "name") return `resource/${query.name.toLowerCase()}`;
  const prefix = query.by === "name-prefix" ? query.prefix.toLowerCase() : "";
  return `resource/${prefix}`.replace(/\/[^/]*$/, "");
}

function topicsOfEvent({ object, table }: StoreEvent): readonly string[] {
  if (table === "task") return [table, `task/${object.serviceId}`, `task/${object.nodeId}`];
  if (table !== "resource") return [table, `${table}/${object.id}`];
  const parts = [table, ...object.annotations.name.toLowerCase().split("/")];
  return parts.map((_, index) => parts.slice(0, index + 1).join("/"));
}

/** Every subject depends on the nodes, but not on their network attachments, which change with their tasks. */
function changesNode(event: StoreEvent): boolean {
  if (event.table !== "node") return false;
  const strip = ({ attachment, attachments, meta, ...rest }: Node): object => rest;
  return event.kind !== "update" || !isEqual(strip(event.old), strip(event.object));
}
