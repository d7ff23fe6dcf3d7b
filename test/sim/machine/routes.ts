// The operator's gateway, and the routes for which the leader orders certificates.
import {
  certificateKey,
  gatewayLabels,
  gatewayName,
} from "../../../packages/spec/src/gateway/index.ts";
import { readKeyPair } from "../../../packages/swarmd/src/core/gateway/certificate-store.ts";
import { findOrder } from "../../../packages/swarmd/src/core/gateway/order-steps.ts";
import {
  configureAcme,
  renewCertificate,
} from "../../../packages/swarmd/src/core/gateway/requests.ts";
import { succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import type { ReadView } from "../../../packages/swarmd/src/core/store/types.ts";
import { aService } from "../../../packages/swarmd/src/testing/builders.ts";
import { aRoutedSpec, directoryUrl } from "../../../packages/swarmd/src/testing/gateway-world.ts";
import { Random } from "../engine/random.ts";
import type { Cluster } from "./cluster.ts";

/** More than the leader orders at once. */
const hosts = ["a", "b", "c", "d", "e", "f"].map((name) => `${name}.example.com`);

export class Routes {
  readonly #cluster: Cluster;
  readonly #random: Random;
  readonly #routed = new Set<string>();

  constructor(cluster: Cluster, seed: number) {
    this.#cluster = cluster;
    this.#random = new Random(seed, "routes");
  }

  start(): void {
    const annotations = { name: gatewayName, labels: gatewayLabels };
    // Simulated managers have no agents.
    const task = {
      container: { image: "proxy" },
      placement: { constraints: ["node.role==worker"] },
    };
    const gateway = aService({ id: "gateway", spec: { annotations, global: {}, task } });
    this.#cluster.operator.requestWrite("enable the gateway", (tx) => {
      if (tx.get("service", gateway.id) === undefined) tx.create("service", gateway);
      const account = { keyPem: "account key", thumbprint: "thumbprint" };
      return configureAcme(tx, { directoryUrl, email: "", rootsPem: "" }, account);
    });
  }

  change(): void {
    const { authority, operator } = this.#cluster;
    for (const host of hosts) {
      if (this.#random.chance(this.#routed.has(host) ? 0.05 : 0.4)) this.#toggle(host);
      else if (this.#random.chance(0.1)) {
        operator.requestWrite(`renew ${host}`, (tx, { now }) => {
          if (renewCertificate(tx, host, now).ok) authority.excuse(host);
          return succeed(undefined);
        });
      }
    }
  }

  findUnfinished(view: ReadView | undefined): string | undefined {
    if (view === undefined) return "there is no leader";
    const host = [...this.#routed].find((name) => findOrder(view, name).orderUrl !== "");
    return host && `the order for ${host} does not finish`;
  }

  findTrouble(view: ReadView): string | undefined {
    const host = [...this.#routed].find((name) => {
      const pair = readKeyPair(view, certificateKey({ name, isUploaded: false }));
      return pair === undefined || !this.#cluster.authority.isValid(name, pair);
    });
    return host && `${host} has no valid certificate`;
  }

  #toggle(host: string): void {
    if (!this.#routed.delete(host)) this.#routed.add(host);
    const id = `routed-${host[0]}`;
    const spec = { ...aRoutedSpec(id, `${host}:80`), replicated: { replicas: 0 } };
    this.#cluster.operator.requestWrite(`toggle the route of ${host}`, (tx) => {
      if (this.#routed.has(host) === (tx.get("service", id) !== undefined))
        return succeed(undefined);
      // An unfinished order may have been deleted while the host had no route.
      this.#cluster.authority.excuse(host);
      return succeed(
        this.#routed.has(host)
          ? tx.create("service", aService({ id, spec }))
          : tx.remove("service", id),
      );
    });
  }
}
