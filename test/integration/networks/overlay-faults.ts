// Tests overlay networks during faults of the hosts one and two. Nodes look for damage every 30
// seconds, so each test causes different damage on each host.
import { beforeAll, expect, test } from "vitest";
import { runOrThrow } from "../../../scripts/lib/base/run.ts";
import {
  callFromHost,
  callFromTask,
  countContainers,
  create,
  ctl,
  hosts,
  image,
  on,
} from "./shared-hosts.ts";

let namespace: string;

export function overlayFaultsSuite(): void {
  beforeAll(async () => {
    namespace = `sk-${(await ctl("network", "create", "back")).trim().slice(0, 12)}`;
    await Promise.all([
      create("web", "--network", "back", "--mode", "global", "--publish", "8080:80", image),
      create("caller", "--network", "back", ...on("one"), image),
    ]);
    await untilAllAnswer();
  });

  test("keep their network when its interfaces or its named namespace are deleted", async () => {
    await hosts.runOn("two", "ip", "link", "add", "sk0badcafe", "type", "veth");
    await hosts.engine("two").docker("network", "create", "--driver", "swarmkit", "left");
    await deleteLink("one", /^vx\d+/m);
    await hosts.runOn("two", "ip", "link", "delete", "sk-ing");
    await hosts.runOn("two", "ip", "netns", "delete", namespace);
    await hosts.until("the name", () => hosts.listNamespaces("two"), new RegExp(namespace));
    await untilAllAnswer();
  });

  test("reach each other again after a bridge and a task's veth pair are deleted", async () => {
    await deleteLink("one", /^br0/m);
    await deleteLink("two", /^v[0-9a-f]{8}/m);
    await untilAllAnswer();
  });

  test("have orphaned interfaces and engine networks removed from their host", async () => {
    const links = (): Promise<string> => hosts.runOn("two", "ip", "-brief", "link");
    await hosts.until("no device of former containers", links, /^(?!.*sk0badcafe)/s);
    const networks = (): Promise<string> =>
      hosts.engine("two").docker("network", "ls", "--format", "{{.Name}}.");
    await hosts.until("no network of former tasks", networks, /^(?!.*left\.)/s);
    expect(await networks()).toContain("back.");
  });

  test("have a killed swarmd's probe namespace removed from their host", async () => {
    const tried = "sk-probe-999999";
    const inside = ["--target", String(hosts.engine("two").pid), "--mount", "--net", "--pid"];
    await runOrThrow("nsenter", [...inside, "ip", "netns", "add", tried]);
    const node = hosts.local.nodes.find(({ name }) => name === "two");
    await node?.stop("SIGKILL");
    node?.start();
    await hosts.until("the host to be tidy", () => hosts.listNamespaces("two"), /^(?!.*probe)/s);
    await untilAllAnswer();
  });

  test("reach each other again after a host loses power", async () => {
    await hosts.restart("two");
    await untilAllAnswer();
  });

  // A single host without Docker's rules would get no traffic.
  test("reach each other again after all hosts lose their firewall rules", async () => {
    for (const host of ["one", "two"]) {
      await hosts.runOn(host, "nft", "flush", "ruleset");
      await hosts.runOn(host, "iptables", "-P", "FORWARD", "DROP");
    }
    await hosts.local.untilOutput(["node", "ls"], /firewall-rules.*firewall-rules/s);
    await untilAllAnswer();
  });
}

async function deleteLink(host: string, name: RegExp): Promise<void> {
  const [link = ""] =
    name.exec(await hosts.runOn(host, "ip", "-n", namespace, "-brief", "link")) ?? [];
  await hosts.runOn(host, "ip", "-n", namespace, "link", "delete", link);
}

/** Waits until both hosts' tasks answer, at the service's address and at the other host's published port. */
async function untilAllAnswer(): Promise<void> {
  const calls = {
    task: () => callFromTask("caller", "web", 6),
    host: () => callFromHost("one", hosts.engine("two").address, 6),
  };
  for (const [caller, call] of Object.entries(calls)) {
    const count = async () => String(countContainers(await call()));
    await hosts.until(`both tasks to answer a ${caller}`, count, /^2$/);
  }
}
