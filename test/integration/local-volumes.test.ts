// Tests moving, exporting and importing local volumes, on three hosts with real engines. The tests run in order.
import { existsSync, mkdirSync, readFileSync, readlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { runOrThrow } from "../../scripts/lib/base/run.ts";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { ContainerHosts } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import { ensureTestImage } from "../../scripts/lib/images/test-image.ts";

const what = "local volumes";
const isPossible =
  hasGoEngine("local-volumes.test.ts") &&
  hasNetworkLabFor(what) &&
  hasProgramsFor(what, ["rsync", "setfacl", "setfattr"]);
const image = "swarmkit-test:latest";
/** Appends consecutive numbers, and a last line when it is stopped. */
const counter = `trap 'echo stopped >> /data/log; exit' TERM
n=$(grep -c '^[0-9]' /data/log); while :; do n=$((n + 1)); echo $n >> /data/log; sleep 0.1; done`;
const fill = `mkdir -p tree/empty; cd tree
echo text > file; chown 1234:5678 file; chmod 4750 file; ln file hard; ln -s /etc/passwd link
setfattr -n user.color -v blue file; setfacl -m u:42:r empty; mkfifo pipe
truncate -s 50M sparse; echo end >> sparse; head -c 8000000 /dev/urandom > random
printf x > "$(printf 'odd \\377\\nname')"; touch -d 2001-02-03 file`;
const describeTree = `cd tree; find . -mindepth 1 -printf '%p %y %m %U:%G %n %l\\n' | sort
getfattr -d file; getfacl -n empty; cksum random; stat -c '%s %Y' sparse file
[ "$(du -k sparse | cut -f1)" -lt 1024 ] && echo has holes`;

let hosts: ContainerHosts;
let original: string;
const ctl = (...words: readonly string[]) => hosts.local.ctl(...words);
const mustCtl = (...words: readonly string[]) => hosts.local.mustCtl(...words);
const pathOf = (host: string, volume = "data") =>
  join(hosts.engine(host).path, "data", "volumes", volume, "_data");
const shell = async (cwd: string, script: string) =>
  (await runOrThrow("sh", ["-ec", script], { cwd })).stdout;
const whereRuns = async () =>
  (
    await mustCtl("service", "ps", "db", "-f", "desired-state=running", "--format", "{{.Node}}")
  ).trim();
const listVolumes = () =>
  mustCtl("volume", "ls", "--local", "--format", "{{.Node}} {{.Name}} {{.Users}}");

beforeAll(async () => {
  if (!isPossible) return;
  hosts = await ContainerHosts.start("vol", ["one", "two", "three"]);
  await hosts.local.untilOutput(["node", "ls"], /(READY.*){3}/s);
  return () => hosts.destroy();
});

describe.runIf(isPossible)("a service with a local volume", () => {
  test("is created with a warning, and keeps its node in an update", async () => {
    const flags = [
      ...["--name", "db", "--volume", "data:/data", "--constraint", "node.hostname!=one"],
      ...["--update-monitor", "1s"],
    ];
    await mustCtl("node", "pause", "three");
    const { stderr } = await ctl("service", "create", ...flags, image, "sh", "-c", counter);
    expect(stderr).toMatch(
      /Warning: service db stores data in local volume data.*--sticky-volumes/,
    );
    await mustCtl("node", "activate", "three");
    await mustCtl("service", "update", "db", "--force", "--sticky-volumes");
    expect(await whereRuns()).toBe("two");
    await shell(pathOf("two"), fill);
    original = await shell(pathOf("two"), describeTree);
    expect(original).toContain("has holes");
  });

  test("moves with every file attribute and every write", async () => {
    const { status, stderr } = await ctl("service", "move", "db.1", "three");
    expect([status, stderr]).toEqual([0, expect.stringContaining("volume rm --node two data")]);
    expect(await shell(pathOf("three"), describeTree)).toBe(original);
    const [left, moved] = ["two", "three"].map((host) =>
      readFileSync(join(pathOf(host), "log"), "utf8"),
    );
    expect(left).toMatch(/stopped\n$/);
    expect(moved?.startsWith(left ?? "")).toBe(true);
    expect(await listVolumes()).toBe("three data db.1\ntwo data \n");
  });

  test("moves back in a drain, and the outdated copy is renamed", async () => {
    const { status, stderr } = await ctl("node", "drain", "three", "--move-volumes", "--wait");
    expect([status, stderr]).toEqual([0, expect.stringContaining("db.1 moved to two")]);
    expect(await listVolumes()).toMatch(/^three data \ntwo data db.1\ntwo data.replaced-\w+ \n$/);
    const numbers = readFileSync(join(pathOf("two"), "log"), "utf8").match(/\d+/g) ?? [];
    expect(numbers).toEqual(numbers.map((_, index) => String(index + 1)));
    await mustCtl("node", "activate", "three");
  });

  test("has an old copy that can be removed, unlike its current one", async () => {
    expect((await ctl("volume", "rm", "--node", "two", "data")).stderr).toContain(
      "current data of db.1",
    );
    await mustCtl("volume", "rm", "--node", "three", "data");
    expect(await listVolumes()).not.toContain("three");
  });

  test("stays on its node if the target's disk is too small", async () => {
    const volumes = join(hosts.engine("three").path, "data", "volumes");
    await hosts.runOn("three", "mount", "-t", "tmpfs", "-o", "size=5m", "small", volumes);
    const { status, stderr } = await ctl("service", "move", "db", "three");
    expect([status, stderr]).toEqual([
      1,
      expect.stringMatching(/three has 5 MiB of free disk space/),
    ]);
    expect(await whereRuns()).toBe("two");
    await hosts.until("the partial copy to be removed", listVolumes, /^(?!.*incoming)/s);
  });

  test("waits for its drained node, and 'task why' explains it", async () => {
    const { stderr } = await ctl("node", "drain", "two", "--wait");
    expect(stderr).toContain("Warning: db.1 is bound to two");
    expect(await mustCtl("task", "why", "db")).toContain("waits for node two, which has its data");
  });
});

describe.runIf(isPossible)("an archive", () => {
  const file = (name: string) => join(hosts.local.directory, name);
  const listOnOne = () => shell(join(hosts.engine("one").path, "data", "volumes"), "ls");

  test("copies a volume to another node", async () => {
    await mustCtl("volume", "export", "data", "--node", "two", "-o", file("data.tar"));
    await shell(hosts.local.directory, "gzip -k -1 data.tar");
    await mustCtl("volume", "import", "copy", file("data.tar.gz"), "--node", "one");
    expect(await shell(pathOf("one", "copy"), describeTree)).toBe(original);
    const { status, stderr } = await ctl("volume", "import", "copy", file("data.tar"));
    expect([status, stderr]).toEqual([5, expect.stringContaining("use --replace")]);
  });

  test.each([
    ["is truncated", "head -c 3000000 data.tar > bad.tar"],
    ["lacks its end marker", "echo a > a; tar -cf - a | head -c 1024 > bad.tar"],
    ["has truncated gzip data", "head -c 60 data.tar.gz > bad.tar"],
    ["lacks its gzip checksum", "head -c -8 data.tar.gz > bad.tar"],
    ["is empty", ": > bad.tar"],
    ["is not an archive", "seq 10000 > bad.tar"],
  ])("that %s changes nothing", async (_, make) => {
    await shell(hosts.local.directory, make);
    const before = await listOnOne();
    expect((await ctl("volume", "import", "copy", file("bad.tar"), "--replace")).status).toBe(1);
    expect(await shell(pathOf("one", "copy"), describeTree)).toBe(original);
    // If the client finds the error, the node removes its staging volume only after the client has gone.
    await expect.poll(listOnOne, { timeout: 30_000 }).toBe(before);
  });

  test("cannot write outside its volume", async () => {
    const outside = file("outside");
    mkdirSync(outside);
    const add = (name: string) => `tar -P -rf out.tar --transform 's,^a$,${name},' a`;
    const names = [`${outside}/absolute`, "../../relative", "door/through"];
    const make = `echo a > a; ln -s ${outside} door; tar -cf out.tar door; ${names.map(add).join("; ")}`;
    await shell(hosts.local.directory, make);
    await ctl("volume", "import", "trap", file("out.tar"), "--node", "one");
    expect(await shell(outside, "ls")).toBe("");
    expect(existsSync(join(pathOf("one", "trap"), "../../relative"))).toBe(false);
  });

  test("copies files into and out of a task", async () => {
    await mustCtl("node", "activate", "two");
    await hosts.until("the task to run", () => hosts.countContainers("db"), /^1$/);
    await hosts.local.untilOutput(["task", "why", "db"], /is running/);
    mkdirSync(file("notes"));
    writeFileSync(file("notes/a.txt"), "hello");
    await shell(file("notes"), "ln -s ./a.txt link");
    await mustCtl("task", "cp", file("notes"), "db.1:/data/renamed");
    await mustCtl("task", "cp", file("notes/a.txt"), "db:/data");
    expect(await hosts.exec("db", "cat", "/data/renamed/link", "/data/a.txt")).toBe("hellohello");
    await mustCtl("task", "cp", "db:/data/renamed", file("back"));
    await mustCtl("task", "cp", "db:/data/a.txt", file("back/b.txt"));
    expect(readlinkSync(file("back/link"))).toBe("./a.txt");
    expect(await shell(file("back"), "ls -A; cat b.txt")).toBe("a.txt\nb.txt\nlink\nhello");
    expect((await ctl("task", "cp", "db:/missing", file("back"))).status).toBe(3);
    await mustCtl("task", "cp", "db:/data/renamed/.", file("contents"));
    expect(await shell(file("contents"), "ls -A")).toBe("a.txt\nlink\n");
  });

  test("replaces no device or FIFO on either side", async () => {
    await shell(hosts.local.directory, "mknod device c 1 3");
    const runs = [
      await ctl("task", "cp", "db:/data/a.txt", file("device")),
      await ctl("volume", "export", "copy", "-o", file("device"), "--force"),
      await ctl("task", "cp", file("notes/a.txt"), "db:/data/tree/pipe"),
    ];
    for (const run of runs)
      expect(run).toMatchObject({ status: 1, stderr: expect.stringContaining("it is a device") });
    await shell(pathOf("two"), `test -p tree/pipe; test -c ${file("device")}`);
  });
});

describe.runIf(isPossible)("maintenance", () => {
  test("prunes only the images that nothing uses", async () => {
    const engine = hosts.engine("one");
    for (const name of ["unused:1", "wanted:1"]) {
      const id = await engine.docker("create", "--label", name, image);
      await engine.docker("commit", id.trim(), name);
      await engine.docker("rm", id.trim());
    }
    await mustCtl("service", "create", "--name", "idle", "--replicas", "0", "wanted:1");
    expect(await mustCtl("node", "prune", "one")).toBe("one  unused:1\n");
    expect(await engine.docker("images", "--format", "{{.Repository}}")).not.toContain("unused");
  });

  test("saves a scheduled backup on the leader", async () => {
    await mustCtl("cluster", "update", "--backup-interval", "1h");
    const list = () => shell(hosts.local.manager.stateDirectory, "ls backups");
    expect(await hosts.until("a backup", list, /\.backup\n$/)).toMatch(/^swarm-\w+-\d{8}T\d{6}Z/);
  });

  test("keeps new tasks away from a node whose disk is full", async () => {
    const data = join(hosts.engine("three").path, "data");
    await hosts.runOn("three", "mount", "-t", "tmpfs", "-o", "size=1m", "full", data);
    await hosts.runOn("three", "fallocate", "-l", "1MiB", join(data, "filler"));
    await hosts.local.untilOutput(["node", "ls"], /three.*disk/i);
    await mustCtl(
      ..."service create --name spread --replicas 3 --update-monitor 1s".split(" "),
      image,
    );
    expect(await mustCtl("service", "ps", "spread", "--format", "{{.Node}}")).not.toContain(
      "three",
    );
    await hosts.runOn("three", "umount", data);
    await hosts.local.untilOutput(["node", "ls"], /^(?!.*disk)/is);
  });
});

describe.runIf(isPossible)("an image's volume inside a named volume", () => {
  const nested = "swarmkit-test:nested-volume";
  const ends = (status: number, text: string) => ({
    status,
    stderr: expect.stringContaining(text),
  });

  test("is reported by a deployment, and does not prevent a move while it is empty", async () => {
    for (const host of ["one", "two"])
      await ensureTestImage(hosts.engine(host).socketPath, nested, ["VOLUME /srv/db/data"]);
    const deploy = { update_config: { monitor: "1s" } };
    const services = { db: { image: nested, init: true, volumes: ["db:/srv/db"], deploy } };
    const file = join(hosts.local.directory, "stack.json");
    writeFileSync(file, JSON.stringify({ services, volumes: { db: {} } }));
    await mustCtl("node", "pause", "two", "three");
    expect(await ctl("stack", "deploy", "-c", file, "app")).toMatchObject(
      ends(0, "the data in /srv/db/data is not in volume app_db"),
    );
    await mustCtl("node", "activate", "two");
    expect(await ctl("service", "move", "app_db.1", "two")).toMatchObject(
      ends(0, "moves without the data in the anonymous volume at /srv/db/data"),
    );
  });

  test("prevents a move and a drain once it has data", async () => {
    const write = "echo rows > /srv/db/data/f; head -c 20000000 /dev/zero > /srv/db/data/large";
    await mustCtl("task", "exec", "app_db.1", "sh", "-c", write);
    const refusal = ends(1, "cannot move app_db.1: the data in /srv/db/data");
    expect(await ctl("service", "move", "app_db.1", "one")).toMatchObject(refusal);
    expect(await ctl("node", "drain", "two", "--move-volumes")).toMatchObject(refusal);
    expect(await mustCtl("node", "ls")).not.toMatch(/drain/i);
  });

  test("moves with its data after the advice has been followed", async () => {
    const archive = join(hosts.local.directory, "data.tar");
    await mustCtl("task", "exec", "app_db.1", "rm", "/srv/db/data/large");
    writeFileSync(archive, await mustCtl("task", "cp", "app_db.1:/srv/db/data/.", "-"));
    await mustCtl("volume", "import", "rows", archive, "--node", "two");
    const mount = "type=volume,source=rows,target=/srv/db/data";
    await mustCtl("service", "update", "app_db", "--mount-add", mount);
    const { status, stderr } = await ctl("service", "move", "app_db.1", "one");
    expect([status, stderr]).toEqual([0, expect.not.stringContaining("anonymous")]);
    expect(await mustCtl("task", "exec", "app_db.1", "cat", "/srv/db/data/f")).toBe("rows\n");
  });
});

describe.runIf(isPossible)("a removed service's sticky volume", () => {
  test("survives its host's prunes, as does the data that an import has replaced", async () => {
    const engine = hosts.engine("one");
    const list = () => engine.docker("volume", "ls", "-q", "-f", "name=ledger");
    const flags = "--name ledger --sticky-volumes --init --volume ledger:/data --update-monitor 1s";
    const place = ["--constraint", "node.hostname==one"];
    await mustCtl("service", "create", ...flags.split(" "), ...place, image, "sh", "-c", counter);
    await mustCtl("service", "rm", "ledger");
    const users = () => engine.docker("ps", "-f", "volume=ledger", "--format", "{{.Names}}");
    await hosts.until("only the keeper to run", users, /^swarmkit-volume-keeper-\w+\s*$/);
    const archive = join(hosts.local.directory, "data.tar");
    await mustCtl("volume", "import", "ledger", archive, "--replace");
    await engine.docker("volume", "create", "ledger-unused");
    await engine.docker("container", "prune", "--force");
    // Up to API 1.41, a prune includes named volumes, and has no such filter.
    const api = Number(await engine.docker("version", "--format", "{{.Client.APIVersion}}"));
    await engine.docker("volume", "prune", "--force", ...(api > 1.41 ? ["--filter=all=1"] : []));
    const names = (await list()).trim().split("\n");
    expect(names).toEqual(["ledger", expect.stringMatching(/^ledger\.replaced-/)]);
    expect(await listVolumes()).not.toContain("keeper");
    await mustCtl("volume", "rm", "--node", "one", "--force", ...names);
    expect(await list()).toBe("");
  });
});
