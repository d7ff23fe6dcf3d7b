// Kills `stack deploy` with SIGKILL, as a CI system does. No request may fail.
import { waitUntil } from "../../scripts/lib/base/run.ts";
import { limits } from "./bounds.ts";
import { untilNone } from "./convergence.ts";
import type { Lab } from "./lab.ts";
import type { Operation, World } from "./operation.ts";
import { webReplicas } from "./shop.ts";

type Moment = "hook" | "rollout" | "last change";

/** The swarm must report the mix of releases, until the deployer finishes the deployment or goes back. */
export const killDeployment: Operation = async (world, choose) => {
  const { lab, shop } = world;
  const [moment, remedy] = [choose<Moment>(["hook", "rollout"]), choose(["repeat", "rollback"])];
  const release = await deployUntil(world, moment);
  await untilOutcome(lab, "interrupted", limits.interruption * 1000);
  if (remedy === "repeat") await shop.asDeployer(...shop.toDeployment({ hasSecondStage: true }));
  else await shop.asDeployer("stack rollback --yes shop");
  await untilOutcome(lab, "deployed");
  await shop.checkRelease(release, remedy === "repeat" ? webReplicas : 0);
  return `release ${release}, during the ${moment}, ${remedy}`;
};

/** The managers must complete a deployment that has made all of its changes. */
export const killDeploymentLate: Operation = async (world) => {
  const release = await deployUntil(world, "last change");
  await untilOutcome(world.lab, "deployed");
  await world.shop.checkRelease(release, webReplicas);
  return `release ${release}`;
};

async function deployUntil({ lab, shop }: World, moment: Moment): Promise<string> {
  const name = moment === "last change" ? "shop_worker" : "shop_web";
  const before = JSON.stringify((await lab.findService(name)).spec.task);
  const hasCome = async (): Promise<true | undefined> => {
    const { spec, updateStatus } = await lab.findService(name);
    if (JSON.stringify(spec.task) === before) return undefined;
    return moment !== "rollout" || updateStatus?.state === "UPDATING" || undefined;
  };
  const release = shop.writeRelease();
  const ended = new AbortController();
  const { signal } = ended;
  const [line, variables] = shop.toDeployment({ hasSecondStage: true });
  const command = lab.tryCtl(line, { ...variables, ...shop.deployer }, signal);
  const waiting = waitUntil(hasCome, { what: `the ${moment}`, timeoutMs: 300_000, signal });
  await Promise.race([command, waiting]).finally(() => ended.abort());
  const result = await command;
  if (result.signal !== "SIGKILL")
    throw new Error(`the deployment exited before the ${moment}:\n${result.stderr}`);
  return release;
}

function untilOutcome(
  lab: Lab,
  wanted: "interrupted" | "deployed",
  timeoutMs?: number,
): Promise<void> {
  return untilNone(async () => {
    const history = await lab.ctl("stack history shop --format {{.Outcome}}");
    const outcome = history.trim().split("\n").at(-1);
    if (outcome !== wanted) return [`the deployment is ${outcome}, not ${wanted}`];
    const { stdout } = await lab.tryCtl("status --format json");
    const isReported = stdout.includes('"deployment-interrupted"');
    return isReported === (wanted === "interrupted")
      ? []
      : [`the deployment is ${outcome}, but the status is ${stdout}`];
  }, timeoutMs);
}
