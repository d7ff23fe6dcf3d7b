// A stack's home moves from node-2 to node-3, to which the user has copied some or all of its files.
import { expect, test } from "vitest";
import { type Files, Share } from "../node/memory-files.ts";
import { AnsweringHosts, server, web } from "./directory-hosts.ts";

const path = `${server.dir}/data`;
const compose = web("./data");
const whole = { one: "11", "sub/two": "22", empty: "" };
const move = "stack deploy --home node-3";
const consent = "--accept-risk drop:shop_web:/data";

async function copy(files: Files, defaults = "safe"): Promise<AnsweringHosts> {
  const hosts = new AnsweringHosts();
  await hosts.ctl(`cluster update --defaults ${defaults}`);
  await hosts.ctl("stack deploy", compose);
  hosts.node("node-2").write(path, whole);
  await hosts.wait(4000);
  await hosts.ctl("stack rm shop");
  hosts.node("node-3").write(path, files);
  return hosts;
}

test.each([
  [{}, "has no files"],
  [{ one: "11" }, "other files or sizes"],
  [{ one: "11", "sub/two": "22" }, "other files or sizes"],
  [{ ...whole, one: "1" }, "other files or sizes"],
  [{ ...whole, one: "00" }, "other contents"],
])("a partial copy is a risk: %j", async (files, reason) => {
  const hosts = await copy(files);
  for (const line of [move, `${move} --lenient`]) {
    const output = await hosts.ctl(line, compose, server, 1);
    expect(output).toContain(reason);
    expect(output).toContain(consent);
  }
  expect(hosts.tasks).toEqual([]);
  hosts.node("node-3").write(path, whole);
  await hosts.ctl(move, compose);
  expect(hosts.runningOn).toEqual(["node-3"]);
});

test("an exact copy causes no warning, even beside a checkout's placeholder", async () => {
  const hosts = await copy({ ...whole, ".gitkeep": "" });
  expect(await hosts.ctl(move, compose)).not.toContain("compared");
});

test("the risk of a partial copy is accepted once", async () => {
  const hosts = await copy({ one: "11" });
  await hosts.ctl(`${move} ${consent}`, compose);
  await hosts.ctl(move, compose);
  expect(hosts.runningOn).toEqual(["node-3"]);
});

test("an earlier home that lacks later files is a risk", async () => {
  const hosts = await copy(whole);
  await hosts.ctl(move, compose);
  await hosts.writeFiles(path);
  await hosts.ctl("stack rm shop");
  const output = await hosts.ctl("stack deploy --home node-2 --lenient", compose, server, 1);
  expect(output).toContain("other files or sizes");
});

test("a home on a share leaves a node that is down without consent", async () => {
  const hosts = new AnsweringHosts();
  const share = new Share();
  for (const node of ["node-2", "node-3"]) hosts.node(node).mount(server.dir, share);
  hosts.node("node-2").write(path, whole);
  await hosts.ctl("cluster update --defaults safe");
  await hosts.ctl("stack deploy", compose);
  await hosts.wait(4000);
  await hosts.ctl("stack rm shop");
  await hosts.setPower("node-2", false);
  await hosts.ctl(move, compose);
  expect(hosts.runningOn).toEqual(["node-3"]);
});

test("an unprotected copy is not compared", async () => {
  const hosts = await copy({ one: "11" }, "docker");
  expect(await hosts.ctl(move, compose)).toContain("have not been compared");
});

test("a copy whose source is down is a risk", async () => {
  const hosts = await copy({ one: "11" });
  await hosts.setPower("node-2", false);
  expect(await hosts.ctl(`${move} --lenient`, compose, server, 1)).toContain("cannot be compared");
  await hosts.ctl(`${move} ${consent}`, compose);
  expect(hosts.runningOn).toEqual(["node-3"]);
});

test.each([
  ["a partial copy", whole, { one: "11" }, /other files or sizes/],
  ["no copy", whole, undefined, /that path has no files.*copy the files from node-2/s],
  ["no directory for an unused mount", undefined, undefined, /that path has no files/],
])("the refusal under a running writer also reports %s", async (_, written, copied, reason) => {
  const hosts = new AnsweringHosts();
  await hosts.ctl("cluster update --defaults safe");
  await hosts.ctl("stack deploy", compose);
  if (written) hosts.node("node-2").write(path, written);
  if (copied) hosts.node("node-3").write(path, copied);
  await hosts.wait(4000);
  const output = await hosts.ctl(move, compose, server, 1);
  expect(output).toContain("a task is writing to");
  expect(output).toMatch(reason);
  expect(hosts.runningOn).toEqual(["node-2"]);
});

test("the refusal under a running writer also reports a new mount's missing files", async () => {
  const hosts = await copy(whole);
  await hosts.ctl("stack deploy", compose);
  const files = { "compose.yaml": web("./more:/more', './data"), "more/file": "1" };
  const { stderr } = await hosts.run({ line: move, files, checkout: server });
  expect(stderr).toContain("a task is writing to");
  expect(stderr).toMatch(/\.\/more .*no files/);
});
