// Every way to take a directory's replica from h1 to h2, with everything that either host can have at the path. A command
// either fails and changes nothing, or the replica runs on the files of h2, which are the data unless the user has consented.
import { expect, test } from "vitest";
import { DataDisk, Share } from "../node/memory-files.ts";
import { AnonymousWorld } from "../volumes/anonymous-world.ts";

const [point, path] = ["/mnt/x", "/mnt/x/db"];
const data = { rows: "data" };
const choose = `volume choose ${path} --node h2`;
const commands = {
  move: "service move shop_db.1 h2",
  "move --no-copy": "service move shop_db.1 h2 --no-copy",
  choose,
  "choose --force": `${choose} --force`,
  home: `stack deploy --resolve-image never --home h2:${point} shop`,
  drain: "node drain --move-volumes --wait h1",
  restore: "backup restore shop_db",
};
const targets = ["same share", "other share", "bare", "own files", "copy", "nothing", "silent"];

interface Cell {
  readonly command: keyof typeof commands;
  readonly source: "share" | "disk";
  readonly target: string;
  readonly mark: "none" | "shared";
  readonly state: "running" | "stopped" | "lost";
}

const cells = (Object.keys(commands) as Cell["command"][])
  .flatMap((command) => targets.map((target) => ({ command, target })))
  .flatMap((it) => (["share", "disk"] as const).map((source) => ({ ...it, source })))
  .flatMap((it) => (["none", "shared"] as const).map((mark) => ({ ...it, mark })))
  .flatMap((it) => (["running", "stopped", "lost"] as const).map((state) => ({ ...it, state })))
  .filter(isDistinct);

function isDistinct({ mark, command, source, state, target }: Cell): boolean {
  if (source === "disk" && (target === "same share" || mark === "shared")) return false;
  // A restore leaves only a lost node, and nothing moves without a replica.
  if (command === "restore" ? state !== "lost" : /move|drain/.test(command) && state === "stopped")
    return false;
  // Nodes tell shares apart only by their type, so a replica that the scheduler places accepts any NFS export at its path.
  const isScheduled = command === "drain" || (mark === "shared" && state === "lost");
  return !(isScheduled && source === "share" && target === "other share");
}

async function start({ mark, command, source, state, target }: Cell, deploy = {}) {
  const world = new AnonymousWorld();
  const [from, to, third] = world.hosts.map(({ node }) => node);
  const share = new Share();
  from.mount(point, source === "share" ? share : new DataDisk());
  from.write(path, data);
  const labels = {
    "swarmkit.ts.backup-method": "live",
    ...(mark === "shared" && { "swarmkit.ts.mounts": "/a=shared" }),
  };
  const volumes = [`${command === "home" ? "./db" : path}:/a`];
  const db = { image: "box", volumes, deploy: { labels, ...deploy } };
  const files = { "compose.yaml": JSON.stringify({ services: { db } }) };
  const checkout = { dir: point, hostname: "laptop", addresses: [] };
  const run = async (line: string) => {
    const result = await world.run({ line: `--timeout 60s ${line}`, files, checkout });
    await world.wait(8000);
    return { exitCode: result.exitCode, text: result.stdout + result.stderr };
  };
  await world.ctl("cluster update --defaults safe", "node pause h2", "node pause h3");
  const home = command === "home" ? `--home h1:${point}` : "";
  expect(await run(`stack deploy --resolve-image never ${home} shop`)).toMatchObject({
    exitCode: 0,
  });
  if (command === "restore") await world.ctl("backup run shop_db");
  if (state === "stopped") await world.ctl("service scale shop_db=0");
  if (target.endsWith("share")) to.mount(point, target === "same share" ? share : new Share());
  if (target === "bare") to.write(path, {});
  if (target === "copy") to.write(path, data);
  if (["other share", "own files"].includes(target)) to.write(path, { other: "1" });
  await world.ctl("node activate h2");
  if (state === "lost") await world.do("power-off h1");
  if (target === "silent") await world.do("power-off h2");
  await world.wait(state === "lost" ? 40_000 : 3000);
  const listOld = async () =>
    (await run("volume ls --old --format '{{.Name}} {{.Node}}'")).text.split("\n");
  return { from, listOld, run, share, third, to, world };
}

