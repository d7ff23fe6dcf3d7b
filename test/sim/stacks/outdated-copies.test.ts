// No task starts on a copy that its data has left, unless the user has confirmed that copy.
import { expect, test } from "vitest";
import { withIntent } from "../../../packages/spec/src/admission/index.ts";
import { directoryRecords } from "../../../packages/spec/src/local-data/directories.ts";
import { listRecords } from "../../../packages/spec/src/swarm-state.ts";
import { createPrng } from "../../../packages/swarmd/src/core/lib/prng.ts";
import { Hosts, server, web } from "./directory-hosts.ts";

test.each([1, 2, 3, 4])(
  "labels and replicas lead to an outdated copy only once it is confirmed (seed %i)",
  async (seed) => {
    const hosts = new Hosts(seed);
    const random = createPrng(seed);
    const pick = <T>(items: readonly T[]): T => items[Math.floor(random() * items.length)] as T;
    const path = "/srv/shop/data";
    const placement = "{constraints: [node.labels.db==yes], max_replicas_per_node: 1}";
    const compose = web("./data", `deploy: {placement: ${placement}}`);
    const label = async (node: string, value: string) => {
      await hosts.ctl(`node update ${node} --label-add db=${value}`);
      await hosts.wait(30_000);
    };
    let current = "node-1";
    hosts.join("node-4", 4);
    await label(current, "yes");
    // A service on the home's node would stay there.
    await hosts.ctl("stack deploy --home node-2", compose);
    for (let step = 0; step < 6; step += 1) {
      await hosts.writeFiles(path);
      const target = pick(["node-1", "node-3", "node-4"].filter((it) => it !== current));
      const isOutdated = hosts.listHostsWith(path).includes(target);
      hosts.copyTo(target, path);
      await label(target, "yes");
      if (isOutdated && random() < 0.5)
        for (const count of [2, 1]) {
          await hosts.ctl(`service scale -d shop_web=${count}`);
          await hosts.wait(30_000);
          expect(hosts.runningOn).toEqual([current]);
        }
      await label(current, "no");
      if (isOutdated) {
        if (random() < 0.3) hosts.swarm.changeLeader();
        await hosts.wait(30_000);
        expect(hosts.runningOn).toEqual([]);
        expect(await hosts.ctl("task why shop_web")).toContain(`last used on ${current}`);
        await hosts.ctl("stack deploy", compose, server, 1);
        const move = `service move shop_web.1 ${target} --no-copy`;
        await hosts.ctl(pick([move, "stack deploy --lenient"]), compose);
        await hosts.wait(30_000);
      }
      current = target;
      expect(hosts.runningOn).toEqual([current]);
    }
  },
);

async function leaveCopy(nodes = ["node-1", "node-3"]): Promise<Hosts> {
  const hosts = new Hosts();
  if (nodes.includes("node-4")) hosts.join("node-4", 4);
  for (const node of nodes) {
    hosts.copyTo(node, "/srv/shop/data");
    const deploy = `deploy: {placement: {constraints: [node.hostname==${node}]}}`;
    await hosts.ctl("stack deploy", web("./data", deploy));
    await hosts.writeFiles("/srv/shop/data");
  }
  return hosts;
}

test.each(["mode: global, placement: {", "replicas: 2, placement: {max_replicas_per_node: 1, "])(
  "a spread service gets an outdated copy only with --lenient (%#)",
  async (deploy) => {
    const hosts = await leaveCopy();
    await hosts.ctl("stack rm shop");
    const compose = web("./data", `deploy: {${deploy}constraints: [node.hostname!=node-2]}}`);
    expect(await hosts.ctl("stack deploy", compose, server, 1)).toContain("copy on node-1");
    await hosts.ctl("stack deploy", compose.replace("!=node-2", "==node-3").replace(": 2", ": 1"));
    const scale = deploy.includes("global") ? "" : " --replicas 2";
    const widen = "--constraint-rm node.hostname==node-3 --constraint-add node.hostname!=node-2";
    await hosts.ctl(`service update -d shop_web ${widen}${scale}`);
    await hosts.wait(30_000);
    expect(hosts.runningOn).toEqual(["node-3"]);
    await hosts.ctl("stack deploy --lenient", compose);
    expect(hosts.runningOn).toEqual(["node-1", "node-3"]);
  },
);

