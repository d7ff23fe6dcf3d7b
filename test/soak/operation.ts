import type { FloatingIp } from "./floating-ip.ts";
import type { Lab } from "./lab.ts";
import type { Ledger } from "./ledger.ts";
import type { OpenPage } from "./open-page.ts";
import type { Choose } from "./schedule.ts";
import type { Shop } from "./shop.ts";
import type { Traffic } from "./traffic.ts";
import type { Webhook } from "./webhook.ts";

export interface World {
  readonly lab: Lab;
  readonly shop: Shop;
  readonly traffic: Traffic;
  readonly floating: FloatingIp;
  readonly ledger: Ledger;
  readonly page: OpenPage;
  readonly webhook: Webhook;
}

/** Returns a description of the choices that it made. */
export type Operation = (world: World, choose: Choose) => Promise<string>;
