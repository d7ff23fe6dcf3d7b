// The I/O of node groups: provider calls, dry runs, and requests for volume reports.

import type { CreateNodeGroupRequest } from "@swarmkit/proto/types";
import { listDataOn } from "@swarmkit/spec/data-model";
import type { IdSource } from "../../../core/lib/ids.ts";
import { type Outcome, refuse } from "../../../core/lib/outcome.ts";
import type { Millis } from "../../../core/lib/time.ts";
import { hostOf, proxiesEngine } from "../../../core/model/engine-support.ts";
import { planCapacity } from "../../../core/node-groups/capacity-plan.ts";
import type {
  CapacityJob,
  GroupJob,
  GroupResult,
  ProviderJob,
  ReportJob,
} from "../../../core/node-groups/jobs.ts";
import { createNodeGroup, toGroup } from "../../../core/node-groups/requests.ts";
import { Planner } from "../../../core/plan/planner.ts";
import type { Clock } from "../../base/clock.ts";
import type { Logger } from "../../base/log.ts";
import { messageOf } from "../../base/message-of.ts";
import { runInSlices } from "../../base/take-turn.ts";
import type { SecurityConfig } from "../../identity/security-config.ts";
import { type CallNode, isModifiedCopy, NodeVolumes } from "../local-data/node-volumes.ts";
import type { StoreClient } from "../store/store-client.ts";
import { runProvider } from "./run-provider.ts";

const jobMsMax: Millis = 60_000;
/** Inspecting any volume, even one that does not exist, makes a node report them all. */
const reportCall = { volume: "swarmkit.report", operation: "inspect" } as const;

export interface NodeGroupApiOptions {
  readonly store: StoreClient;
  readonly security: SecurityConfig;
  readonly clock: Clock;
  readonly ids: IdSource;
  readonly log: Logger;
  readonly providerDirectory: string;
  readonly managers: () => readonly { readonly addr: string }[];
  readonly callNode: CallNode;
}

export class NodeGroupApi {
  readonly #options: NodeGroupApiOptions;

  constructor(options: NodeGroupApiOptions) {
    this.#options = options;
  }

  async create(
    request: CreateNodeGroupRequest,
    author: string,
    signal: AbortSignal,
  ): Promise<Outcome<object>> {
    const group = toGroup(request, this.#options.ids());
    if (!group.ok) return group;
    const { error } = await this.#callProvider({ kind: "list", group: group.value }, signal);
    if (error !== undefined)
      return refuse(
        "failed-precondition",
        `${error}; check the options, and that the provider works on every manager`,
      );
    return await this.#options.store.write((tx) => createNodeGroup(group.value, tx), author);
  }

  async perform(job: GroupJob, term: AbortSignal): Promise<GroupResult> {
    const { clock, log } = this.#options;
    const timeout = new AbortController();
    const cancelTimer = clock.setTimer(clock.now() + jobMsMax, () =>
      timeout.abort(new Error("timed out")),
    );
    const fields = {
      group: job.group.name,
      job: job.kind,
      ...("name" in job && { machine: job.name }),
    };
    let work: Promise<GroupResult>;
    if (job.kind === "report")
      work = this.#requestReport(job, AbortSignal.any([term, timeout.signal]));
    else if (job.kind === "grow" || job.kind === "shrink")
      work = this.#plan(job, AbortSignal.any([term, timeout.signal]));
    else work = this.#callProvider(job, term);
    if (job.kind === "create" || job.kind === "delete")
      log.info("calling the node group's provider", fields);
    const result = await work.catch((error: unknown) => ({ error: messageOf(error) }));
    cancelTimer();
    if (result.error !== undefined && !term.aborted)
      log.warn("a node group's job failed", { ...fields, reason: result.error });
    return result;
  }

  #callProvider(job: ProviderJob, signal: AbortSignal): Promise<GroupResult> {
    const { clock, providerDirectory: directory, security, store } = this.#options;
    const { nodeId, organization: clusterId } = security.identity;
    const hostname = store.view().get("node", nodeId)?.description?.hostname ?? nodeId;
    const managers = this.#options.managers().map(({ addr }) => addr);
    return runProvider(job, { clock, directory, clusterId, hostname, managers }, signal);
  }

  async #requestReport({ node }: ReportJob, signal: AbortSignal): Promise<GroupResult> {
    const { callNode, store } = this.#options;
    if (node.status.state !== "READY" || !proxiesEngine(node)) return {};
    await new NodeVolumes(callNode, { nodeId: node.id, hostname: hostOf(node) }).ask(
      reportCall,
      signal,
    );
    for (const copy of listDataOn(store.view(), node.id).volumes) {
      if (await isModifiedCopy(callNode, node, copy, signal)) return { names: [copy.name] };
    }
    return {};
  }

  async #plan(job: CapacityJob, signal: AbortSignal): Promise<GroupResult> {
    const { clock, ids, store } = this.#options;
    const fork = await store.fork();
    if (!fork.ok) return { error: fork.message };
    const planner = new Planner(fork.value, { ids, now: clock.now(), serviceIds: [] });
    const names = await runInSlices(planCapacity(planner, job), signal);
    return names === undefined ? { error: "the dry run took too long" } : { names };
  }
}
