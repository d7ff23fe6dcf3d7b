// A sudo user turns a server that runs Compose into a swarm, and grows it to three hosts. The tests build on each other.

import { readFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { Notes } from "../lib/apps/notes.ts";
import {
  hasUsedServersFor,
  serverNames,
  sudoPassword,
  UsedServers,
} from "../lib/hosts/used-servers.ts";

const title = "from Compose on one server to three hosts";
const isPossible = await hasUsedServersFor(title);
const timeout = 400_000;

const page = readFileSync("docs/how-to/move-from-compose.md", "utf8");
const [takeOver, addHosts, deployAgain, ...untested] = page.match(/(?<=```sh\n)[^`]*/g);

const prepare = { "password for": sudoPassword, "Prepare the hosts?": "y" };

let notes: Notes;
let servers: UsedServers;
let bystander: string;

function writeProject(name: string, port: number): string {
  const web = {
    image: "swarmkit-test:latest",
    entrypoint: ["httpd", "-f", "-h", "/etc"],
    ports: [`${port}:80`],
    restart: "always",
    stop_signal: "SIGKILL",
  };
  return `mkdir ${name}; cd ${name}; echo '${JSON.stringify({ services: { web } })}' >compose.yaml`;
}

function request(name: string, port: number): Promise<string> {
  const url = `http://${servers.hosts.host(name).address}:${port}/hostname`;
  return servers.hosts.runOutside("curl", "-sSf", "--noproxy", "*", "--max-time", "10", url);
}

/** Changes if the engine or the unrelated project restarts, and throws if that project's port is unreachable. */
async function describeBystander(): Promise<string> {
  const script =
    "systemctl show -p MainPID docker; docker inspect -f '{{.State.StartedAt}}' other-web-1";
  return (await servers.mustRun(script)) + (await request("srv1", 8000));
}

describe.runIf(isPossible)(title, { timeout }, () => {
  beforeAll(async () => {
    servers = await UsedServers.start();
    await servers.mustRun(`${writeProject("other", 8000)}; docker compose up -d`);
    notes = new Notes(servers);
    await notes.start();
    bystander = await describeBystander();
  }, timeout);
  afterAll(() => servers?.destroy());

  test("up --local asks for the sudo password, and down --local undoes it", upAndDown);
  test("two commands adopt the project, and only that user gets access", upLocal);
  test("a repeated up --local restarts swarmd only for an upgrade", upgrade);
  test("the swarm grows from the server, and is ready once overlay packets pass", grow);
  test("from a workstation, up reports managers that the user cannot use", checkAccess);
  test("a context fails over while the first server has no power", losePower);
  test("another checkout deploys to the same data", deployElsewhere);
});

async function upAndDown(): Promise<void> {
  const refused = await servers.run("swarmctl up --local");
  expect(refused).toMatchObject({
    status: 1,
    stderr: expect.stringContaining("sudo swarmctl up --local"),
  });
  const rules = await servers.mustRun("sudo ufw status");
  await servers.type("swarmctl up --local", prepare);
  expect(await servers.mustRun("sudo ufw status")).toMatch(/^80,443\/tcp .*# swarmkit$/m);
  expect(await servers.mustRun("swarmctl cluster ls --format json")).toContain('defaults":"safe"');
  await servers.mustRun("sudo swarmctl down --local --purge --yes");
  const left = "ls -d /etc/swarmkit /var/lib/swarmd /run/netns/sk-*; systemctl is-enabled swarmd";
  expect((await servers.run(`set +e; ${left}`)).stdout).toBe("disabled\n");
  expect(await servers.mustRun("sudo ufw status")).toBe(rules);
  expect(await describeBystander()).toBe(bystander);
}

async function upLocal(): Promise<void> {
  let output = "";
  await notes.writeDuring(async () => {
    const answers = { ...prepare, "start the stack?": "y" };
    output = await servers.type(`cd notes; ${takeOver}`, answers);
  });
  expect(output).toMatch(/group alice \(alice\).*root access.*Next step: swarmctl node ls/s);
  expect(output).not.toContain("Warning");
  expect(await notes.listMissing()).toEqual([]);
  expect(await servers.mustRun("cd notes; docker compose ps --all --quiet")).toBe("");
  expect(await servers.mustRun("swarmctl cluster ls --format json")).toContain('defaults":"safe"');
  expect((await servers.run("cd /; sudo -u debian swarmctl node ls")).stderr).toContain(
    "permission denied",
  );
  expect(await servers.mustRun("sudo swarmctl doctor")).not.toContain("ufw");
  expect(await describeBystander()).toBe(bystander);
}

async function upgrade(): Promise<void> {
  const showProcess = "systemctl show -p MainPID swarmd";
  const before = await servers.mustRun(showProcess);
  expect(await servers.mustRun(`sudo swarmctl up --local >&2; ${showProcess}`)).toBe(before);
  // apt restarts swarmd when it installs a package, but nothing does when an archive replaces the files.
  await servers.mustRun("sudo dpkg-deb --extract /tmp/swarmkit.deb /");
  expect(await servers.mustRun("sudo swarmctl up --local --upgrade 2>&1")).toContain(
    "srv1: upgraded",
  );
  expect(await servers.mustRun(showProcess)).not.toBe(before);
}

async function grow(): Promise<void> {
  const closed = await servers.run("sudo swarmctl up --local srv2 srv3");
  expect(closed.stderr).toContain("nothing was changed");
  const advice = [...closed.stderr.matchAll(/Run this on (\w+):\n(.*)/g)];
  expect(advice.map(([, name]) => name)).toEqual(serverNames);
  for (const [, name, command = ""] of advice)
    await servers.mustRun(name === "srv3" ? command.replace("4789", "4790") : command, name);

  const cut = await servers.run("sudo swarmctl up srv1 srv2 srv3");
  expect(cut.status, cut.stderr).toBe(1);
  expect(cut.stderr).toContain("srv1: cannot exchange overlay packets with srv3:");
  expect(cut.stderr).not.toContain("hosts ready");
  await servers.mustRun(
    /^srv3: .*\n {2}Fix: .* on this host with: (.*)/m.exec(cut.stderr)?.[1] ?? "false",
    "srv3",
  );

  const output = await servers.type(`${addHosts.trim()} --prepare-hosts`, {
    "password for": sudoPassword,
  });
  expect(output).toContain("3 hosts ready");
  expect(output).not.toContain("Warning: srv");
  expect(await servers.mustRun("sudo ufw status")).toMatch(
    /^51821\/udp +ALLOW +192.* # swarmkit$/m,
  );
  for (const name of serverNames) await notes.awaitWrite(name);
  expect(await describeBystander()).toBe(bystander);
}

async function checkAccess(): Promise<void> {
  await servers.mustRun(
    "echo 'AllowTcpForwarding no' | sudo tee /etc/ssh/sshd_config.d/closed.conf; sudo systemctl reload ssh",
    "srv3",
  );
  const { stderr } = await servers.workstation.run(["up", "srv2", "srv3"]);
  expect(stderr.match(/^Warning: srv.*/gm)).toEqual([
    expect.stringMatching(/srv3: .*AllowTcpForwarding/),
  ]);
  expect(stderr).toContain("Next step: swarmctl --host ssh://srv2 node ls");
}

async function losePower(): Promise<void> {
  const { first, workstation } = servers;
  await workstation.runScript(
    "swarmctl context create prod --host ssh://srv1; swarmctl context use prod; swarmctl node ls",
  );
  await notes.writeDuring(async () => {
    await first.cutPower();
    const list = async () => (await workstation.run(["node", "ls"])).stdout;
    await expect.poll(list, { interval: 2000, timeout: 120_000 }).toMatch(/srv1.*DOWN/);
    await first.start();
  }, "srv2");
  await notes.awaitWrite();
  expect(await notes.listMissing()).toEqual([]);
}

async function deployElsewhere(): Promise<void> {
  expect(untested).toEqual([]);
  await notes.checkOut("second/notes");
  await notes.writeDuring(async () => {
    const output = await servers.mustRun(`cd second/notes; export RELEASE=2; ${deployAgain}`);
    expect(output).toContain("Updating service notes_web");
  });
  expect(await notes.listMissing()).toEqual([]);
  expect(await servers.mustRun("ls second/notes")).not.toContain("data");
}
