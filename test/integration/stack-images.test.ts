// A Compose project whose tags move, in Debian's registry and on its host, before and after its adoption; the release of newer
// images; and images that start slowly. The tests mostly wait, so they share the host at the same time.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { hasCondaProgramsFor } from "../../scripts/lib/debian/conda-programs.ts";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { ContainerHosts } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import { type DockerShell, openDockerShell } from "../lib/docker/docker-shell.ts";
import { type DockerRegistry, startDockerRegistry } from "../lib/servers/docker-registry.ts";

const title = "images with safe defaults";
const isPossible =
  hasGoEngine(title) &&
  hasNetworkLabFor(title) &&
  hasProgramsFor(title, ["docker-registry"]) &&
  hasCondaProgramsFor(title, ["docker", "docker-compose"]);

const common = {
  command: "sleep 999",
  restart: "always",
  stop_grace_period: "1s",
  deploy: { update_config: { monitor: "1s" } },
};

let hosts: ContainerHosts;
let shell: DockerShell;
/** Uses the swarm's Docker API instead of the engine's. */
let swarmShell: DockerShell;
let registry: DockerRegistry;

const pathOfFile = () => join(hosts.local.directory, "compose.yaml");
const ctl = (line: string) => hosts.local.ctl(...line.split(" "), "-c", pathOfFile());
const build = (name: string, change: string) =>
  shell.sh(`docker commit -c '${change}' base ${name}`);
const listVersions = () =>
  shell.sh(
    "for it in db cache local; do docker exec $(docker ps -qlf name=app_$it) sh -c 'echo $V'; done | xargs",
  );

async function publish(name: string, version: number) {
  const next = `next-${name}`;
  await build(next, `ENV V=${name}${version}`);
  const image = await registry.push(hosts.engine("one").socketPath, next, `${name}:latest`);
  await shell.sh(`docker rmi ${next}`);
  return image;
}

beforeAll(async () => {
  if (!isPossible) return;
  const flags = ["--listen-docker-api", "unix:///run/docker/swarm.sock"];
  hosts = await ContainerHosts.start("ki", ["one"], { flags });
  const { path, pid, socketPath } = hosts.engine("one");
  const launcher = ["nsenter", "--target", String(pid), "--net", "--"];
  registry = await startDockerRegistry({
    host: { address: "127.0.0.1", launcher },
    isPublic: true,
  });
  shell = await openDockerShell(socketPath, hosts.local.directory);
  swarmShell = await openDockerShell(join(path, "run", "swarm.sock"), hosts.local.directory);
  await shell.sh("docker create --name base swarmkit-test:latest true");
  await hosts.local.mustCtl("cluster", "update", "--defaults", "safe");
  return async () => {
    await registry.stop();
    await hosts.destroy();
  };
}, 300_000);

