// Downloads and builds what the gate's tests keep in the cache. The runner starts it beside the quick jobs, so that a
// new machine does not spend the tests' time limits on it.

import { hasDebianHostsFor } from "../../scripts/debian-hosts/debian-hosts.ts";
import {
  ensureCondaProgram,
  hasCondaProgramsFor,
} from "../../scripts/lib/debian/conda-programs.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import { buildPostgresImage } from "../../scripts/lib/images/postgres-image.ts";
import { buildRelease, hasReleaseFor } from "../../scripts/lib/swarm/previous-release.ts";
import { buildBaseImage, hasShopProgramsFor } from "../lib/apps/shop-images.ts";

const what = "the reference application";

async function prepareShop(): Promise<void> {
  if (!hasNetworkLabFor(what) || !hasShopProgramsFor(what)) return;
  await buildBaseImage();
  await buildPostgresImage();
  await ensureCondaProgram("traefik");
  if (hasCondaProgramsFor("signed images", ["cosign"])) await ensureCondaProgram("cosign");
  if (await hasReleaseFor(`the upgrade of ${what}`)) await buildRelease();
}

await Promise.all([prepareShop(), hasDebianHostsFor("swarmctl up and down")]);
