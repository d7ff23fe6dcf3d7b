// Releases a stack with a new image, network and port on three hosts, while clients call it from outside and from within.
import { resolve } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { say } from "../../scripts/lib/base/run.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import { hasShopProgramsFor } from "../lib/apps/shop-images.ts";
import { ShopLab } from "../lib/apps/shop-lab.ts";
import { SteadyCaller } from "../lib/apps/steady-caller.ts";

const what = "the release of a stack";
const isPossible =
  hasGoEngine("stack-release.test.ts") && hasNetworkLabFor(what) && hasShopProgramsFor(what);

test.runIf(isPossible)(
  "a failed migration and a canary fail no request, and new code never sees the old schema",
  { timeout: 600_000 },
  async () => {
    const lab = await ShopLab.start();
    onTestFinished(() => lab.destroy());
    await lab.startWorkstation();
    const file = resolve("test/stacks/release/compose.yaml");
    const deploy = (variables) =>
      lab.runStep(`export ${variables}; swarmctl stack deploy -f ${file}`);
    const query = (sql) => lab.hosts.exec("release_db", "psql", "-U", "app", "-Atc", sql);
    const listRuns = () =>
      query("SELECT string_agg(DISTINCT role || code, ' ') FROM runs WHERE error = ''");
    const askAll = async (port) =>
      new Set(
        await Promise.all(
          [1, 2, 3, 4].flatMap(() => lab.urlsOf(port).map((url) => lab.request(url))),
        ),
      );

    await deploy("VERSION=1");
    const launcher = await lab.hosts.launcherOutside();
    const caller = new SteadyCaller(launcher, lab.urlsOf(8000), { everyMs: 200 });
    onTestFinished(() => void caller.stop());

    await expect(deploy("VERSION=2 MIGRATION=fails")).rejects.toThrow(
      "swarmctl stack rollback release",
    );
    await lab.hosts.until("the old version's cron job", listRuns, /^cron1 web1 worker1\n$/);
    expect(await askAll(8101)).toEqual(new Set(["1"]));
    await expect(askAll(8102)).rejects.toThrow("curl");

    await deploy("VERSION=2");
    await lab.hosts.until("both versions", listRuns, /^cron1 cron2 web1 web2 worker1 worker2\n$/);
    expect([await askAll(8101), await askAll(8102)]).toEqual([new Set(["1"]), new Set(["2"])]);

    await lab.runStep("swarmctl stack promote release");
    expect(await askAll(8000)).toEqual(new Set(["2"]));
    const { done, failures } = await caller.stop();
    const inner = await query("SELECT count(*) FROM runs WHERE role = 'worker'");
    say(`${done} requests from outside, ${inner.trim()} from the worker`);
    expect(failures).toEqual([]);
    expect(await query("SELECT * FROM runs WHERE error <> '' OR code > schema")).toBe("");
  },
);
