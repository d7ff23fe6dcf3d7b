// The row in which a worker's disk fills up while it holds three images of a removed service.
import { spawn } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { ensureTestImage } from "../../lib/images/test-image.ts";
import { rollOut, toServer } from "./application.ts";
import type { Row, Scene } from "./trial.ts";

/** On the worker's own loopback interface, where the engine accepts a registry without TLS. */
const registry = "127.0.0.1:5000";

export const oldImages: Row = {
  name: "old-images",
  hasDisks: true,
  holdSeconds: 120,
  inject: async (scene) => {
    const { worker, observer, orchestrator, signal, hold, notes } = scene;
    await startRegistry(scene);
    const ids: string[] = [];
    for (const revision of [1, 2, 3]) {
      const image = `${registry}/old:${revision}`;
      ids.push(await ensureTestImage(worker.socketPath, image));
      await worker.docker("push", image);
      await worker.docker("rmi", image);
      await rollOut(scene, { ...toServer("old", image, 1, revision), host: worker }, signal);
      observer.doom(({ service }) => service === "old");
    }
    await orchestrator.remove("old");
    const [disk] = scene.disksOf(worker);
    hold(await disk.fill(97));
    await scene.at(scene.holdSeconds);
    const left = await worker.docker("images", "--quiet", "--no-trunc");
    notes.push(`${ids.filter((id) => left.includes(id)).length} of ${ids.length} old images left`);
  },
};

async function startRegistry({ hosts, worker, hold }: Scene): Promise<void> {
  const file = join(worker.path, "registry.yml");
  const storage = { filesystem: { rootdirectory: join(worker.path, "registry") } };
  writeFileSync(file, JSON.stringify({ version: "0.1", storage, http: { addr: registry } }));
  const words = ["--pdeathsig", "KILL", ...worker.launcher, "docker-registry", "serve", file];
  const server = spawn("setpriv", words, { stdio: "ignore" });
  hold(async () => void server.kill());
  const ping = (): Promise<string> =>
    hosts.runOn(worker.name, "curl", "--silent", "--noproxy", "*", `http://${registry}/v2/`);
  await hosts.until("docker-registry to respond", ping, /^\{\}/);
}
