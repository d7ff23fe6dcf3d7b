import { getCodec } from "@swarmkit/proto";
import type { Node, Resource } from "@swarmkit/proto/types";
import { currentKey, lineageRecords } from "@swarmkit/spec/backups";
import { hostFaultKinds } from "@swarmkit/spec/fitness";
import { floatingIpPolicy } from "@swarmkit/spec/floating-ip";
import { gatewayLabels, gatewayName } from "@swarmkit/spec/gateway";
import { unhealthyMessage } from "@swarmkit/spec/health";
import { reportedLabels } from "@swarmkit/spec/labels";
import { withPolicy } from "@swarmkit/spec/policies";
import { judgeFloatingIp } from "@swarmkit/spec/problems";
import { toSwarmState } from "@swarmkit/spec/swarm-state";
import { expect, test } from "vitest";
import { aCluster, aNode, aTask } from "../../testing/builders.ts";
import { listSeeds } from "../../testing/seeds.ts";
import { createPrng } from "../lib/prng.ts";
import type { ReadView } from "../store/types.ts";
import {
  chooseLink,
  chooseStep,
  departureMs,
  judgeServing,
  PeerList,
  peersMax,
  silencePenalty,
  TakeoverSchedule,
  toPriority,
  worstGrade,
} from "./election.ts";
import { planFloatingIp } from "./plan.ts";

const address = "192.0.2.100";

function reporting(number: number, report: object, role: Node["role"] = "WORKER"): Node {
  const text = JSON.stringify({ address, source: `192.0.2.${number}`, ...report });
  return aNode({
    id: `n${number}`,
    role,
    description: { engine: { labels: { [reportedLabels.floatingIp]: text } } },
  });
}

function plan(node: readonly Node[], resource: readonly Resource[] = []) {
  const cluster = [{ ...aCluster(), spec: withPolicy(aCluster().spec, floatingIpPolicy, address) }];
  return planFloatingIp(toSwarmState({ cluster, node, resource }) as ReadView);
}

test("a standby preempts exactly the holders of a worse grade, and silent ones of its own", () => {
  const grades = [...Array(worstGrade + 1).keys()].reverse();
  expect(toPriority(0, "holder")).toBeLessThan(254);
  expect(toPriority(worstGrade, "holder") - silencePenalty).toBeGreaterThan(0);
  for (const [held, holderGrade] of grades.entries()) {
    for (const [own, grade] of grades.entries()) {
      for (let rank = 0; rank < peersMax; rank++) {
        const holder = toPriority(holderGrade, "holder");
        expect(toPriority(grade, rank) > holder).toBe(own > held);
        expect(toPriority(grade, rank) > holder - silencePenalty).toBe(own >= held);
      }
    }
  }
});

test.each(listSeeds("1+30"))(
  "no node runs before the holder advertises to it (seed %i)",
  (seed) => {
    const prng = createPrng(seed);
    const numbers = Array.from({ length: 2 + Math.floor(prng() * 20) }, (_, index) => index + 1);
    const holder = numbers.length;
    const known = numbers
      .filter((it) => it === holder || prng() < 0.4)
      .map((it) => `192.0.2.${it}`);
    const held = { role: "holder", peers: known.join() };
    const planned = plan(
      numbers.map((it) =>
        reporting(it, it === holder ? held : {}, prng() < 0.3 ? "MANAGER" : "WORKER"),
      ),
    );
    expect(planned.peers).toHaveLength(Math.min(peersMax, numbers.length));
    expect(chooseStep(planned, `192.0.2.${holder}`, address)).toBe("run");
    for (const source of numbers.map((it) => `192.0.2.${it}`)) {
      const mayRun = known.includes(source) && planned.peers.includes(source);
      expect(chooseStep(planned, source, undefined)).toBe(mayRun ? "run" : "stop");
    }
  },
);

test("a drill claims no address", () => {
  const annotations = { name: lineageRecords.namePrefix + currentKey, labels: { isDrill: "true" } };
  const drill = getCodec("Resource").create({ kind: lineageRecords.kind, annotations });
  expect(plan([reporting(1, {})], [drill])).toMatchObject({ address: "", peers: [] });
});

test.each([
  "192.0.2.1\n}",
  "192.0.2.1/24",
  "192.0.02.1",
  "0.0.0.0",
  "127.0.0.1",
  "224.0.0.18",
  "2001:db8::1",
])("%j is neither a floating IP nor a peer", (source) => {
  expect(floatingIpPolicy.type.parse(source).ok).toBe(false);
  expect(plan([reporting(1, { source })]).peers).toEqual([]);
});

