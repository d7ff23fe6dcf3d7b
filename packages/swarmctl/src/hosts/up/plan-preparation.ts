// Plans what `up` changes on a host only with consent: Docker Engine, the tools of a node, and ufw's rules.

import type { Node } from "@swarmkit/proto/types";
import { parseAddress } from "@swarmkit/spec/addresses";
import { dataPathAddressOf, type NetworkProgram, packagesOf } from "@swarmkit/spec/overlay";
import { nameSome } from "@swarmkit/spec/parse";
import { toPrintable } from "../../format/printable.ts";
import { addressOf } from "../doctor/check-firewall.ts";
import { admits, hasRuleFor } from "../facts/firewall/rules.ts";
import type { HostPlan, UpPlan } from "./plan.ts";
import { groupSetting } from "./plan-access.ts";
import { findDataPath } from "./plan-settings.ts";
import { needsEngine } from "./preflight.ts";
import type { Preparation } from "./preparation-steps.ts";
import { readSettings } from "./settings-file.ts";

interface Peer {
  readonly address: string;
  readonly dataPath: string;
}

/** Adds a preparation to each host that needs one, and gives it the facts that it will have afterward. */
export function withPreparations(plan: UpPlan, nodes: readonly Node[]): UpPlan {
  const listed = new Set(plan.hosts.map(({ host }) => host.facts.certificate?.nodeId));
  const peers: readonly Peer[] = [
    ...plan.hosts.map(({ host }) => ({ address: host.address, dataPath: findDataPath(host) })),
    ...nodes
      .filter(({ id }) => !listed.has(id))
      .map((node) => ({ address: addressOf(node), dataPath: dataPathAddressOf(node) })),
  ];
  const hosts = plan.hosts.map((host, index) => prepare(host, peers.toSpliced(index, 1)));
  return { ...plan, hosts };
}

function prepare(plan: HostPlan, peers: readonly Peer[]): HostPlan {
  const { host, role, settings } = plan;
  const { engineAnswers, engineSocket, engineVersion, firewall, missingPrograms } = host.facts;
  const installs = host.facts.installer === "apt-get" && needsEngine(host);
  const lacksEngine =
    engineAnswers === false && engineVersion === undefined && host.otherEngine === undefined;
  const installsEngine =
    installs && engineSocket === undefined && (lacksEngine || host.isEngineUnfinished);
  // The control socket already makes this user root on every node.
  const hasControl = role === "manager" && readSettings(settings.lines).has(groupSetting);
  const programs = [...(missingPrograms ?? []), ...host.missingTools] as readonly NetworkProgram[];
  const ruleSets = firewall?.program === "ufw" ? (firewall.ruleSets ?? []) : [];
  const findRule = (source: string, protocol: "tcp" | "udp", ports: readonly number[]) => {
    const closed = ports.filter((port) => !admits(ruleSets, source, `${port}/${protocol}`));
    return closed.length === 0 ? [] : [{ source, protocol, ports: closed.join() }];
  };
  const preparation: Preparation = {
    installsEngine,
    engineUser: installsEngine && hasControl ? host.facts.sudoUser : undefined,
    tools: installs
      ? [...packagesOf(programs), ...(host.facts.hasRsync === false ? ["rsync"] : [])]
      : [],
    // Nothing listens on a worker's 4242, but a promoted node that the others cannot reach can cost the quorum.
    nodeRules: peers.flatMap(({ address, dataPath }) => [
      ...findRule(address, "tcp", [4242]),
      ...findRule(dataPath, "udp", [4789, 51821]),
    ]),
    // Another program's ports, and those that the administrator has a rule for, stay as they are.
    opensGateway:
      ruleSets.length > 0 &&
      needsEngine(host) &&
      (!host.usesWebPorts || ["80", "443"].every((it) => host.facts.gatewayPorts?.includes(it))) &&
      !ruleSets.some((set) => hasRuleFor(set, "80/tcp") || hasRuleFor(set, "443/tcp")),
  };
  if (describe(preparation).length === 0) return plan;
  // No rule can name a host name, so the warning about closed ports must stay.
  const opensPorts =
    firewall?.program === "ufw" &&
    peers.every(({ address, dataPath }) => [address, dataPath].every(isNameable));
  const facts = {
    ...host.facts,
    ...(installsEngine && { engineAnswers: true }),
    ...(installs && { missingPrograms: [], hasRsync: true }),
    ...(preparation.opensGateway && { gatewayPorts: [] }),
    ...(opensPorts && { firewall: { ...firewall, closedPorts: [] } }),
  };
  const hasTunnelRule = host.hasTunnelRule || preparation.nodeRules.length > 0;
  return { ...plan, preparation, host: { ...host, facts, hasTunnelRule } };
}

function isNameable(address: string): boolean {
  return address === "" || parseAddress(address) !== undefined;
}

/** Identical preparations are shown once, with all the hosts that they apply to. */
export function formatPreparations({ hosts }: UpPlan): string {
  const alike = Map.groupBy(hosts, ({ preparation }) =>
    (preparation ? describe(preparation) : []).map((line) => `  ${toPrintable(line)}\n`).join(""),
  );
  alike.delete("");
  const paragraphs = [...alike].map(([text, plans]) => {
    const names = plans.map(({ host }) => host.wanted.name);
    return `Preparation of ${toPrintable(names.join(", "))}:\n${text}`;
  });
  return paragraphs.join("");
}

function describe(preparation: Preparation): readonly string[] {
  const { engineUser, installsEngine, nodeRules, opensGateway, tools } = preparation;
  const byPorts = Map.groupBy(nodeRules, ({ ports, protocol }) => `${ports}/${protocol}`);
  return [
    installsEngine && "install and start the distribution's Docker Engine (docker.io)",
    engineUser &&
      `let ${engineUser} use Docker without sudo or a new login (group docker), which is equivalent to root access`,
    tools.length > 0 && `install ${tools.join(", ")}`,
    ...[...byPorts].map(
      ([ports, rules]) => `ufw: allow ${ports} from ${nameSome(rules.map((it) => it.source))}`,
    ),
    nodeRules.length > 0 && "ufw: allow 789,790/udp inside the swarm's WireGuard tunnel (sk-wg)",
    opensGateway && "ufw: allow 80,443/tcp from anywhere, for the gateway",
  ].filter((line) => typeof line === "string");
}
