// Of a volume with separate data on several nodes, each copy is missed if it disappears.
import { expect, test } from "vitest";
import { type Hosts, server } from "./directory-hosts.ts";
import { OldCopyHosts } from "./old-copy-hosts.ts";

const global = { mode: "global", placement: { constraints: ["node.hostname!=leader"] } };
const apart = { replicas: 3, placement: { max_replicas_per_node: 1 } };
const risk = "--accept-risk drop:shop_web:/data";

function compose(deploy: object, name = "files"): string {
  const web = { image: "web", volumes: ["data:/data"], deploy };
  return JSON.stringify({ services: { web }, volumes: { data: { name } } });
}

async function start(file: string): Promise<Hosts> {
  const hosts = new OldCopyHosts();
  await hosts.ctl("cluster update --defaults safe");
  await hosts.ctl("stack deploy", file);
  for (const node of hosts.runningOn.map((id) => hosts.node(id)))
    node.write(node.listVolumes()[0], { file: "written" });
  await hosts.wait(20_000);
  return hosts;
}

async function loseCopy(hosts: Hosts, command: string): Promise<void> {
  await hosts.ctl(command);
  await hosts.wait(60_000);
  const node = hosts.node("node-3");
  node.remove(node.listVolumes()[0]);
  await node.report();
}

test.each([
  [global, "files"],
  [apart, "files"],
  [global, "files-{{.Node.Hostname}}"],
])("%j returns without one copy of %s only with consent", async (deploy, name) => {
  const file = compose(deploy, name);
  const hosts = await start(file);
  await loseCopy(hosts, "stack rm shop");
  const refusal = await hosts.ctl("stack deploy", file, server, 1);
  expect(refusal).toContain("has disappeared from node-3");
  await hosts.ctl(`${risk} stack deploy`, file);
  expect(hosts.runningOn).toHaveLength(3);
});

test.each([
  [
    global,
    { ...global, placement: { constraints: ["node.hostname!=leader", "node.hostname!=node-3"] } },
  ],
  [apart, { ...apart, replicas: 2 }],
])("%j does not miss a copy that no replica would have", async (before, after) => {
  const hosts = await start(compose(before));
  await loseCopy(hosts, "stack rm shop");
  await hosts.ctl("stack deploy", compose(after));
});

test("a replica that is scaled up again waits for its copy", async () => {
  const hosts = await start(compose(apart));
  await loseCopy(hosts, "service scale shop_web=0");
  await hosts.ctl("service scale -d shop_web=3");
  await hosts.wait(60_000);
  expect(hosts.runningOn).toEqual(["node-1", "node-2"]);
});

test("a replica that returns while its node is down waits if that has lost its copy", async () => {
  const hosts = await start(compose(apart));
  await hosts.ctl("stack rm shop");
  await hosts.wait(60_000);
  await hosts.setPower("node-3", false);
  hosts.node("node-3").remove("files");
  await hosts.ctl("stack deploy -d", compose(apart));
  await hosts.setPower("node-3", true);
  expect(hosts.runningOn).toEqual(["node-1", "node-2"]);
  expect(await hosts.ctl("task why shop_web.3")).toContain("volume choose files");
  await hosts.ctl("volume choose files --node node-3 --force");
  await hosts.wait(60_000);
  expect(hosts.runningOn).toHaveLength(3);
  for (const id of ["node-1", "node-2"])
    expect(hosts.node(id).markerOf("files")?.state).toBe("current");
});

test.each([
  ["node drain node-3", "node activate node-3"],
  ["stack rm shop", "stack deploy -d"],
])("after '%s', a global task waits for a copy that its node has lost", async (stop, resume) => {
  const file = compose(global);
  const hosts = await start(file);
  await hosts.ctl(stop);
  await hosts.wait(60_000);
  await hosts.setPower("node-3", false);
  hosts.node("node-3").remove("files");
  await hosts.ctl(resume, file);
  await hosts.setPower("node-3", true);
  await hosts.wait(60_000);
  expect(hosts.runningOn).toEqual(["node-1", "node-2"]);
  expect(await hosts.ctl("task why shop_web")).toContain("volume choose files");
  await hosts.ctl("volume choose files --node node-3 --force");
  await hosts.wait(60_000);
  expect(hosts.runningOn).toHaveLength(3);
  for (const id of ["node-1", "node-2"])
    expect(hosts.node(id).markerOf("files")?.state).toBe("current");
});

test("a global task does not wait for a volume that its service had given up", async () => {
  const file = compose(global);
  const hosts = await start(file);
  await loseCopy(hosts, `${risk} service update shop_web --mount-rm /data`);
  await hosts.ctl("stack deploy", file);
  expect(hosts.runningOn).toHaveLength(3);
});