test("only another host address of a subnet has a link, unless a cloud routes it", () => {
  const link = { device: "eth0", source: "192.0.2.9" };
  const links = [{ ...link, cidr: "192.0.2.9/29" }];
  const usable = [...Array(256).keys()].filter(
    (it) => typeof chooseLink(`192.0.2.${it}`, links, undefined) !== "string",
  );
  expect(usable).toEqual([10, 11, 12, 13, 14]);
  expect(chooseLink(address, links, link.source)).toEqual(link);
});

test("a node serves unless its proxy is stopping or gone, or a fault affects its traffic", () => {
  const serviceAnnotations = { name: gatewayName, labels: gatewayLabels };
  const proxy = aTask({ serviceAnnotations, status: { state: "RUNNING" } });
  const facts = { faults: [], hasGateway: true, isDrained: false, isRouting: true, tasks: [proxy] };
  const harmless = hostFaultKinds.filter(
    (kind) => judgeServing({ ...facts, faults: [{ kind, detail: "" }] }).grade === 0,
  );
  expect(harmless).toEqual(["disk-hung", "disk-unwritable", "starts-failing", "unstable"]);
  const stopping = { ...proxy, desiredState: "SHUTDOWN" } as const;
  // A task has this status from the exit of its process until the engine reports it.
  const gone = { ...proxy, status: { ...proxy.status, message: unhealthyMessage } };
  for (const task of [stopping, gone]) {
    const { reason } = judgeServing({ ...facts, tasks: [task] });
    expect(reason).toBe("the gateway's proxy is not running");
  }
});

test.each([
  ["holder", { role: "standby" }, undefined],
  ["holder", { role: "holder" }, "floating-ip-conflict"],
  ["holder", { role: "none" }, "floating-ip-degraded"],
  ["holder", { role: "standby", problem: "failed" }, "floating-ip-degraded"],
  ["holder", { role: "standby", unfit: "drained" }, "floating-ip-degraded"],
  ["standby", { role: "holder", unfit: "drained" }, "floating-ip-degraded"],
  ["elected", { role: "standby" }, "floating-ip-unheld"],
  ["elected", { role: "holder" }, "floating-ip-conflict"],
  ["none", { role: "holder", address: "192.0.2.99" }, "floating-ip-unheld"],
])("the role %s beside %j is the problem %s", (role, other, code) => {
  expect(judgeFloatingIp(address, [reporting(1, { role }), reporting(2, other)])?.code).toBe(code);
});

test("a conflict has a remedy for a firewall that cannot allow VRRP", () => {
  const holders = [1, 2].map((index) => reporting(index, { role: "holder" }));
  expect(judgeFloatingIp(address, holders)?.reasons[0]?.remedy).toMatch(
    /private network.*load balancer/,
  );
});

test("a removed peer stays listed until it has had the time to stop", () => {
  const peers = new PeerList();
  peers.update(["a", "b"], 0);
  expect(peers.update(["b"], departureMs - 1)).toEqual(["a", "b"]);
  expect(peers.update(["b"], departureMs)).toEqual(["b"]);
});

test("one standby that can serve is enough", () => {
  const reports = [{ role: "holder" }, { role: "standby" }, { role: "standby", unfit: "drained" }];
  const nodes = reports.map((report, index) => reporting(index + 1, report));
  expect(judgeFloatingIp(address, nodes)).toBeUndefined();
});

test.each([
  { isFit: true, isSaved: false, seconds: [0, 30, 60] },
  { isFit: true, isSaved: true, seconds: [0] },
  { isFit: false, isSaved: false, seconds: [0] },
  { isFit: false, isSaved: true, seconds: [] },
])("an elected node runs the takeover executable: %j", ({ isFit, isSaved, seconds }) => {
  const sent = plan([reporting(1, { role: "elected", peers: "192.0.2.1" })]);
  const known = isSaved ? { ...sent, holderPeers: [] } : sent;
  const schedule = new TakeoverSchedule();
  schedule.lose();
  const runs: number[] = [];
  for (let second = 0; second <= 60; second++) {
    if (!schedule.isDue(known, isFit, second * 1000)) continue;
    runs.push(second);
    schedule.end("", second * 1000);
  }
  expect(runs).toEqual(seconds);
});

test("an outage of the cloud's API penalizes only a newly elected node, for a minute", () => {
  const schedule = new TakeoverSchedule();
  schedule.end("failed", 1000);
  expect(schedule).toMatchObject({ failure: "failed", isRouted: true, yieldsUntil: 0 });
  schedule.lose();
  schedule.end("failed", 2000);
  schedule.lose();
  expect(schedule).toMatchObject({ failure: "failed", isRouted: false, yieldsUntil: 62_000 });
});