test.each(cells)("$command from a $source to $target (mark: $mark, $state)", async (cell) => {
  const { command, source, state, target } = cell;
  const { from, listOld, run, world } = await start(cell);
  const expectData = (text: string) => {
    for (const files of world.read()) expect(files, text).toEqual(data);
  };
  let line = commands[command];
  let reply = await run(line);
  let hasConsent = line.includes("--force");
  for (const _ of ["drop", "share", "split"]) {
    const flags = reply.exitCode === 0 ? null : reply.text.match(/--accept-risk [\w:/]+/g);
    if (flags === null) break;
    expectData(reply.text);
    if (state === "running") expect(world.list()[0]?.host, reply.text).toBe("h1");
    hasConsent ||= flags.some((it) => !it.includes("share:"));
    line += ` ${flags.join(" ")}`;
    reply = await run(line);
  }
  const { exitCode, text } = reply;
  if (state === "stopped") await run("service scale -d shop_db=1");
  if (target === "silent") await world.do("power-on h2");
  await world.wait(20_000);
  expect(from.read(path)).toEqual(data);
  const hosts = world.list().map(({ host }) => host);
  if (exitCode !== 0) {
    if (!hasConsent) expectData(text);
    // A drained node runs nothing, and after a consent the replica may wait for the directory that it has been sent to.
    if (state !== "lost" && command !== "drain" && !hasConsent) expect(hosts, text).toEqual(["h1"]);
    // The manual's way to move a directory needs no consent.
    expect(state === "stopped" && target === "copy", text).toBe(false);
    return;
  }
  // The engine does not create a directory that has had files.
  const isMissing = hasConsent && ["nothing", "silent"].includes(target);
  // The drain of a lost node says that it is down, and promises no other node.
  const mayWait = isMissing || (command === "drain" && state === "lost");
  if (!mayWait || hosts.length > 0) expect(hosts, text).toEqual(["h2"]);
  if (!hasConsent) expectData(text);
  if (target === "same share") expect(hasConsent, text).toBe(line.includes("--force"));
  if (hosts.length === 0) return;
  // Another share may be the same one under another address, which must not be offered for removal.
  const isLeft = source === "disk" || !target.endsWith("share");
  expect((await listOld()).includes(`${path} h1`), text).toBe(isLeft);
});

const onShare = { command: "choose", source: "share", state: "running" } as const;

test.each([1, 2])("%d replicas move from a share to a disk, and back", async (replicas) => {
  const cell = { ...onShare, target: "copy", mark: replicas > 1 ? "shared" : "none" } as const;
  const { from, listOld, run, share, third, to, world } = await start(cell);
  third.mount(point, share);
  const reader = `service create --name web --volume ${path}:/a:ro other`;
  await world.ctl("node pause h2", "node activate h3", `service scale shop_db=${replicas}`, reader);
  await world.ctl("node activate h2");
  const moveTo = async (host: string) => {
    await world.ctl("service scale shop_db=0");
    const line = `volume choose ${path} --node ${host}`;
    if (host === "h2") expect((await run(line)).text).toContain("web is still using");
    await world.ctl("service scale web=0", line, `service scale shop_db=${replicas} web=1`);
    await world.wait(10_000);
  };
  await moveTo("h2");
  expect(world.list().map(({ host }) => host)).toEqual(Array(replicas + 1).fill("h2"));
  expect(await listOld()).toContain(`${path} h1`);
  to.write(path, { later: "1" });
  from.write(path, { later: "1" });
  await moveTo("h3");
  expect(world.list().filter(({ host }) => host !== "h2")).toHaveLength(replicas + 1);
  expect((await listOld()).filter((it) => it.startsWith(path))).toEqual([`${path} h2`]);
});

test("a share that another replica still uses is no old copy", async () => {
  const { listOld, share, third, world } = await start({
    ...onShare,
    target: "own files",
    mark: "shared",
  });
  third.mount(point, share);
  await world.ctl("node pause h2", "node activate h3", "service scale shop_db=2");
  await world.ctl(
    "node activate h2",
    `${commands["move --no-copy"]} --accept-risk drop:shop_db:/a`,
  );
  expect(await listOld()).not.toContain(`${path} h1`);
});

test("a failover tries only one node that lacks the share", async () => {
  const { share, third, world } = await start({ ...onShare, target: "bare", mark: "shared" });
  third.mount(point, share);
  await world.ctl("node activate h3");
  await world.ctl("service create --name busy --replicas 2 --constraint node.hostname==h3 other");
  await world.do("power-off h1");
  await world.wait(90_000);
  const tasks = world.view.find("task", { by: "all" });
  expect(tasks.filter(({ status }) => status.state === "REJECTED")).toHaveLength(1);
  expect(world.read()).toContainEqual(data);
});
