// Compares the actual and desired state of the hosts, and plans only the steps needed to reconcile them.
import type { Node } from "@swarmkit/proto/types";
import { chooseManagers } from "./choose-managers.ts";
import { isLocal, type Role, type Settings } from "./desired-host.ts";
import { withAccess } from "./plan-access.ts";
import { findPoolSettings, planSettings } from "./plan-settings.ts";
import { findSwarmId } from "./preflight.ts";
import type { Preparation } from "./preparation-steps.ts";
import type { RecoveryKit } from "./restore.ts";
import type { SettingsEdit } from "./settings-file.ts";
import { isManagerNow, type SurveyedHost } from "./survey.ts";
import { isManager } from "./swarm-node.ts";

export interface HostPlan {
  readonly host: SurveyedHost;
  readonly role: Role;
  readonly installs: boolean;
  readonly installsRestic: boolean;
  readonly installsKeepalived: boolean;
  /** `init` initializes a new swarm. `stay` means that the host is already a member. */
  readonly membership: "init" | "join" | "stay";
  /** Whether the host is a member with a running swarmd, so that a restart affects the swarm. */
  readonly isRunning: boolean;
  /** The host's settings file, without the join settings. */
  readonly settings: SettingsEdit;
  readonly changesSettings: boolean;
  /** Whether swarmd must be started, or restarted with changed settings. */
  readonly starts: boolean;
  readonly changesRole: boolean;
  /** Labels that the node lacks, or has with a different value. */
  readonly labels: ReadonlyMap<string, string>;
  /** If set, `host` has the facts that follow from it. */
  readonly preparation?: Preparation | undefined;
}

export interface UpPlan {
  /** Undefined if a new swarm will be initialized. */
  readonly swarmId: string | undefined;
  /** The context's manager, if the hosts are being added to its swarm. */
  readonly contextManager: string | undefined;
  readonly hosts: readonly HostPlan[];
  /** The settings for the address pools of a new swarm. */
  readonly pools: Settings;
  /** Set if the swarm is being recovered. */
  readonly kit?: RecoveryKit | undefined;
}

export interface PlanInput {
  readonly hosts: readonly SurveyedHost[];
  /** The nodes of the existing swarm, or an empty list if there is none. */
  readonly nodes: readonly Node[];
  /** The requested number of managers, if any. */
  readonly managerCount: number | undefined;
  /** Set if the hosts are being added to the swarm of the current context. */
  readonly context?:
    | { readonly swarmId: string; readonly manager: { readonly name: string } }
    | undefined;
  readonly kit?: RecoveryKit | undefined;
}

/** The node label for a host's zone. Services can be spread across its values. */
const zoneLabel = "zone";

export function planUp({ hosts, nodes, managerCount, context, kit }: PlanInput): UpPlan {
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
  const initializer = swarmId === undefined ? [...managers][0] : undefined;
  return {
    swarmId,
    contextManager: context?.manager.name,
    pools: findPoolSettings(hosts),
    kit,
    hosts: hosts.map((host) => {
      const { name } = host.wanted;
      const role = managers.has(name) ? "manager" : "worker";
      const isNewManager = role === "manager" && !isManagerNow(host);
      const planned = isNewManager ? withAccess(host, hosts.filter(isManagerNow)) : host;
      return planHost(planned, { role, initializes: name === initializer, node: ownNode(host) });
    }),
  };
}

function planHost(
  host: SurveyedHost,
  {
    role,
    initializes,
    node,
  }: { readonly role: Role; readonly initializes: boolean; readonly node: Node | undefined },
): HostPlan {
  const { facts, wanted } = host;
  const isMember = facts.certificate !== undefined;
  const settings = planSettings(host);
  const changesSettings = settings.added.length + settings.removed.length > 0;
  // An unconfirmed change may be the reason why the swarm does not answer.
  const isBroken = host.isCrashing || (host.isUnconfirmed && node === undefined);
  const isRunning = isMember && facts.swarmdState === "active" && !isBroken;
  // npm installs swarmd along with swarmctl, but no unit.
  const lacksUnit = isLocal(wanted) && !isMember && facts.swarmdState === "missing";
  const labels = node?.spec.annotations.labels ?? {};
  const wantedLabels = new Map([
    ...(wanted.zone === undefined ? [] : [[zoneLabel, wanted.zone] as const]),
    ...wanted.labels,
  ]);
  return {
    host,
    role,
    installs: facts.swarmdVersion === undefined || host.isUnfinished || lacksUnit,
    installsRestic: role === "manager" && host.lacksRestic,
    installsKeepalived: role === "manager" && host.lacksKeepalived,
    membership: isMember ? "stay" : initializes ? "init" : "join",
    isRunning,
    settings,
    changesSettings,
    starts: changesSettings || host.isUnconfirmed || !isRunning,
    changesRole: node !== undefined && isManager(node) !== (role === "manager"),
    labels: new Map([...wantedLabels].filter(([key, value]) => labels[key] !== value)),
  };
}

/** Whether the host is already in its desired state. */
export function isDone(plan: HostPlan): boolean {
  const { host, installs, membership, starts, changesRole, labels } = plan;
  if (installs || starts || changesRole || host.hasJoinSettings) return false;
  return membership === "stay" && labels.size === 0;
}
