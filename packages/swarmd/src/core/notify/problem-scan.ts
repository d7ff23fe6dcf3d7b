// Keeps the swarm's current problems. Events only mark their subjects, and a round examines what has been marked.

import { isEqual } from "@swarmkit/spec";
import { autoscaleRecords } from "@swarmkit/spec/autoscale";
import { backupRecordKinds } from "@swarmkit/spec/backups";
import { resourceKinds } from "@swarmkit/spec/labels";
import { moveRecords } from "@swarmkit/spec/local-data";
import { cronRecords, ownerIdOf, runRecords } from "@swarmkit/spec/releases";
import type { Millis } from "../lib/time.ts";
import type { ClusterMember } from "../model/cluster-member.ts";
import { changedKey } from "../records/records.ts";
import type { ReadView, StoreEvent } from "../store/types.ts";
import { ProblemFinder, type Verdict, type Verdicts } from "./find-problems.ts";

/** Some problems begin or end without an event, such as an expiring certificate. */
const refreshIntervalMs = 30_000;
/** A round pauses after this many tasks, so that it delays no heartbeat. */
const tasksPerStepMax = 2000;
const backupKinds: ReadonlySet<string> = new Set([
  resourceKinds.backup,
  ...backupRecordKinds.map(({ kind }) => kind),
]);

export class ProblemScan {
  /** By subject: `node/ID`, `service/ID`, `outage`, `node-groups`, `backups` or `certificates`. Healthy subjects have no entry. */
  readonly #verdicts = new Map<string, Verdicts>();
  readonly #marked = new Set<string>();
  /** The subjects that the current round has yet to examine. */
  #round: string[] = [];
  #members: readonly ClusterMember[] = [];
  #areAllMarked = true;
  #refreshAt: Millis = 0;

  mark(event: StoreEvent, view: ReadView): void {
    const markService = (id: string | undefined): void => {
      const spec = id ? view.get("service", id)?.spec : undefined;
      if (id) this.#marked.add(`service/${(spec && ownerIdOf(spec)) ?? id}`);
    };
    if (event.table === "task") markService(event.object.serviceId);
    else if (event.table === "service") markService(event.object.id);
    else if (event.table === "cluster") this.#marked.add("backups");
    else if (event.table === "node") {
      const { description, id, spec, status } = event.object;
      const old = event.kind === "update" ? event.old : undefined;
      this.#marked.add(`node/${id}`);
      if (old?.status.message !== status.message) this.#marked.add("outage");
      // Any global service may gain or lose its only node.
      this.#areAllMarked ||= !isEqual(
        [old?.status.state, old?.spec, old?.description],
        [status.state, spec, description],
      );
    } else if (event.table === "resource") {
      if (backupKinds.has(event.object.kind)) this.#marked.add("backups");
      if (event.object.kind === resourceKinds.certificate) this.#marked.add("certificates");
      if (event.object.kind === resourceKinds.nodeGroup) this.#marked.add("node-groups");
      if (event.object.kind === moveRecords.kind) {
        const { serviceId, sourceId } = moveRecords.read(event.object);
        this.#marked.add(`node/${sourceId}`);
        markService(serviceId);
      }
      markService(
        changedKey(event, autoscaleRecords) ??
          changedKey(event, cronRecords) ??
          changedKey(event, runRecords)?.split("/")[0],
      );
    }
  }

  /** Returns the problems by key once a round is complete, or undefined if it needs another step. */
  step(
    view: ReadView,
    now: Millis,
    wallNow: Millis,
    members: readonly ClusterMember[] = [],
  ): ReadonlyMap<string, Verdict> | undefined {
    // Reachability is not in the store, so no event announces a change.
    if (!isEqual(members, this.#members))
      for (const { nodeId } of [...members, ...this.#members]) this.#marked.add(`node/${nodeId}`);
    this.#members = members;
    if (this.#round.length === 0) this.#startRound(view, now);
    const finder = new ProblemFinder(view, wallNow, members);
    while (this.#round.length > 0) {
      if (finder.visitedCount++ > tasksPerStepMax) return undefined;
      const subject = this.#round.pop() ?? "";
      const verdicts = examine(finder, subject);
      if (Object.values(verdicts).some(Boolean)) this.#verdicts.set(subject, verdicts);
      else this.#verdicts.delete(subject);
    }
    const entries = [...this.#verdicts.values()].flatMap((verdicts) => Object.entries(verdicts));
    // The keys become the names of records, which ignore case.
    return new Map(
      entries.flatMap(([key, verdict]) => (verdict ? [[key.toLowerCase(), verdict]] : [])),
    );
  }

  #startRound(view: ReadView, now: Millis): void {
    if (now >= this.#refreshAt) {
      this.#refreshAt = now + refreshIntervalMs;
      for (const subject of [
        "outage",
        "node-groups",
        "backups",
        "certificates",
        ...this.#verdicts.keys(),
      ])
        this.#marked.add(subject);
    }
    for (const table of this.#areAllMarked ? (["node", "service"] as const) : [])
      for (const { id } of view.find(table, { by: "all" })) this.#marked.add(`${table}/${id}`);
    this.#areAllMarked = false;
    this.#round = [...this.#marked];
    this.#marked.clear();
  }
}

function examine(finder: ProblemFinder, subject: string): Verdicts {
  const [kind, id = ""] = subject.split("/");
  if (kind === "node") return finder.ofNode(id);
  if (kind === "service") return finder.ofService(id);
  if (kind === "outage") return finder.ofOutage();
  if (kind === "node-groups") return finder.ofNodeGroups();
  return kind === "backups" ? finder.ofBackups() : finder.ofCertificates();
}
