// Decides which defaults `up` gives the swarm. An existing swarm changes only by a flag or an answer.

import type { Cluster, Node } from "@swarmkit/proto/types";
import {
  type Defaults,
  defaultStickyVolumesPolicy,
  defaultsPolicy,
  findUnawareManagers,
  showPolicy,
  withPolicy,
} from "@swarmkit/spec/policies";
import { toSwarmState } from "@swarmkit/spec/swarm-state";
import { describeOverride, describeSwitch } from "../../format/defaults.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { HostError } from "./host-error.ts";
import type { NetworkPlan } from "./network-checks.ts";
import { orWarn } from "./release-checks.ts";
import { checkInterruption } from "./survey-hosts.ts";

/** Whatever is undefined stays as it is. */
export interface DefaultsChoice {
  readonly defaults?: Defaults | undefined;
  readonly stickyVolumes?: boolean | undefined;
  /** True if the user has not asked for these defaults. */
  readonly isImplied?: boolean;
}

const risk = "if a node fails, its tasks restart on another node with empty volumes";

/** Shows what the choice changes. Without `mayAsk`, it leaves a question unanswered. */
export async function chooseDefaults(
  context: CommandContext,
  prepared: NetworkPlan,
  given: DefaultsChoice,
  mayAsk: boolean,
): Promise<DefaultsChoice> {
  const { confirm, tell } = context;
  const { nodes, plan, swarm } = prepared;
  // A restored swarm brings its own choice.
  if (plan.kit !== undefined) return given;
  const addsSecond = nodes.length < 2 && plan.hosts.some(({ membership }) => membership === "join");
  if (plan.swarmId === undefined) {
    if (given.defaults !== undefined) return given;
    if (confirm !== undefined && given.stickyVolumes !== false) {
      tell(
        "Note: the new swarm gets safe defaults, so each replica keeps its data and waits for the node that has it; --defaults docker chooses Docker's behavior\n",
      );
      return { ...given, defaults: "safe", isImplied: true };
    }
    if (addsSecond && given.stickyVolumes === undefined) warnOfRisk(context, nodes);
    return given;
  }
  if (given.defaults === undefined && (!addsSecond || given.stickyVolumes !== undefined))
    return given;
  const cluster = await orWarn(context, swarm.loadCluster());
  if (given.defaults !== undefined) {
    if (cluster !== undefined) await showSwitch(context, prepared, cluster, given.defaults);
    return given;
  }
  const policies = [defaultsPolicy, defaultStickyVolumesPolicy];
  if (cluster && policies.some((it) => showPolicy(it, cluster.spec) !== "")) return given;
  if (cluster === undefined || confirm === undefined || !mayAsk || !supportsDefaults(nodes)) {
    warnOfRisk(context, nodes);
    return given;
  }
  tell(`With this swarm's defaults, ${risk}.\n`);
  await showSwitch(context, prepared, cluster, "safe");
  const answer = await confirm("Switch to safe defaults?", true);
  checkInterruption(context);
  return { defaults: answer ? "safe" : "docker" };
}

/** Throws HostError. `nodes` are those of the running swarm. */
export async function applyDefaults(
  { tell }: CommandContext,
  { nodes, swarm }: Omit<NetworkPlan, "plan">,
  choice: DefaultsChoice,
): Promise<void> {
  let { defaults, stickyVolumes } = choice;
  if (!supportsDefaults(nodes) && (choice.isImplied || defaults === "docker")) {
    // An earlier release has only Docker's defaults, and sticky volumes are its nearest setting.
    if (choice.isImplied) {
      tell("Warning: the installed release has no safe defaults, so it gets sticky volumes\n");
      stickyVolumes = true;
    }
    defaults = undefined;
  }
  let spec = (await swarm.loadCluster())?.spec;
  if (defaults !== undefined && (spec && showPolicy(defaultsPolicy, spec)) !== defaults) {
    await swarm.setPolicy(defaultsPolicy, defaults);
    spec &&= withPolicy(spec, defaultsPolicy, defaults);
  }
  const policy = defaultStickyVolumesPolicy;
  if (stickyVolumes !== undefined && (spec && showPolicy(policy, spec)) !== String(stickyVolumes)) {
    await swarm.setPolicy(policy, stickyVolumes).catch((error: unknown) => {
      // Earlier releases cannot record a refusal, which is their default anyway.
      if (stickyVolumes || !(error instanceof HostError)) throw error;
    });
    spec &&= withPolicy(spec, policy, stickyVolumes);
  }
  if (spec !== undefined) tell(describeOverride(spec));
}

/** Records are left out, because no command on a host lists them. */
async function showSwitch(
  context: CommandContext,
  { nodes: node, swarm }: NetworkPlan,
  cluster: Cluster,
  defaults: Defaults,
): Promise<void> {
  const service = (await orWarn(context, swarm.loadServices())) ?? [];
  context.tell(describeSwitch(toSwarmState({ node, service }), cluster, defaults));
}

function supportsDefaults(nodes: readonly Node[]): boolean {
  return findUnawareManagers(nodes, "safe-defaults").length === 0;
}

function warnOfRisk({ tell }: CommandContext, nodes: readonly Node[]): void {
  const flag = supportsDefaults(nodes) ? "--defaults safe" : "--sticky-volumes";
  tell(
    `Warning: ${risk}; to make them wait for their data, run 'swarmctl cluster update ${flag}'\n`,
  );
}
