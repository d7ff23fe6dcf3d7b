// Tests pods in a swarm that also has the previous release and Docker's nodes and clients. The tests run in order.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { ContainerHosts } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import { buildRelease, hasReleaseFor } from "../../scripts/lib/swarm/previous-release.ts";

const title = "pods in a mixed swarm";
const isPossible = hasGoEngine(title) && hasNetworkLabFor(title) && (await hasReleaseFor(title));
const image = "swarmkit-test:latest";
const command = ["sh", "-c", "trap 'exit 0' TERM; sleep 100000 & wait"];
const apiSocket = "unix:///run/docker/swarm.sock";

let hosts: ContainerHosts;
let swarmd: string;

const ctl = (line) => hosts.local.mustCtl(...line.split(" "));
const list = (host, flag = "-a") => hosts.engine(host).docker("ps", flag, "--format", "{{.Names}}");

function deploy(stack, settings, sideImage = image, node = hosts.local.manager) {
  const side = { image: sideImage, command, environment: { WHO: "side" }, tmpfs: ["/own"] };
  const services = {
    app: { image, command, deploy: { update_config: { monitor: "1ms" }, ...settings } },
    side: { ...side, network_mode: "service:app" },
  };
  const path = join(hosts.engine("one").path, "pod.json");
  writeFileSync(path, JSON.stringify({ services }));
  return hosts.local.ctlOn(node, "stack", "deploy", stack, "-d", "--no-resolve-image", "-c", path);
}

beforeAll(async () => {
  if (!isPossible) return;
  ({ swarmd } = await buildRelease());
  const flags = ["--listen-docker-api", apiSocket];
  hosts = await ContainerHosts.start("pm", ["one", "two"], { swarmd, flags });
  await hosts.addDocker("docker");
});
afterAll(() => hosts?.destroy());

describe.runIf(isPossible)(title, () => {
  test("an older leader gets no part of the stack", async () => {
    expect((await deploy("all", {})).stderr).toMatch(/sidecars .*: one\n {2}Fix: upgrade/);
    expect((await ctl("network ls")) + (await ctl("service ls"))).not.toContain("all_");
  });

  test("older nodes and Docker's get no task", async () => {
    await hosts.local.manager.upgrade();
    await hosts.local.untilOutput(["node", "inspect", "one", "--format", "json"], /feature\.pods/);
    expect(await deploy("all", { mode: "global" })).toMatchObject({ status: 0 });
    await deploy("workers", { placement: { constraints: ["node.role==worker"] } });
    await hosts.until("the pod", () => list("one", "-a=false"), /\.side/);
    const why = async () => (await hosts.local.ctl("task", "why", "workers_app.1")).stdout;
    await hosts.until("the reason", why, /run a current swarmd .*\((docker, two|two, docker)\)/);
    expect([await list("two"), await list("docker")]).toEqual(["", ""]);
    expect(await hosts.local.list("service", "ps", "all_app")).toHaveLength(1);
  });

  test("an update by Docker's client keeps the pod whole", async () => {
    const update = "service update -d --env-add WHO=main --mount-add type=tmpfs,dst=/main all_app";
    await hosts.runOn("one", "docker", "-H", apiSocket, ...update.split(" "));
    const show = (name) =>
      hosts.engine("one").docker("exec", name, "sh", "-c", "echo $WHO $(ls -d /own /main)");
    const showAll = async () =>
      (await Promise.all((await list("one", "-a=false")).trim().split("\n").sort().map(show))).join(
        "",
      );
    await hosts.until("the new pod", showAll, /^main \/main\nside \/own\n$/);
    await ctl("stack rm all workers");
  });

  test("a worker fetches a sidecar's pushed image, which cannot be removed", async () => {
    vi.stubEnv("DOCKER_HOST", `unix://${hosts.engine("one").socketPath}`);
    await hosts.engine("one").docker("tag", image, "side:1");
    await ctl("image push side:1");
    await hosts.local.nodes[1].upgrade();
    await deploy("pushed", { placement: { constraints: ["node.role==worker"] } }, "side:1");
    await hosts.until("the pod", () => list("two", "-a=false"), /\.side/);
    expect((await hosts.local.ctl("image", "rm", "side:1")).stderr).toContain("pushed_app");
  });

  test("a downgraded node removes the whole pod, even while it is paused", async () => {
    await ctl("node update two --availability pause");
    await hosts.local.nodes[1].upgrade(swarmd);
    await hosts.local.untilOutput(["task", "ls", "-a"], /pushed_app.* REJECTED/);
    await hosts.until("no container", () => list("two"), /^$/);
  });
});

test.runIf(isPossible)("a Docker leader gets no part of a stack with a pod", async () => {
  await hosts.destroy();
  hosts = await ContainerHosts.startDocker("pm", ["one"]);
  const node = await hosts.joinDocker("two", "manager");
  await hosts.local.waitUntilServing(node);
  expect((await deploy("all", {}, image, node)).stderr).toMatch(
    /sidecars .*: one\n {2}Fix: upgrade/,
  );
  for (const kind of ["network", "service"])
    expect(await hosts.engine("one").docker(kind, "ls")).not.toContain("all_");
});
