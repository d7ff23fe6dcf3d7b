// What an operator does on purpose. Every command must succeed, and so must every request that does not need a
// single-replica store while that store is moved or restored.
import { untilConverged, untilNone } from "./convergence.ts";
import { killDeployment, killDeploymentLate } from "./kill-deployment.ts";
import type { Lab } from "./lab.ts";
import type { Operation } from "./operation.ts";
import { restore } from "./restore.ts";
import { shopHost, webReplicas } from "./shop.ts";
import { database, type Store, sharedVolume } from "./stores.ts";
import { verifyBackup } from "./verify.ts";

export const planned: Readonly<Record<string, Operation>> = {
  async deploy({ lab, shop }) {
    const release = await shop.deploy();
    await shop.checkRelease(release, webReplicas);
    await shop.asDeployer("image prune --yes");
    await lab.ctl("node prune --yes");
    return `release ${release}`;
  },

  async canary({ shop }, choose) {
    const release = await shop.deploy(1);
    await shop.checkRelease(release, 1);
    await shop.asDeployer("service update shop_web --update-canary-weight 20%");
    const decision = choose(["promote", "rollback"]);
    await shop.asDeployer(`service ${decision} shop_web`);
    await shop.checkRelease(release, decision === "promote" ? webReplicas : 0);
    return `release ${release}, ${decision}`;
  },

  "kill-deploy": killDeployment,
  "kill-deploy-late": killDeploymentLate,

  async drain({ lab, traffic, floating }, choose) {
    const host = choose(lab.hosts);
    const singletons = (await lab.listServicesOn(host)).filter((name) => name !== "shop_web");
    if (floating.holders.includes(host.name)) floating.allowMoves();
    await traffic
      .whileStopping(singletons, () => lab.ctl(`node drain ${host.name} --move-volumes --wait`))
      .finally(() => lab.ctl(`node activate ${host.name}`));
    await untilConverged(lab);
    await lab.ctl("service rebalance shop_web");
    return host.name;
  },

  move: move(database),
  "move-shared": move(sharedVolume),
  restore: restore(database),
  "restore-shared": restore(sharedVolume),
  verify: verifyBackup(database),
  "verify-shared": verifyBackup(sharedVolume),

  /** The service scales down again during the following operations. */
  async autoscale({ lab }) {
    await untilWorkers(lab, 1);
    const { host, container } = await lab.findReplica("shop_worker");
    const load = "touch /tmp/busy; while [ -e /tmp/busy ]; do :; done";
    await host.engine.docker("exec", "--detach", container, "sh", "-c", load);
    await untilWorkers(lab, 3).finally(() =>
      host.engine.docker("exec", container, "rm", "/tmp/busy"),
    );
    return "1 to 3 workers";
  },

  async cron({ lab }) {
    await lab.ctl("job wait --next shop_dump");
    return "a scheduled dump succeeded";
  },

  async "renew-certificate"({ lab, shop }) {
    const old = await shop.readCertificates();
    await lab.ctl(`certificate renew ${shopHost}`);
    await untilNone(async () =>
      (await shop.readCertificates()).flatMap((chain, index) =>
        old.includes(chain) ? `${lab.hosts[index]?.name} serves the old certificate` : [],
      ),
    );
    return shopHost;
  },

  async "restart-swarmd"({ lab }, choose) {
    const { name, node } = choose(lab.restartable);
    await node.stop();
    node.start();
    return name;
  },

  async "temporary-stack"({ lab, page }) {
    await lab.ctl("stack deploy --resolve-image never -f temporary.yaml temporary");
    await page
      .untilService("temporary_app", "visible")
      .finally(() => lab.ctl("stack rm temporary"));
    await page.untilService("temporary_app", "hidden");
    return "deployed and removed";
  },
};

function move({ service, sharedWith }: Store): Operation {
  return async ({ lab, traffic }, choose) => {
    const { host: source } = await lab.findReplica(service);
    const target = choose(lab.hosts.filter((host) => host !== source));
    await traffic.whileStopping([service], () => lab.ctl(`service move ${service} ${target.name}`));
    for (const name of [service, ...sharedWith]) {
      const { host } = await lab.findReplica(name);
      if (host !== target) throw new Error(`${name} is on ${host.name}, not ${target.name}`);
    }
    return `${source.name} to ${target.name}`;
  };
}

export function untilWorkers(lab: Lab, wanted: number): Promise<void> {
  return untilNone(async () => {
    const { length } = await lab.listReplicas("shop_worker");
    return length === wanted ? [] : [`the autoscaler runs ${length} workers, not ${wanted}`];
  });
}
