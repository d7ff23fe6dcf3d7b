// Decides which swarm `up` adds the hosts to. If one of the hosts is a manager, `up` uses its swarm. Otherwise it uses
// the swarm of the current context, or initializes a new one.
import type { Node } from "@swarmkit/proto/types";
import { CliError } from "../../base/errors.ts";
import { defaultPlace } from "../../client/contexts/find-place.ts";
import { describeTarget } from "../../client/ssh/target.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { type DesiredHost, isLocal } from "../up/desired-host.ts";
import type { Obstacle } from "../up/preflight.ts";
import { isManagerNow, type SurveyedHost } from "../up/survey.ts";
import { HostError } from "./host-error.ts";
import type { HostRunner } from "./host-runner.ts";
import { ContextManager, ManagerHosts } from "./swarm-access.ts";

export interface FoundSwarm {
  /** Empty if there is no swarm yet, or if its managers must be started first. */
  readonly nodes: readonly Node[];
  /** Set if the swarm was found through the current context. */
  readonly context?: { readonly manager: ContextManager; readonly swarmId: string } | undefined;
  readonly obstacles: readonly Obstacle[];
}

export interface SwarmSearch {
  readonly wanted: readonly DesiredHost[];
  readonly hosts: readonly SurveyedHost[];
  readonly ignoresContext: boolean;
}

/** Throws CliError if the context's manager cannot be queried. */
export async function findSwarm(
  context: CommandContext,
  runner: HostRunner,
  { hosts, ignoresContext, wanted }: SwarmSearch,
): Promise<FoundSwarm> {
  const [first, ...others] = hosts.filter(isManagerNow);
  // A manager that is being demoted cannot report the result.
  const demotesAll = wanted.every(({ role }) => role === "worker");
  if (first !== undefined && !demotesAll) return await askManagers(runner, first, others);
  const manager =
    ignoresContext || hosts.length === 0 ? undefined : await findContextManager(context, wanted);
  if (manager !== undefined) return await askContext(manager);
  if (first !== undefined) {
    const obstacle = {
      host: first.wanted.name,
      what: "it cannot be demoted",
      why: "none of these hosts would remain a manager",
      remedy:
        "switch to a context for another manager, or run 'swarmctl node demote' on another manager",
    };
    return { nodes: [], obstacles: [obstacle] };
  }
  const member = hosts.find(({ facts }) => facts.certificate !== undefined);
  if (member === undefined) return { nodes: [], obstacles: [] };
  const obstacle = {
    host: member.wanted.name,
    what: "it is already a worker in a swarm",
    why: "none of these hosts is a manager of that swarm",
    remedy: `include a manager of swarm ${member.facts.certificate?.swarmId}, or use that swarm's context`,
  };
  return { nodes: [], obstacles: [obstacle] };
}

async function askManagers(
  runner: HostRunner,
  first: SurveyedHost,
  others: readonly SurveyedHost[],
): Promise<FoundSwarm> {
  const access = new ManagerHosts(
    runner,
    first.wanted,
    others.map(({ wanted }) => wanted),
  );
  try {
    return { nodes: await access.loadNodes(), obstacles: [] };
  } catch (error) {
    if (!(error instanceof HostError)) throw error;
    // Restarting such a manager may restore quorum.
    const isRepairable = [first, ...others].some(
      ({ facts, isCrashing, isUnconfirmed }) =>
        facts.swarmdState !== "active" || isCrashing || isUnconfirmed,
    );
    return { nodes: [], obstacles: isRepairable ? [] : [{ host: access.name, ...error.details }] };
  }
}

async function findContextManager(
  context: CommandContext,
  wanted: readonly DesiredHost[],
): Promise<ContextManager | undefined> {
  const place = context.findPlace();
  const { socketPath, ssh } = place;
  // A context that was created in advance for one of these hosts has no swarm yet.
  const isAmongHosts = wanted.some(
    ({ target }) => target.host === ssh?.host && target.port === ssh.port,
  );
  const hasOwnSwarm = (await context.hosts.findLocal()).isSetUp && !wanted.some(isLocal);
  if ((place === defaultPlace && !hasOwnSwarm) || isAmongHosts) return undefined;
  return new ContextManager(context, ssh === undefined ? socketPath : describeTarget(ssh));
}

async function askContext(manager: ContextManager): Promise<FoundSwarm> {
  try {
    const swarmId = await manager.loadSwarmId();
    return { nodes: await manager.loadNodes(), context: { manager, swarmId }, obstacles: [] };
  } catch (error) {
    if (!(error instanceof HostError)) throw error;
    const { what, why, remedy } = error.details;
    throw new CliError("failed", {
      what: `cannot add hosts to the swarm of ${manager.name}`,
      why: `${what}: ${why}`,
      remedy,
    });
  }
}
