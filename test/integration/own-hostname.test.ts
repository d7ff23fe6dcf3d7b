// Tests what a task's hostname resolves to inside the task, which is the address that clustered software advertises.
import { existsSync } from "node:fs";
import { beforeAll, describe, expect, test } from "vitest";
import { ContainerHosts } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";

const title = "the hostname of a task with a published port";

describe.runIf(hasGoEngine("own-hostname.test.ts") && hasNetworkLabFor(title))(title, () => {
  let hosts: ContainerHosts;
  const ctl = (line: string) => hosts.local.mustCtl(...line.split(" "));
  const create = (flags: string) =>
    ctl(
      `service create --no-resolve-image --update-monitor 1ms --stop-grace-period 1s ${flags} swarmkit-test:latest`,
    );
  const run = async (task: string, script: string) =>
    (await hosts.exec(task, "sh", "-c", script)).trim();

  beforeAll(async () => {
    hosts = await ContainerHosts.start("oh", ["one"]);
    for (const name of ["zone", "back"]) await ctl(`network create ${name}`);
    return () => hosts.destroy();
  });

  test("resolves to its first network, through a file that lasts as long as the container", async () => {
    await create(
      "--name web -p 8080:80 --network zone --network back --host six:2001:db8::1 --restart-condition none",
    );
    expect(await run("web.1", "hostname -i")).toBe(await hosts.addressOf("web.1", "zone"));
    expect(await run("web.1", "echo '# mine' >>/etc/hosts; cat /etc/hosts")).toMatch(
      /^127.0.0.1\tlocalhost\n.*2001:db8::1\tsix\n.*# mine$/s,
    );
    const id = await run("web.1", "hostname");
    const engine = hosts.engine("one");
    const path = await engine.docker("inspect", "--format", "{{.HostsPath}}", id);
    const exists = async () => String(existsSync(path.trim()));
    await engine.docker("kill", id);
    await hosts.local.api.until("the task to fail", ({ tasks }) =>
      tasks.find(({ status }) => status.state === "FAILED"),
    );
    expect(await engine.docker("cp", `${id}:/etc/hostname`, "-")).toContain(id);
    expect(await exists()).toBe("true");
    await ctl("service rm web");
    await hosts.until("the file to be removed", exists, /false/);
  });

  test("comes first in the engine's file if the service uses host-gateway", async () => {
    await create(
      "--name db -p 8081:80 --network zone --hostname db-{{.Task.Slot}}.test --host gate:host-gateway",
    );
    const address = await hosts.addressOf("db.1", "zone");
    expect(await run("db.1", "grep -m1 db-1 /etc/hosts")).toBe(`${address}\tdb-1.test db-1`);
    expect(await run("db.1", "cat /etc/hosts")).toMatch(/^[\d.]+\tgate$/m);
  });
});
