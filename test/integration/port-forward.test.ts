// Tests `swarmctl port-forward` with real engines. The tasks run on a host other than the leader and the client's manager.
import { spawn } from "node:child_process";
import { createHash, randomBytes } from "node:crypto";
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { resolve } from "node:path";
import { text } from "node:stream/consumers";
import { beforeAll, describe, expect, onTestFinished, test } from "vitest";
import type { AuditEntry } from "../../packages/proto/gen/types.ts";
import { forwardsPerNodeMax } from "../../packages/swarmd/src/core/engine-exchange/engine-limits.ts";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { ContainerHosts } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import { makeSshHosts } from "../../scripts/lib/hosts/own-ssh.ts";
import { type PortForward, startPortForward } from "../../scripts/lib/swarm/port-forward.ts";

const title = "port-forward";
const isPossible = hasGoEngine(title) && hasNetworkLabFor(title) && hasProgramsFor(title, ["sshd"]);
const inShop = "--label com.docker.stack.namespace=shop --constraint node.hostname==three";
const web = "--no-resolve-image --update-monitor 1s --stop-grace-period 1s swarmkit-test:latest";

let hosts: ContainerHosts;

function ctl(line: string): Promise<string> {
  return hosts.local.mustCtl(...line.split(" "));
}

function socketOf(index: number): string {
  return hosts.local.nodes[index]?.controlSocket ?? "";
}

async function forward(...command: Parameters<typeof startPortForward>): Promise<PortForward> {
  const started = await startPortForward(...command);
  onTestFinished(started.stop);
  return started;
}

function dial(port: number | undefined): Socket {
  const socket = connect({ host: "127.0.0.1", port: port ?? 0, allowHalfOpen: true });
  onTestFinished(() => void socket.destroy());
  return socket;
}

async function echo(socket: Socket): Promise<string> {
  socket.write("ping");
  return String(await once(socket, "data"));
}

const sha256 = (bytes: Buffer): string => createHash("sha256").update(bytes).digest("hex");

beforeAll(async () => {
  if (!isPossible) return;
  const flags = ["--listen-users", "0.0.0.0:4243"];
  hosts = await ContainerHosts.start("pf", ["one", "two", "three"], { flags, managers: 3 });
  await ctl(`service create --name shop_web ${inShop} ${web}`);
  const program = resolve("test/lib/apps/port-servers-program.ts");
  const [launcher = "", ...words] = await hosts.launcherOf("shop_web");
  const address = await hosts.addressOf("shop_web");
  // The servers end with their host.
  const servers = spawn(launcher, [...words, process.execPath, program, address]);
  await once(servers.stdout, "data");
  return () => hosts.destroy();
});

describe.runIf(isPossible)(title, () => {
  test("either side can half-close, and the other direction continues", async () => {
    const { ports } = await forward(`--socket ${socketOf(1)} shop_web :7001 :7002 :7003`);
    const bytes = randomBytes(5_000_000);
    expect(await text(dial(ports[0]).end(bytes))).toBe(sha256(bytes));
    const socket = dial(ports[1]);
    expect(await text(socket.iterator({ destroyOnReturn: false }))).toBe("hello");
    socket.end(bytes);
    expect(await text(dial(ports[2]))).toBe(sha256(bytes));
  });

  test("the task can tell an interrupted upload from a complete one", async () => {
    const { ports } = await forward(`--socket ${socketOf(1)} shop_web :7006 :7003`);
    const socket = dial(ports[0]);
    await echo(socket);
    socket.resetAndDestroy();
    expect(await text(dial(ports[1]))).toBe("reset");
  });

  test("a client that does not read is slowed down, and delays no other connection", async () => {
    const { ports } = await forward(`--socket ${socketOf(1)} shop_web.1 :7004`);
    const [stalled, other] = [dial(ports[0]), dial(ports[0])];
    const chunk = Buffer.alloc(1024 * 1024);
    let sentMib = 0;
    const send = (): void => void (++sentMib < 200 && stalled.write(chunk, send));
    send();
    // Without backpressure, the upload would advance during these round trips until it is complete.
    for (let quiet = 0, before = 0; quiet < 100; before = sentMib) {
      expect(await echo(other)).toBe("ping");
      quiet = sentMib === before ? quiet + 1 : 0;
    }
    expect(sentMib).toBeLessThan(100);
    let received = 0;
    for await (const { length } of stalled) {
      received += length;
      if (received === 199 * chunk.length) break;
    }
    expect(sentMib).toBe(200);
  });

  test("a refused or reset connection fails alone, and Ctrl-C exits with 0", async () => {
    const command = await forward(`--socket ${socketOf(1)} shop_web :7999 :7005 :7004`);
    const [closed, resetting, echoing] = command.ports;
    const kept = dial(echoing);
    await expect(echo(dial(closed))).rejects.toThrow("ECONNRESET");
    await expect(echo(dial(resetting))).rejects.toThrow("ECONNRESET");
    expect(await echo(kept)).toBe("ping");
    const reset = once(kept, "error");
    command.stop();
    expect(await command.exited).toBe(0);
    await reset;
    expect(command.stderr()).toContain("port 7999 of shop_web.1: connection refused");
  });

  test("a node's connections are limited, and leave room for exec", async () => {
    const { ports, stderr } = await forward(`--socket ${socketOf(1)} shop_web :7004`);
    for (let count = 0; count < forwardsPerNodeMax; count += 10)
      await Promise.all(Array.from({ length: 10 }, () => echo(dial(ports[0]).on("error", String))));
    await expect(echo(dial(ports[0]))).rejects.toThrow("ECONNRESET");
    expect(await ctl("task exec shop_web echo works")).toBe("works\n");
    expect(stderr()).toContain(`limit of ${forwardsPerNodeMax} forwarded connections`);
  });
});

