// Tests that a fixed address follows its task between real engines, as seen by a client on the LAN and by another task.
import { spawnSync } from "node:child_process";
import { beforeAll, describe, expect, test } from "vitest";
import { skip } from "../../scripts/lib/base/skip.ts";
import { ContainerHosts, productionHeartbeat } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";

const isPossible = hasGoEngine("fixed-addresses.test.ts") && hasNetworkLabFor("fixed addresses");
const image = "swarmkit-test:latest";
const lanAddress = "192.0.2.200";
/** The first address that the allocator would otherwise give to a virtual IP. */
const overlayAddress = "10.77.0.2";
const reachMsMax = 5000;

function hasDriver(driver: string): boolean {
  const probe = `ip link add v0 type veth peer name v1 && ip link add link v0 name v2 type ${driver}`;
  const { status } = spawnSync("unshare", ["--net", "sh", "-c", probe]);
  return (
    status === 0 ||
    skip(`fixed addresses on ${driver}`, `this kernel lacks ${driver}`, { isOptional: true })
  );
}

/** Returns a command that prints the hostname of the container at an address. */
function ask(address: string): readonly string[] {
  return [
    "sh",
    "-c",
    `printf 'GET /cgi-bin/who HTTP/1.0\\r\\n\\r\\n' | busybox nc -w 1 ${address} 80`,
  ];
}

let hosts: ContainerHosts;
const ctl = (line: string) => hosts.local.mustCtl(...line.split(" "));
const create = `service create --no-resolve-image --name web --constraint node.role==worker --stop-grace-period 1s --restart-delay 0s --update-order start-first --update-monitor 1s --rollback-monitor 1s --network name=lan,ip=${lanAddress} --network name=back,ip=${overlayAddress} ${image}`;
let current = { host: "", container: "" };

/** Waits for a new container to answer on both addresses. Returns how long after its start the LAN reached it. */
async function untilReplaced(): Promise<number> {
  const other = new RegExp(`^(?!${current.container}$)[0-9a-f]{12}$`, "m");
  const reply = await hosts.until("a reply", () => hosts.runOutside(...ask(lanAddress)), other);
  const reachedAt = Date.now();
  const container = other.exec(reply)?.[0] ?? "";
  const host = await hosts.local.api.until("the task to run", ({ nodes, tasks }) => {
    const task = tasks.find(
      ({ status }) =>
        status.state === "RUNNING" && status.container?.containerId.startsWith(container),
    );
    return nodes.find(({ id }) => id === task?.nodeId)?.description?.hostname;
  });
  current = { host, container };
  for (const name of [overlayAddress, "web"])
    await hosts.until(name, () => hosts.exec("client", ...ask(name)), new RegExp(container));
  const engine = hosts.engine(host);
  expect(await engine.docker("exec", container, "nslookup", "client")).toContain("10.77.0.");
  const startedAt = await engine.docker("inspect", "-f", "{{.State.StartedAt}}", container);
  return reachedAt - Date.parse(startedAt.trim());
}

for (const driver of ["macvlan", "ipvlan"]) {
  describe.runIf(isPossible && hasDriver(driver))(
    `a fixed address on ${driver} and overlay`,
    () => {
      beforeAll(async () => {
        hosts = await ContainerHosts.start(
          driver.slice(0, 3),
          ["one", "two", "three"],
          productionHeartbeat,
        );
        return () => hosts.destroy();
      });

      test("is reachable", async () => {
        // Like a router, the client trusts its ARP cache for an hour. Only an announcement can redirect it.
        await hosts.runOutside(
          "sysctl",
          "-w",
          "net.ipv4.neigh.eth0.base_reachable_time_ms=3600000",
        );
        await ctl(
          `network create -d ${driver} -o parent=eth0 --subnet 192.0.2.0/24 --ip-range 192.0.2.64/30 --gateway 192.0.2.254 --aux-address printer=192.0.2.65 lan`,
        );
        await ctl("network create --subnet 10.77.0.0/24 back");
        await ctl(create);
        await ctl(
          `service create --no-resolve-image --update-monitor 1s --name client --constraint node.role==manager --network back ${image}`,
        );
        await untilReplaced();
      });

      test("shares the LAN with tasks that get their addresses from one range", async () => {
        await ctl(
          `service create --no-resolve-image --update-monitor 2s --name each --mode global --stop-grace-period 1s --network lan ${image}`,
        );
        const replies = await Promise.all(
          [64, 66, 67].map((host) => hosts.runOutside(...ask(`192.0.2.${host}`))),
        );
        expect(new Set(replies.map((reply) => reply.slice(-12))).size).toBe(3);
        await ctl("service rm each");
      });

      replacementsSuite();
    },
  );
}

function replacementsSuite(): void {
  test("follows a drain", async ({ annotate }) => {
    const { host } = current;
    const [reachMs] = await Promise.all([
      untilReplaced(),
      ctl(`node update --availability drain ${host}`),
    ]);
    await annotate(`reached ${reachMs} ms after the start`);
    expect(reachMs).toBeLessThan(reachMsMax);
    await ctl(`node update --availability active ${host}`);
  });

  test("follows a move", async () => {
    const target = current.host === "two" ? "three" : "two";
    await ctl(`service move web.1 ${target}`);
    await untilReplaced();
    expect(current.host).toBe(target);
  });

  test("survives an update, a rollback, a crash, and a new service", async () => {
    await ctl("service update --env-add VERSION=2 web");
    await untilReplaced();
    await ctl("service rollback web");
    await untilReplaced();
    await hosts.engine(current.host).docker("kill", current.container);
    await untilReplaced();
    await ctl("service rm web");
    await ctl(create);
    await untilReplaced();
  });

  test("stays with the replacement when a disconnected node returns", async () => {
    const { host } = current;
    await hosts.runOn(host, "ip", "link", "set", "eth0", "down");
    await untilReplaced();
    await hosts.runOn(host, "ip", "link", "set", "eth0", "up");
    await hosts.until("the old task to stop", () => hosts.countContainers("web"), /^1$/);
    // The worst case: the old container was the last to answer an ARP request.
    await hosts.runOutside(
      ...`ip neigh replace ${lanAddress} lladdr 02:00:00:00:99:99 nud reachable dev eth0`.split(
        " ",
      ),
    );
    await hosts.until(
      "a reply",
      () => hosts.runOutside(...ask(lanAddress)),
      new RegExp(current.container),
    );
  });

  test("follows a power loss", async ({ annotate }) => {
    const [reachMs] = await Promise.all([untilReplaced(), hosts.lose(current.host)]);
    await annotate(`reached ${reachMs} ms after the start`);
    expect(reachMs).toBeLessThan(reachMsMax);
  });
}
