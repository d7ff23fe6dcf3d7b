import type { Node } from "@swarmkit/proto/types";
import { stopReasonOf } from "../../fitness/index.ts";
import {
  findFloatingIp,
  hasAddress,
  listReports,
  type NodeReport,
  unheardHolder,
} from "../../floating-ip.ts";
import { nameSome } from "../../parse/name-some.ts";
import { advise, type Remedy } from "../../text/action.ts";
import { nodeName } from "../../text/names.ts";
import { toMs } from "../../text/time.ts";
import { wireTexts } from "../../text/wire-texts.ts";
import { type Detection, type Verdicts, warning } from "../problem.ts";
import type { SwarmFacts } from "../swarm-facts.ts";

type Code = "floating-ip-unheld" | "floating-ip-conflict" | "floating-ip-degraded";

/** A holder that has lost power keeps its report until the leader finds it down, and an executable may run this long. */
const takeoverMs = 30_000;

export function detectFloatingIp({ isPartial, nodes, nowMs, state }: SwarmFacts): Verdicts<Code> {
  const address = isPartial ? "" : findFloatingIp(state);
  const found = address === "" ? undefined : judgeFloatingIp(address, nodes);
  if (found?.severity !== "error") return found ? [found] : [];
  const isRecent = listReports(nodes).some(
    (it) => hasAddress(it) && !it.problem && nowMs - toMs(it.node.meta.updatedAt) < takeoverMs,
  );
  return [isRecent ? { undecided: `${found.code}/${address}` } : found];
}

/** Returns undefined unless a host that the managers cannot reach may hold the address. */
function explainUnheld(
  reports: readonly NodeReport[],
  lost: readonly NodeReport[],
): { readonly text: string; readonly why?: string; readonly remedy: string } | undefined {
  const claimant = lost.find(({ source }) => reports.some(({ holder }) => holder === source));
  if (claimant !== undefined) {
    const name = nodeName(claimant.node);
    return {
      text: "is on a node that is down",
      why: `${name} is down for the managers, but tells the other candidates that it holds the address`,
      remedy: `if clients cannot connect, power ${name} off; otherwise, repair its connection to the managers`,
    };
  }
  if (reports.some(({ problem }) => wireTexts.addressLeft.parse(problem))) {
    const remedy =
      "repair the network between the nodes; if clients cannot connect, power off the host with that MAC address ('ip link' shows it)";
    return { text: "is on a host that is cut off", remedy };
  }
  if (lost.length === 0) return undefined;
  const remedy = `check the power of ${nameNodes(lost)}, and the network between the nodes`;
  return { text: "is on no node that the managers reach", remedy };
}

/** Returns the most serious problem. */
export function judgeFloatingIp(
  address: string,
  nodes: readonly Node[],
): Detection<Code> | undefined {
  const live = nodes.filter(({ status }) => status.state !== "DOWN");
  const reports = listReports(live).filter((report) => report.address === address);
  const holders = reports.filter(hasAddress);
  const found = (code: Code, text: string, why: string, advice: Remedy): Detection<Code> => ({
    ...warning(code, "swarm", address, `The floating IP ${address} ${text}`, { why, ...advice }),
    severity: code === "floating-ip-degraded" ? "warning" : "error",
  });
  const obstacles = describeProblems(reports) || "no candidate is ready";
  const installed = reports.filter(({ problem }) => !wireTexts.keepalivedMissing.parse(problem));
  const candidateRemedy =
    installed.length < Math.min(2, live.length)
      ? "install keepalived on at least two nodes ('swarmctl up' does on managers), and use an unused address of their subnet"
      : "use an unused address of the nodes' subnet";
  if (holders.length === 0) {
    const lost = listReports(nodes).filter((it) => it.source && !live.includes(it.node));
    const {
      remedy,
      text,
      why = obstacles,
    } = explainUnheld(reports, lost) ?? {
      text: "is on no node",
      remedy: candidateRemedy,
    };
    return found("floating-ip-unheld", text, why, { remedy });
  }
  if (holders.length > 1) {
    const why = `${nameNodes(holders)} do not receive each other's VRRP packets`;
    const remedy =
      "allow IP protocol 112 and UDP port 791 between the nodes, in every firewall and security group; if your cloud has no such rule, use an address on an unfiltered private network, or a load balancer";
    return found("floating-ip-conflict", "is on several nodes", why, { remedy });
  }
  if (holders[0]?.role === "elected") {
    const remedy = "check the address, and the takeover executable's messages in swarmd's log";
    return found("floating-ip-unheld", "is routed to no node", obstacles, { remedy });
  }
  const hasStandby = reports.some(({ role, unfit }) => role === "standby" && unfit === "");
  const failing = reports.filter(
    (it) => it.source && (it.problem || (it.unfit && (it.role === "holder" || !hasStandby))),
  );
  if (failing.length > 0) {
    const advice = failing.map(toRemedy);
    const remedy = [...new Set(advice.map((it) => it.remedy))].join("; ");
    return found("floating-ip-degraded", "is at risk", describeProblems(failing), {
      ...advice[0],
      remedy,
    });
  }
  const deaf = listDeaf(reports, holders);
  if (deaf.length > 0) {
    const why = `the holder's heartbeats do not reach ${nameNodes(deaf)}, so a cut between two hosts can give the address two holders`;
    const remedy = "allow UDP port 791 between the nodes, in every firewall and security group";
    return found("floating-ip-degraded", "is at risk", why, { remedy });
  }
  if (live.length === 1 || hasStandby) return undefined;
  return found("floating-ip-degraded", "cannot fail over", obstacles, { remedy: candidateRemedy });
}

/** Returns the standbys that hear nothing of a holder that sends heartbeats. */
function listDeaf(
  reports: readonly NodeReport[],
  holders: readonly NodeReport[],
): readonly NodeReport[] {
  const isSending = holders.some(
    ({ holder, node }) => holder !== "" && node.status.state === "READY" && !stopReasonOf(node),
  );
  return isSending ? reports.filter(({ holder }) => holder === unheardHolder) : [];
}

function toRemedy({ node, problem }: NodeReport): Remedy {
  return problem === "" && node.spec.availability === "DRAIN"
    ? advise({ kind: "activate", name: nodeName(node) }, (it) => `run ${it}, or add a candidate`)
    : { remedy: "fix the cause on those hosts" };
}

function describeProblems(reports: readonly NodeReport[]): string {
  return [...Map.groupBy(reports, ({ problem, unfit }) => problem || unfit)]
    .flatMap(([problem, alike]) => (problem === "" ? [] : `${nameNodes(alike)}: ${problem}`))
    .join("; ");
}

function nameNodes(reports: readonly NodeReport[]): string {
  return nameSome(reports.map(({ node }) => nodeName(node)));
}