describe.runIf(isPossible)(`${title} from another machine`, () => {
  test("roles apply, connections are audited once, and revocation ends the command", async () => {
    await ctl(`service create --name shop_host --network host ${inShop} ${web}`);
    const outside = await hosts.launcherOutside();
    const as = async (name: string, grant: string) => {
      const SWARM_CREDENTIAL = (await ctl(`user add ${name} --role ${grant}`)).trim();
      const host = `--host tcp://${hosts.engine("two").address}:4243`;
      return (line: string) => forward(`${host} ${line}`, { SWARM_CREDENTIAL }, outside);
    };
    const get = ({ ports }: PortForward) =>
      hosts.runOutside("curl", "-sS", `127.0.0.1:${ports[0]}`);
    const refusal = /exit code 4: .*port forwarding needs/;
    await expect((await as("watcher", "viewer"))("shop_web :80")).rejects.toThrow(refusal);
    await expect((await as("ci", "deployer --stack shop"))("shop_web :80")).rejects.toThrow(
      refusal,
    );
    const rival = await as("rival", "deployer --stack bank --exec");
    await expect(rival("shop_web :80")).rejects.toThrow("exit code 3");
    expect(await get(await (await as("boss", "admin"))("shop_host :80"))).toContain(
      "swarmkit-test",
    );
    const dev = await as("dev", "deployer --stack shop --exec");
    await expect(dev("shop_host :80")).rejects.toThrow(/exit code 4: .*admin role/);

    const command = await dev("shop_web :80 :7004");
    for (let count = 0; count < 5; count += 1)
      expect(await get(command)).toContain("swarmkit-test");
    const entries = await hosts.local.list<AuditEntry>("audit");
    expect(entries.filter(({ result, user }) => user === "dev" && result === "ok")).toMatchObject([
      { type: "exec", request: "port-forward 80", kind: "task", stack: "shop" },
    ]);
    const [launcher = "", ...words] = [...outside, "busybox", "nc", "127.0.0.1"];
    const client = spawn(launcher, [...words, String(command.ports[1])]);
    onTestFinished(() => void client.kill());
    client.stdin.write("ping");
    await once(client.stdout, "data");
    const closed = once(client, "close");
    await ctl("user revoke dev");
    await closed;
    expect(await command.exited, command.stderr()).toBe(4);
  });

  test("connections work over SSH, across an update and the loss of the leader", async () => {
    const health = ["--health-cmd", "wget -qO- 127.0.0.1", "--health-interval", "2s"];
    const create = `service create --name shop_site ${inShop}`;
    await hosts.local.mustCtl(...create.split(" "), ...health, ...web.split(" "));
    const { PATH } = await makeSshHosts(hosts.local.directory, { manager: [] });
    const command = await forward(`--host ssh://manager${socketOf(1)} shop_site :80`, { PATH });
    const askHostname = async () => {
      const socket = dial(command.ports[0]);
      socket.write("GET /cgi-bin/who HTTP/1.0\r\n\r\n");
      const response = await text(socket);
      expect(response).toMatch(/\n[0-9a-f]{12}\n$/);
      return response.slice(-13);
    };
    const before = await askHostname();

    await ctl("service update --detach --force shop_site");
    await hosts.local.api.until("the old task to be replaced", ({ tasks }) =>
      tasks.find(
        (it) => it.serviceAnnotations.name === "shop_site" && it.desiredState === "SHUTDOWN",
      ),
    );
    // This connection waits for the new task.
    const after = await askHostname();
    expect(after).not.toBe(before);

    await (await hosts.local.waitForLeader()).stop("SIGKILL");
    expect(await askHostname()).toBe(after);
  });
});