describe.runIf(isPossible).concurrent(title, () => {
  test("stay through an adoption, a deployment and a removal, until a request", async () => {
    const services = {
      db: { ...common, image: `${registry.address}/db`, volumes: ["data:/data"] },
      cache: { ...common, image: `${registry.address}/cache` },
      local: { ...common, image: "local" },
    };
    writeFileSync(pathOfFile(), JSON.stringify({ services, volumes: { data: {} } }));
    for (const name of ["db", "cache"]) await publish(name, 8);
    await build("local", "ENV V=local8");
    await shell.sh("compose up -d; docker exec app-db-1 touch /data/rows");
    for (const name of ["db", "cache"]) await publish(name, 9);
    await shell.sh("compose pull cache");
    await build("local", "ENV V=local9");

    const refused = await ctl("stack deploy --adopt app");
    expect(refused.status).toBe(1);
    await shell.sh(/run '(docker tag .*?)'/.exec(refused.stderr)?.[1] ?? refused.stderr);
    const adopted = await ctl("stack deploy --adopt app");
    expect(adopted.status, adopted.stderr).toBe(0);
    expect(await listVersions()).toBe("db8 cache8 local8");

    expect(await ctl("stack deploy app")).toMatchObject({
      stdout: expect.stringContaining("is up to date"),
      stderr: expect.stringMatching(/services.db keeps .* although the tag has moved/),
    });
    await hosts.local.mustCtl("stack", "rm", "app");
    expect(await ctl("stack deploy app")).toMatchObject({ status: 0 });
    expect(await listVersions()).toMatch(/^db8 /);

    const { stdout } = await ctl("stack deploy --resolve-image always app");
    expect(stdout).toMatch(/app_db .*same tag, different contents/);
    expect(await listVersions()).toBe("db9 cache9 local8");
  }, 240_000);

  test(
    "are reported when their tag moves, applied, and rolled back if they crash",
    testRelease,
    240_000,
  );

  test("get a start period for their health check, unless one is stated", async () => {
    const check = (flags: string) => `HEALTHCHECK --interval=200ms --retries=1 ${flags}CMD ls /up`;
    await build("checked", check(""));
    await build("stated", check("--start-period=1ms "));
    const own = ["--health-cmd", "ls /up", "--health-interval", "200ms", "--health-retries", "1"];
    const start = async (name: string, ...words: string[]) => {
      const flags = `--name ${name} --no-resolve-image --restart-condition none`.split(" ");
      const command = ["sh", "-c", "sleep 4; touch /up; exec sleep 999"];
      await hosts.local.mustCtl("service", "create", "-d", ...flags, ...words, ...command);
      const ask = () => hosts.local.mustCtl("service", "ps", name, "--format", "{{.CurrentState}}");
      await hosts.until(name, ask, /running|failed/i);
      return /running/i.test(await ask());
    };
    const results = await Promise.all([
      start("image-check", "checked"),
      start("own-check", ...own, "swarmkit-test:latest"),
      start("image-period", "stated"),
      start("own-period", "--health-start-period", "1ms", "checked"),
      start("short-grace", "--health-grace", "1s", "checked"),
    ]);
    expect(results).toEqual([true, true, false, false, false]);
  }, 120_000);
});

async function testRelease() {
  const run = (line: string) => hosts.local.mustCtl(...line.split(" "));
  const until = (name: string, image: string, state?: string) =>
    hosts.local.api.until(`${name} to have ${image} in state ${state}`, ({ services }) =>
      services.find(
        ({ spec, updateStatus }) =>
          spec.annotations.name === name &&
          spec.task.container.image === image &&
          updateStatus?.state === state,
      ),
    );
  const image = `${registry.address}/site`;
  const quick = { update_config: { monitor: "1s" }, rollback_config: { monitor: "1s" } };
  const own = { image, command: "sleep 999", stop_grace_period: "100ms", deploy: quick };
  const services = {
    web: { ...own, command: ["sh", "-c", "test $$V != site3 && exec sleep 999"] },
    worker: own,
    idle: { image, deploy: { replicas: 0 } },
  };
  writeFileSync(join(hosts.local.directory, "site.yaml"), JSON.stringify({ services }));
  const deploy = () => swarmShell.sh("docker stack deploy --detach -c site.yaml site 2>&1");
  const first = await publish("site", 1);
  await deploy();
  const second = await publish("site", 2);
  expect(await deploy()).toContain("swarmctl image update site_web");
  await until("site_web", first);
  // Some versions of the Docker CLI send this tag without a digest.
  await swarmShell.sh(`docker service update --detach --image ${image} site_idle`);
  const format = "--format {{.Spec.TaskTemplate.ContainerSpec.Image}}";
  expect([second, `${image}:latest`, image]).toContain(
    await swarmShell.sh(`docker service inspect ${format} site_idle`),
  );

  expect(await run("image outdated site_web")).toMatch(/site_web .* outdated/);
  await run("image update site_web");
  await until("site_web", second, "COMPLETED");

  const third = await publish("site", 3);
  await run("cluster update --check-images 1h");
  await run("service update --detach site_web --auto-update");
  await until("site_web", second, "ROLLBACK_COMPLETED");
  // The worker can run that image, and its update shows that the leader has gone on releasing.
  await run("service update --detach site_worker --auto-update");
  await until("site_worker", third, "COMPLETED");
  expect(await run("image outdated site_web")).toContain("has already failed");
  expect((await run("service history site_web")).match(/automatic update/g)).toHaveLength(1);
  expect(await shell.sh("docker exec $(docker ps -qf name=site_web) sh -c 'echo $V'")).toBe(
    "site2",
  );
}