test("no set of shared defects hides another one on nodes that route", () => {
  const kinds = ["data-path", "firewall-rules", "engine-hung"] as const;
  const judge = (bits: number) =>
    judgeServing({
      faults: kinds.filter((_, index) => bits & (4 << index)).map((kind) => ({ kind, detail: "" })),
      hasGateway: (bits & 1) !== 0,
      isDrained: (bits & 2) !== 0,
      isRouting: true,
      tasks: [],
    });
  for (let shared = 0; shared < 32; shared++) {
    for (const own of [1, 2, 4, 8, 16].filter((bit) => !(shared & bit))) {
      const holder = judge(shared | own);
      expect(toPriority(judge(shared).grade, 0)).toBeGreaterThan(
        toPriority(holder.grade, "holder"),
      );
      expect(holder.reason).toContain(judge(own).reason);
    }
  }
});

test("the remedy fits the cause", () => {
  const remedy = (...nodes: Node[]) => judgeFloatingIp(address, nodes)?.reasons[0]?.remedy;
  const used = { problem: "the address is in use by 02:00:00:00:00:01" };
  expect(remedy(reporting(1, used), reporting(2, used))).not.toContain("keepalived");
  expect(remedy(reporting(1, { problem: "keepalived is not installed" }))).toContain("install");
  const node = reporting(1, { role: "holder", unfit: "the node is drained" });
  expect(remedy({ ...node, spec: { ...node.spec, availability: "DRAIN" } })).toContain(
    "node activate n1",
  );
});

test("the leader overrules every holder but the one that has reported last", () => {
  const holder = (number: number, index: number, heard = "192.0.2.9"): Node => {
    const node = reporting(number, { role: "holder", holder: heard });
    return { ...node, meta: { ...node.meta, version: { index } } };
  };
  expect(plan([holder(1, 5), reporting(2, { role: "standby" })]).overruled).toEqual([]);
  expect(plan([holder(1, 5, ""), holder(2, 9)]).overruled).toEqual(["192.0.2.2"]);
  expect(plan([holder(1, 5), holder(2, 9), holder(3, 7)]).overruled.toSorted()).toEqual([
    "192.0.2.1",
    "192.0.2.3",
  ]);
});

test("a node that is down but still claims the address is named", () => {
  const holder = reporting(1, { role: "holder" });
  const down = { ...holder, status: { ...holder.status, state: "DOWN" } };
  const standby = reporting(2, { role: "standby", holder: "192.0.2.1" });
  expect(judgeFloatingIp(address, [down, standby]).reasons[0].remedy).toContain("power n1 off");
});

test("an address that a cut-off host answers for is not reported as unheld", () => {
  const problem = "no other node answers it, so it leaves the address to 02:00:00:00:00:03";
  const { reasons, title } = judgeFloatingIp(address, [reporting(1, { role: "standby", problem })]);
  expect(title).toContain("is on a host that is cut off");
  expect(reasons[0].remedy).toMatch(/^repair the network/);
});

test("no other address is advised while a candidate that is down may hold this one", () => {
  const other = reporting(1, { role: "standby" });
  const down = { ...other, status: { ...other.status, state: "DOWN" } };
  const { reasons } = judgeFloatingIp(address, [down, reporting(2, { problem: "no link" })]);
  expect(reasons[0].remedy).toBe("check the power of n1, and the network between the nodes");
});

test("a deaf second holder makes the takeover executable run every five seconds at most", () => {
  const schedule = new TakeoverSchedule();
  const sent = plan([reporting(1, { role: "holder", peers: "192.0.2.1" })]);
  const runs: number[] = [];
  for (let second = 0; second <= 12; second++) {
    schedule.contest();
    if (!schedule.isDue(sent, true, second * 1000)) continue;
    runs.push(second);
    schedule.end("", second * 1000);
  }
  expect([runs, schedule.isRouted]).toEqual([[0, 5, 10], true]);
});

test.each([
  ["192.0.2.1", "none", "allow UDP port 791"],
  ["192.0.2.1", "192.0.2.1", undefined],
  ["192.0.2.1", "", undefined],
  ["", "none", undefined],
])("a holder that names %j, beside a standby that names %j, needs: %s", (own, heard, remedy) => {
  const nodes = [
    reporting(1, { role: "holder", holder: own }),
    reporting(2, { role: "standby", holder: heard }),
  ];
  expect(judgeFloatingIp(address, nodes)?.reasons[0].remedy.slice(0, 18)).toBe(remedy);
});
