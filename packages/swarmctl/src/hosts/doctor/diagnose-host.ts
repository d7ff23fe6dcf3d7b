// Diagnoses this host for `doctor`, using its shell, its swarmd, the managers that swarmd knows, and the swarm state.

import { repositoryRecords } from "@swarmkit/spec/backups";
import { backupKey, backupRecords } from "@swarmkit/spec/local-data";
import { findCluster, findRecord, findResources } from "@swarmkit/spec/swarm-state";
import { CliError } from "../../base/errors.ts";
import { readSwarm } from "../../client/load-state.ts";
import type { NodeStatus } from "../../client/node-status.ts";
import { describeRpcError, hasStatus, RpcError } from "../../client/rpc-error.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { ManagerProbe } from "../../operations/command/world.ts";
import { listProblems } from "../../operations/list-problems.ts";
import { factMark, ownFactsScript } from "../facts/facts-script.ts";
import { type HostFacts, readHostFacts } from "../facts/host-facts.ts";
import { oldResticTest } from "../facts/installation-script.ts";
import { addressOf, checkFirewall, checkVrrp } from "./check-firewall.ts";
import { checkHost } from "./check-host.ts";
import { checkNode, type NodeSnapshot, type SwarmSnapshot } from "./check-node.ts";
import { hasJustFailed } from "./check-swarmd.ts";
import { sortFindings } from "./finding.ts";
import type { HostReport } from "./format-report.ts";

/** The most managers to probe. */
const managersMax = 7;
/** How long a manager without a leader may take to respond. An election takes a second or two. */
const leaderMsMax = 10_000;

export interface Diagnosis {
  readonly facts: HostFacts;
  readonly report: HostReport;
}

type DiagnosisContext = Pick<CommandContext, "client" | "findHost" | "now" | "pause">;

export async function diagnoseHost(context: DiagnosisContext): Promise<Diagnosis> {
  const host = await context.findHost();
  const [output, status] = await Promise.all([
    host.runScript(
      `${ownFactsScript}${oldResticTest} && report restic old\nhas restic || report restic no
! ls -d /run/swarmkit-vrrp-* >/dev/null 2>&1 || report vrrp yes\n`,
    ),
    context.client.findStatus(),
  ]);
  const facts = correctState(readHostFacts(output), status);
  const restic =
    (["no", "old"] as const).find((it) => output.includes(`${factMark}restic ${it}`)) ?? "yes";
  const ofHost = checkHost(facts).filter(({ subject }) => subject !== "installation");
  const [ofNode, isSwarmHidden, peers] =
    status === undefined ? [[], false] : await diagnoseNode(context, { facts, status }, restic);
  const unseen = [
    ...findSkippedChecks(facts),
    ...(isSwarmHidden ? ["the node's status in the swarm"] : []),
  ];
  // The host's own findings describe missing network support in more detail.
  const isLacking = ofHost.some(({ subject }) => subject === "kernel");
  const findings = sortFindings([
    ...ofHost,
    ...checkFirewall(facts, {
      isManager: facts.certificate?.role !== "worker",
      peers,
      settings: facts.listeners,
    }),
    ...(output.includes(`${factMark}vrrp yes`) ? checkVrrp(facts) : []),
    ...ofNode.filter(({ subject }) => !(isLacking && subject === "networks")),
  ]);
  const isBlocked = findings.some(({ weight }) => weight === "blocks");
  return {
    facts,
    report: { hostname: facts.hostname ?? "this host", isBlocked, findings, unseen },
  };
}

/** A swarmd that is in a swarm is running, however it was started. One in a crash loop is only briefly `active`. */
function correctState(facts: HostFacts, status: NodeStatus | undefined): HostFacts {
  const isJoining = status?.state === "joining" && !hasJustFailed(facts);
  if (status?.nodeId !== undefined || isJoining) {
    if (facts.swarmdState === "active") return facts;
    return { ...facts, swarmdState: "active", swarmdStartsAtBoot: undefined };
  }
  return facts.swarmdState === "active" ? { ...facts, swarmdState: "activating" } : facts;
}

async function diagnoseNode(
  context: DiagnosisContext,
  { facts, status }: { readonly facts: HostFacts; readonly status: NodeStatus },
  restic: NodeSnapshot["restic"],
): Promise<readonly [ReturnType<typeof checkNode>, boolean, readonly string[] | undefined]> {
  const host = await context.findHost();
  const isReady = status.state === "manager" && status.nodeId !== undefined;
  const [swarm, ...probes] = await Promise.all([
    isReady ? querySwarm(context) : ({ kind: "unseen" } as const),
    ...status.managers
      .slice(0, managersMax)
      .sort()
      .map(async (address) => [address, await host.probeManager(address)] as const),
  ]);
  const managers: ReadonlyMap<string, ManagerProbe> = new Map(probes);
  const findings = checkNode({ facts, status, restic, managers, swarm, nowMs: context.now() });
  const others =
    swarm.kind === "seen" ? swarm.nodes.filter(({ id }) => id !== status.nodeId) : undefined;
  return [findings, isReady && swarm.kind === "unseen", others?.map(addressOf)];
}

function isLeaderless(error: RpcError): boolean {
  const { kind } = describeRpcError(error, "doctor");
  return kind === "unavailable" && hasStatus(error, "UNAVAILABLE", "UNKNOWN");
}

async function querySwarm(context: DiagnosisContext): Promise<SwarmSnapshot> {
  const over = new AbortController();
  const late = context.pause(leaderMsMax, over.signal).then((): SwarmSnapshot => {
    return { kind: "leaderless" };
  });
  try {
    return await Promise.race([late, reportSwarm(context)]);
  } catch (error) {
    if (error instanceof RpcError) return { kind: isLeaderless(error) ? "leaderless" : "unseen" };
    if (error instanceof CliError) return { kind: "unseen" };
    throw error;
  } finally {
    over.abort();
  }
}

async function reportSwarm(context: DiagnosisContext): Promise<SwarmSnapshot> {
  const objects = await readSwarm(context.client, (state) => ({
    nodes: state.find("node", { by: "all" }),
    services: state.find("service", { by: "all" }),
    cluster: findCluster(state),
    backup: findRecord(state, backupRecords, backupKey),
    hasRepository: findResources(state, repositoryRecords).length > 0,
  }));
  return { kind: "seen", ...objects, problems: await listProblems(context) };
}

/** Lists the checks that were skipped because they need root, each as a phrase for the report. */
function findSkippedChecks(facts: HostFacts): readonly string[] {
  if (facts.userId === 0) return [];
  const { certificate, engineAnswers, hasIdentity, needsNoEngine, swarmdFailure, swarmdState } =
    facts;
  const isDown = swarmdState === "failed" || swarmdState === "activating";
  return [
    ...(engineAnswers === undefined && needsNoEngine !== true
      ? ["whether Docker Engine responds"]
      : []),
    ...(isDown && swarmdFailure === undefined ? ["why swarmd exited"] : []),
    ...(hasIdentity !== false && certificate === undefined ? ["the node's certificate"] : []),
    ...(facts.takenPorts?.some(({ program }) => program === undefined)
      ? ["which programs use the swarm's ports"]
      : []),
  ];
}
