// Gets the user's consent to the hosts' preparation, and carries it out before any swarmd changes.

import { CliError } from "../../base/errors.ts";
import { inTurns } from "../../base/in-turns.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { HostPlan, UpPlan } from "../up/plan.ts";
import { formatPreparations } from "../up/plan-preparation.ts";
import { engineStep, firewallStep, toolsStep } from "../up/preparation-steps.ts";
import type { HostRunner } from "./host-runner.ts";
import { findUnreached, type PreparedUp } from "./prepare-up.ts";
import { checkInterruption, hostsAtOnceMax } from "./survey-hosts.ts";

/** Lists the preparation, and throws CliError if the user declines it. */
export async function confirmPreparation(
  context: CommandContext,
  plan: UpPlan,
  hasConsent: boolean,
): Promise<void> {
  const text = formatPreparations(plan);
  context.tell(text);
  if (text === "" || hasConsent) return;
  const answer = await context.confirm?.("Prepare the hosts?");
  checkInterruption(context);
  if (answer === true) return;
  throw new CliError("failed", {
    what: "nothing was changed",
    why: "you did not confirm",
    remedy: "to set up the hosts without this preparation, add --prepare-hosts=false",
  });
}

/** Throws CliError if a host fails. */
export async function prepareHosts(
  context: CommandContext,
  runner: HostRunner,
  { plan, unlistedManagers }: PreparedUp,
): Promise<void> {
  await inTurns(plan.hosts, hostsAtOnceMax, async (host) => {
    if (!runner.hasFailed) await runner.guard(host.host.wanted.name, () => prepare(runner, host));
  });
  // ufw may have hidden another firewall from the preflight checks.
  if (!runner.hasFailed && plan.hosts.some(({ preparation }) => preparation?.nodeRules.length)) {
    const hosts = plan.hosts.map((host) => ({ ...host, preparation: undefined }));
    const unreached = await findUnreached(context, { hosts, unlistedManagers }, runner.progress);
    checkInterruption(context);
    for (const obstacle of unreached) runner.fail(obstacle);
  }
  if (!runner.hasFailed) return;
  runner.progress.close();
  throw new CliError("failed", {
    what: "the hosts are not ready",
    why: "their preparation was started, but no swarmd was changed",
    remedy: "fix the errors above and run the command again, or add --prepare-hosts=false",
  });
}

async function prepare(runner: HostRunner, { host, preparation }: HostPlan): Promise<void> {
  if (preparation === undefined) return;
  const { engineUser, installsEngine, nodeRules, opensGateway, tools } = preparation;
  const { wanted } = host;
  if (installsEngine) {
    await runner.run(wanted, "install Docker Engine", engineStep(engineUser));
    runner.progress.say(wanted.name, "installed Docker Engine");
  }
  if (tools.length > 0) {
    await runner.run(wanted, `install ${tools.join(", ")}`, toolsStep(tools));
    runner.progress.say(wanted.name, `installed ${tools.join(", ")}`);
  }
  if (nodeRules.length > 0 || opensGateway) {
    await runner.run(wanted, "add rules to ufw", firewallStep(preparation));
    runner.progress.say(wanted.name, "added rules to ufw");
  }
}
