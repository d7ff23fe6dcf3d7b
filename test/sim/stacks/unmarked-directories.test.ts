// A protected replica's directory is data wherever it is and however new its files are, or the user is told otherwise.
import { expect, test } from "vitest";
import { AnsweringHosts, server, web } from "./directory-hosts.ts";

const protect = (more = ""): string =>
  `deploy: {labels: {swarmkit.ts.protect-data: 'true', ${more}}}`;

async function start(path: string, more = protect()) {
  const hosts = new AnsweringHosts();
  const plan = await hosts.ctl("stack deploy", web(path, more));
  await hosts.wait(4000);
  const [id = ""] = hosts.runningOn;
  return { hosts, plan, id, node: hosts.node(id), other: id === "node-1" ? "node-2" : "node-1" };
}

test.each(["/var/tmp/a", "/var/cache/a"])("%s is ordinary data", async (path) => {
  const { hosts, id, other, plan } = await start(path);
  expect(plan).toContain("these services wait for it: web");
  await hosts.writeFiles(path);
  expect(await hosts.ctl(`service move shop_web.1 ${other}`, "", server, 1)).toContain(path);
  await hosts.setPower(id, false);
  expect(hosts.runningOn.filter((it) => it !== id)).toEqual([]);
});

test.each([
  ["/tmp/a", protect(), true],
  ["/var/log", protect(), true],
  ["/run/a", protect(), true],
  ["/run/docker.sock", protect(), false],
  ["/tmp/a", protect("swarmkit.ts.mounts: /data=scratch"), false],
  ["/tmp/a", "", false],
])("%s with '%s' is named as scratch space: %s", async (path, more, isNamed) => {
  const { hosts, other, plan } = await start(path, more);
  const move = await hosts.ctl(`service move shop_web.1 ${other} --detach`);
  await hosts.wait(30_000);
  const drain = await hosts.ctl(`node drain ${hosts.runningOn[0]} --move-volumes`);
  for (const text of [plan, move, drain]) expect(text.includes(`behind: ${path} (`)).toBe(isNamed);
});

test("a project below /tmp is not named as scratch space", async () => {
  const checkout = { ...server, dir: "/tmp/shop" };
  const plan = await new AnsweringHosts().ctl("stack deploy", web("./data", protect()), checkout);
  expect(plan).not.toContain("scratch space");
});

test.each([0, 5000])(
  "a directory that is replaced at its first file is the data: %d",
  async (ms) => {
    const { hosts, id, node } = await start("/srv/a");
    node.write("/srv/a", { file: "first" });
    node.rename("/srv/a", "/srv/away");
    node.write("/srv/a", { file: "other" });
    await hosts.wait(ms);
    await hosts.ctl("service update shop_web --force --detach");
    await hosts.wait(60_000);
    expect(hosts.runningOn).toEqual([]);
    await hosts.ctl(`volume choose /srv/a --node ${id}`);
    await hosts.wait(120_000);
    expect(hosts.runningOn).toEqual([id]);
  },
);

test("an empty directory that is replaced while no task runs ties nothing", async () => {
  const { hosts, node } = await start("/srv/a");
  await hosts.ctl("service scale shop_web=0");
  await hosts.wait(20_000);
  node.rename("/srv/a", "/srv/away");
  node.write("/srv/a", { file: "other" });
  await hosts.ctl("service scale shop_web=1");
  expect(hosts.runningOn).toHaveLength(1);
});

test("a directory that was chosen in place of a replaced one rejects no task", async () => {
  const { hosts, id, node } = await start("/srv/a");
  node.rename("/srv/a", "/srv/away");
  node.write("/srv/a", { file: "other" });
  await hosts.wait(20_000);
  await hosts.ctl(`volume choose /srv/a --node ${id}`);
  await hosts.ctl("service update shop_web --force");
  expect(await hosts.ctl("service ps shop_web")).not.toContain("REJECTED");
});
