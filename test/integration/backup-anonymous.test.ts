// Backs up an image's volume that a running task still has of its own, and restores it while its host prunes volumes.
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { ContainerHosts } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import { ensureTestImage } from "../../scripts/lib/images/test-image.ts";
import { makeTestDir } from "../../scripts/lib/swarm/swarmd-run.ts";

const what = "backups of anonymous volumes";
const isPossible = hasGoEngine(what) && hasNetworkLabFor(what) && hasProgramsFor(what, ["restic"]);
const image = "swarmkit-test:declares";

test.runIf(isPossible)(
  "the switch to safe defaults ends no backups",
  { timeout: 300_000 },
  async () => {
    const dir = makeTestDir();
    onTestFinished(() => dir.remove());
    const hosts = await ContainerHosts.start("anb", ["host"], { managers: 1 });
    onTestFinished(() => hosts.destroy());
    const engine = hosts.engine("host");
    const ctl = (line: string, ...more: string[]) =>
      hosts.local.mustCtl(...line.split(" "), ...more);
    const write = (text: string) =>
      hosts.exec("db", "sh", "-c", `echo ${text} | tee /data/f > /v/f`);
    await ensureTestImage(engine.socketPath, image, ["VOLUME /data"]);
    await ctl("backup enable", join(dir.path, "repository"), "--output", join(dir.path, "kit"));
    const flags = "--init --volume vol:/v --backup-method pause --backup-verify never";
    await ctl(`service create --name db --update-monitor 1ms ${flags} ${image} sleep 1000`);
    await write("saved");
    await ctl("cluster update --defaults safe");
    await hosts.until("the volume to be kept", () => ctl("volume ls --local"), /db-anon\.1\./);
    await ctl("backup run db");
    await write("later");

    // Up to API 1.41, a prune includes named volumes, and has no such filter.
    const api = Number(await engine.docker("version", "--format", "{{.Client.APIVersion}}"));
    const prune = ["volume", "prune", "--force", ...(api > 1.41 ? ["--filter=all=1"] : [])];
    let isRestoring = true;
    const restore = ctl("backup restore db").finally(() => {
      isRestoring = false;
    });
    const pruneMeanwhile = async (): Promise<void> => {
      while (isRestoring) await engine.docker(...prune);
    };
    await Promise.all([restore, pruneMeanwhile()]);
    expect(await hosts.exec("db", "cat", "/data/f", "/v/f")).toBe("saved\nsaved\n");
    const volumes = await engine.docker("volume", "ls", "-q");
    expect(volumes).not.toContain(".incoming-");
    expect(volumes.match(/\.replaced-/g)).toHaveLength(2);
  },
);
