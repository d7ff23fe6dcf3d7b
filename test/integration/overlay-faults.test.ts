// Tests overlay networks during host faults, with real kernel networking and engines.
import { beforeAll, describe, expect, test } from "vitest";
import { runOrThrow } from "../../scripts/lib/base/run.ts";
import { ContainerHosts } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";

const isPossible =
  hasGoEngine("overlay-faults.test.ts") && hasNetworkLabFor("overlay network faults");
const image = "swarmkit-test:latest";

describe.runIf(isPossible)("tasks on two hosts", () => {
  let hosts: ContainerHosts;
  let namespace: string;
  const ctl = (...words: readonly string[]) => hosts.local.mustCtl(...words);

  beforeAll(async () => {
    hosts = await ContainerHosts.start("f", ["one", "two"]);
    namespace = `sk-${(await ctl("network", "create", "back")).trim().slice(0, 12)}`;
    await ctl("network", "create", "inside", "--internal");
    const web = ["--name", "web", "--network", "back", "--mode", "global", "--publish", "8080:80"];
    await ctl("service", "create", ...web, image);
    const here = ["--constraint", "node.hostname==one", image, "sleep", "10000"];
    await ctl("service", "create", "--name", "caller", "--network", "back", ...here);
    await ctl("service", "create", "--name", "shy", "--network", "inside", ...here);
    return () => hosts.destroy();
  });

  test("resolve names on an internal network", async () => {
    expect(await hosts.exec("shy", "nslookup", "shy")).toMatch(/^Address: 10\./m);
  });

  test("reach each other again after interfaces are deleted", async () => {
    await untilAllAnswer();
    await hosts.runOn("two", "ip", "link", "add", "sk0badcafe", "type", "veth");
    await hosts.engine("two").docker("network", "create", "--driver", "swarmkit", "left");
    await hosts.runOn("one", "ip", "-n", namespace, "link", "delete", "vx4097");
    await hosts.runOn("two", "ip", "-n", namespace, "link", "delete", "br0");
    await hosts.runOn("two", "ip", "link", "delete", "sk-ing");
    await untilAllAnswer();
  });

  test("keep their network when its named namespace is deleted", async () => {
    await hosts.runOn("two", "ip", "netns", "delete", namespace);
    await hosts.until("the name", () => hosts.listNamespaces("two"), new RegExp(namespace));
    await untilAllAnswer();
  });

  test("get a new interface when their veth pair is deleted", async () => {
    const links = await hosts.runOn("two", "ip", "-n", namespace, "-brief", "link");
    const [port = ""] = /^v[0-9a-f]{8}/m.exec(links) ?? [];
    await hosts.runOn("two", "ip", "-n", namespace, "link", "delete", port);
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

  /** Both hosts' tasks, by the service's address and by the port of the other host. */
  async function untilAllAnswer(): Promise<void> {
    await hosts.until("answers of both tasks to a task", () => countAnswers(callFromTask), /^2$/);
    const url = `http://${hosts.engine("two").address}:8080/cgi-bin/who`;
    const call = (): Promise<string> => hosts.runOn("one", "curl", "-sS", "--max-time", "3", url);
    await hosts.until("answers of both tasks to a host", () => countAnswers(call), /^2$/);
  }

  async function callFromTask(): Promise<string> {
    const request = "printf 'GET /cgi-bin/who HTTP/1.0\\r\\n\\r\\n' | nc -w 3 web 80 | tail -n 1";
    return await hosts.exec("caller", "sh", "-c", request);
  }
});

/** How many different tasks answer; every call has to succeed. */
async function countAnswers(call: () => Promise<string>): Promise<string> {
  const answers = new Set<string>();
  for (let count = 0; count < 6; count += 1) {
    const answer = (await call()).trim();
    if (!/^[0-9a-f]{12}$/.test(answer)) throw new Error(`an answer is "${answer}"`);
    answers.add(answer);
  }
  return String(answers.size);
}
