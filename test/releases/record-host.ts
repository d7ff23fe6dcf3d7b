// Records what a release stores on a host with systemd and Docker Engine. The host has its own file system and name, so
// the sample has the standard paths, and none of this machine.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import {
  installEngine,
  installLargeImage,
  installProgram,
  write,
} from "../../scripts/debian-hosts/debian-engine-host.ts";
import type { DebianHost } from "../../scripts/debian-hosts/debian-host.ts";
import { DebianHosts } from "../../scripts/debian-hosts/debian-hosts.ts";
import { run, runOrThrow } from "../../scripts/lib/base/run.ts";
import { buildMariadbImage } from "../../scripts/lib/images/mariadb-image.ts";
import { buildPostgresImage } from "../../scripts/lib/images/postgres-image.ts";
import { ensureTestImage } from "../../scripts/lib/images/test-image.ts";
import { buildInstallTree } from "../../scripts/lib/swarm/previous-release.ts";
import { startDockerRegistry } from "../lib/servers/docker-registry.ts";

/** The first sample of 0.5.0, which added `up --local` and the later steps. */
const firstWithAllSteps = "6aab1e94";
/** The last release without protected data. */
const lastWithoutProtection = "871faf7f";
const name = "test-host";
const settings =
  "--setting listen-users=0.0.0.0:4243 --setting listen-docker-api=unix:///run/swarm-api.sock";

/** Copies the sample's files to `target`. */
export async function recordHost(commit: string, target: string): Promise<void> {
  const hasAllSteps = await isAncestor(firstWithAllSteps, commit);
  const protection = (await isAncestor(commit, lastWithoutProtection)) ? "" : "protection";
  const release = await buildInstallTree(commit);
  await using cleanups = new AsyncDisposableStack();
  const hosts = await DebianHosts.start([name]);
  cleanups.defer(() => hosts.destroy());
  const host = hosts.host(name);
  const environment = { PATH: `${hosts.sshDir}:${process.env["PATH"]}`, HOME: hosts.sshDir };
  const options = { environment, timeoutMs: 1_200_000 };
  const ssh = (script: string) => runOrThrow(join(hosts.sshDir, "ssh"), [name, script], options);
  await installEngine(host);
  write(host, "/srv/fill-host.sh", readFileSync("test/releases/fill-host.sh"));
  const fill = `ADDRESS=${host.address} sh /srv/fill-host.sh users pod processes lan`;
  if (hasAllSteps) {
    const variables = await provideImages(host, cleanups);
    for (const path of ["/usr/bin/restic", "/usr/sbin/keepalived"])
      await installProgram(host, path);
    await runOrThrow("cp", ["-r", release, host.pathOf("/srv/release")]);
    await ssh(`/srv/release/bin/swarmctl up --local ${settings}`);
    await ssh(
      `${variables} ${fill} interruption backups fencing floating_ip ${protection} adoption save_files faults`,
    );
  } else {
    await runOrThrow(join(release, "bin/swarmctl"), ["up", name, ...settings.split(" ")], options);
    await ssh(`${fill} save_files`);
  }
  await runOrThrow("cp", ["-a", host.pathOf("/sample"), target]);
}

async function isAncestor(earlier: string, later: string): Promise<boolean> {
  return (await run("git", ["merge-base", "--is-ancestor", earlier, later])).status === 0;
}

/** Returns the shell variables that name the images. */
async function provideImages(host: DebianHost, cleanups: AsyncDisposableStack): Promise<string> {
  const [postgres, mariadb] = [await buildPostgresImage(), await buildMariadbImage()];
  for (const image of [postgres, mariadb]) await installLargeImage(host, image);
  const launcher = ["nsenter", `--net=${host.pathOf("/proc/1/ns/net")}`, "--"];
  const registry = await startDockerRegistry({
    host: { address: "127.0.0.1", launcher },
    isPublic: true,
  });
  cleanups.defer(() => registry.stop());
  const socket = host.pathOf("/run/docker.sock");
  const id = await ensureTestImage(socket, "pulled:1");
  const pulled = await registry.push(socket, "pulled:1", "pulled:1");
  await host.run("docker", "rmi", "--force", id);
  return `POSTGRES_IMAGE=${postgres.name} MARIADB_IMAGE=${mariadb.name} PULLED_IMAGE=${pulled}`;
}