test("an earlier swarmctl confirms a copy by accepting the finding", async () => {
  const hosts = await leaveCopy();
  const [{ id, meta, previousSpec }] = hosts.view.find("service", { by: "all" });
  const request = { serviceId: id, serviceVersion: meta.version, spec: previousSpec };
  const intent = { isReviewed: true, acceptedCodes: ["outdated-directory"] };
  await hosts.connect().call("UpdateService", withIntent(request, intent));
  await hosts.wait(30_000);
  expect(hosts.runningOn).toEqual(["node-1"]);
});

test.each(["./data", "plain"])(
  "a restored service waits for its old task on %s",
  async (source) => {
    const hosts = new Hosts();
    await hosts.ctl("stack deploy", web(source));
    const [{ id, spec }] = hosts.view.find("service", { by: "all" });
    const [node = ""] = hosts.runningOn;
    hosts.agent(node).isCutOff = true;
    await hosts.connect().call("RemoveService", { serviceId: id });
    await hosts.connect().call("RestoreService", { spec });
    await hosts.wait(2000);
    expect(hosts.tasks.map(({ status }) => status.state)).toEqual(["PENDING"]);
    hosts.agent(node).isCutOff = false;
    await hosts.wait(30_000);
    expect(hosts.runningOn).toEqual([node]);
  },
);

function listOutdated({ view }: Hosts): readonly string[] {
  return [...listRecords(view, directoryRecords).values()].flatMap((it) => it.formerHostnames);
}

test("--lenient confirms only the host that its finding names", async () => {
  const hosts = await leaveCopy(["node-1", "node-4", "node-3"]);
  const constraints = "[node.hostname!=node-2, node.hostname!=node-3]";
  const compose = web("./data", `deploy: {placement: {constraints: ${constraints}}}`);
  expect(await hosts.ctl("stack deploy --lenient", compose)).toContain("copy on node-1");
  expect(hosts.runningOn).toEqual(["node-1"]);
  expect(listOutdated(hosts)).toEqual(["node-4", "node-3"]);
});

test.each(["replicated", "global"])(
  "a %s reader stays on a copy that remains outdated",
  async (mode) => {
    const hosts = new Hosts();
    const on = (node: string) => `placement: {constraints: [node.hostname==${node}]}`;
    const compose = (node: string, image = "reader") => `services:
    web: {image: web, volumes: ['./data:/data'], deploy: {${on(node)}}}
    reader: {image: ${image}, volumes: ['./data:/data:ro'], deploy: {mode: ${mode}, ${on("node-1")}}}`;
    await hosts.ctl("stack deploy --home node-2", compose("node-1"));
    await hosts.writeFiles("/srv/shop/data");
    hosts.copyTo("node-3", "/srv/shop/data");
    await hosts.ctl("stack deploy", compose("node-3"));
    for (const line of ["service update -d --force shop_reader", "stack deploy --lenient"]) {
      await hosts.ctl(line, compose("node-3", "newer"));
      await hosts.setPower("node-1", false);
      await hosts.setPower("node-1", true);
      expect(hosts.runningOn).toEqual(["node-1", "node-3"]);
      expect(listOutdated(hosts)).toEqual(["node-1"]);
    }
  },
);

test("a moved home is not left for its old copy when the node loses a label", async () => {
  const hosts = new Hosts();
  const compose = web("./data", "deploy: {placement: {constraints: [node.labels.db==yes]}}");
  for (const node of ["node-2", "node-3"]) {
    hosts.copyTo(node, "/srv/shop/data");
    await hosts.ctl(`node update ${node} --label-add db=yes`);
    if (node === "node-3") await hosts.ctl("stack rm shop");
    await hosts.ctl(`stack deploy --lenient --home ${node}`, compose);
    await hosts.writeFiles("/srv/shop/data");
  }
  await hosts.ctl("node update node-3 --label-rm db");
  await hosts.wait(30_000);
  for (const line of ["stack deploy -d", "stack deploy -d --home node-2"])
    expect(await hosts.ctl(line, compose, server, 1)).toContain("node-2");
  await hosts.wait(30_000);
  expect(hosts.runningOn).toEqual([]);
});
