// From hosts as they are and as they are wanted to what is to be done on each. Only what differs is.
import type { Node } from "@swarmkit/proto/types";
import { chooseManagers } from "./choose-managers.ts";
import { findSwarmId } from "./find-obstacles.ts";
import { planSettings } from "./plan-settings.ts";
import type { SettingsEdit } from "./settings-file.ts";
import type { SurveyedHost } from "./survey.ts";
import { isManager } from "./swarm-node.ts";
import type { Role } from "./wanted-host.ts";

export interface HostPlan {
  readonly host: SurveyedHost;
  readonly role: Role;
  readonly installs: boolean;
  /** `stay`: it is in the swarm already. */
  readonly membership: "found" | "join" | "stay";
  /** Whether it is a member whose swarmd runs, so that the swarm misses it during a restart. */
  readonly isRunning: boolean;
  /** Its settings file, without the join settings. */
  readonly settings: SettingsEdit;
  readonly changesSettings: boolean;
  /** Whether its swarmd has to be started, with changed settings anew. */
  readonly starts: boolean;
  readonly changesRole: boolean;
  /** Labels that its node lacks, or has otherwise. */
  readonly labels: ReadonlyMap<string, string>;
}

export interface UpPlan {
  /** Undefined for a swarm that is founded. */
  readonly swarmId: string | undefined;
  /** The manager of the context, when the hosts are added to its swarm. */
  readonly contextManager: string | undefined;
  readonly hosts: readonly HostPlan[];
}

export interface PlanInput {
  readonly hosts: readonly SurveyedHost[];
  /** Of the swarm that is there; none where there is none. */
  readonly nodes: readonly Node[];
  /** How many managers the user wants; undefined when not given. */
  readonly managerCount: number | undefined;
  /** Set when the hosts are added to the swarm of the context. */
  readonly context?:
    | { readonly swarmId: string; readonly manager: { readonly name: string } }
    | undefined;
}

/** The node label that tells where a host is; services can be spread over it. */
export const zoneLabel = "zone";

export function planUp({ hosts, nodes, managerCount, context }: PlanInput): UpPlan {
  const swarmId = context?.swarmId ?? findSwarmId(hosts);
  const addsWorkers = context !== undefined && managerCount === undefined;
  const nodeOf = new Map(nodes.map((node) => [node.id, node]));
  const ownNode = ({ facts }: SurveyedHost): Node | undefined =>
    nodeOf.get(facts.certificate?.nodeId ?? "");
  const listed = new Set(hosts.map(({ facts }) => facts.certificate?.nodeId));
  const managers = chooseManagers(
    hosts.map((host) => {
      const { name, role, zone } = host.wanted;
      const node = ownNode(host);
      const isPresent =
        node === undefined ? host.facts.certificate?.role === "manager" : isManager(node);
      const usual = addsWorkers && !isPresent ? "worker" : undefined;
      return { name, role: role ?? usual, zone, isManager: isPresent };
    }),
    {
      count: managerCount,
      others: nodes.filter((node) => isManager(node) && !listed.has(node.id)).length,
    },
  );
  const founder = swarmId === undefined ? [...managers][0] : undefined;
  return {
    swarmId,
    contextManager: context?.manager.name,
    hosts: hosts.map((host) => {
      const { name } = host.wanted;
      const role = managers.has(name) ? "manager" : "worker";
      return planHost(host, { role, isFounder: name === founder, node: ownNode(host) });
    }),
  };
}

function planHost(
  host: SurveyedHost,
  {
    role,
    isFounder,
    node,
  }: { readonly role: Role; readonly isFounder: boolean; readonly node: Node | undefined },
): HostPlan {
  const { facts, wanted } = host;
  const isMember = facts.certificate !== undefined;
  const settings = planSettings(host);
  const changesSettings = settings.added.length + settings.removed.length > 0;
  // An unconfirmed change may be the reason why the swarm does not answer.
  const isBroken = host.isCrashing || (host.isUnconfirmed && node === undefined);
  const isRunning = isMember && facts.swarmdState === "active" && !isBroken;
  const labels = node?.spec.annotations.labels ?? {};
  const wantedLabels = new Map([
    ...(wanted.zone === undefined ? [] : [[zoneLabel, wanted.zone] as const]),
    ...wanted.labels,
  ]);
  return {
    host,
    role,
    installs: facts.swarmdVersion === undefined || host.isUnfinished,
    membership: isMember ? "stay" : isFounder ? "found" : "join",
    isRunning,
    settings,
    changesSettings,
    starts: changesSettings || host.isUnconfirmed || !isRunning,
    changesRole: node !== undefined && isManager(node) !== (role === "manager"),
    labels: new Map([...wantedLabels].filter(([key, value]) => labels[key] !== value)),
  };
}

/** Whether a host is as it is wanted. */
export function isDone(plan: HostPlan): boolean {
  const { host, installs, membership, starts, changesRole, labels } = plan;
  if (installs || starts || changesRole || host.hasJoinSettings) return false;
  return membership === "stay" && labels.size === 0;
}
