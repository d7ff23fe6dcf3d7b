// `stack deploy` beside a real Compose project, and what becomes of the project when `--adopt` goes wrong.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { hasCondaProgramsFor } from "../../scripts/lib/debian/conda-programs.ts";
import { ContainerHosts } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import { toNodeCommand } from "../../scripts/lib/swarm/local-swarm.ts";
import { type DockerShell, openDockerShell } from "../lib/docker/docker-shell.ts";

const title = "a running Compose project";
const isPossible =
  hasGoEngine(title) &&
  hasNetworkLabFor(title) &&
  hasCondaProgramsFor(title, ["docker", "docker-compose"]);

const image = "swarmkit-test:latest";
const deploy = { update_config: { monitor: "1s" } };
const common = { image, restart: "always", stop_grace_period: "1s", deploy };
const serve = "httpd -f -h /w";
const project = {
  services: {
    db: {
      ...common,
      pids_limit: 99,
      command: serve,
      volumes: ["pg:/w/named", "/w/anonymous", "./data:/w/bind"],
    },
    local: {
      ...common,
      container_name: "custom",
      command: "httpd -f",
      ports: ["127.0.0.1:8081:80"],
      volumes: ["./local:/local"],
    },
    web: {
      ...common,
      command: "nc -ll -p 80 -e nc db 80",
      ports: ["8080:80"],
      depends_on: ["db"],
      volumes: ["/run/uploads:/uploads"],
    },
  },
  volumes: { pg: { name: "ledger" } },
};
const places = ["named", "anonymous", "bind"];

let hosts: ContainerHosts;
let shell: DockerShell;
let original: string;

const describeProject = () =>
  shell.sh(
    "docker inspect -f '{{.Id}} {{.State.Status}} {{.HostConfig.RestartPolicy.Name}}' app-db-1 app-web-1",
  );

function toDeploy(line, edit = () => undefined) {
  const file = structuredClone(project);
  edit(file.services, file);
  const path = join(hosts.local.directory, "stack.json");
  writeFileSync(path, JSON.stringify(file));
  return ["stack", "deploy", "--no-resolve-image", "--compose-file", path, ...line.split(" ")];
}

async function expectData() {
  const urls = places.map((place) => `http://${hosts.engine("one").address}:8080/${place}/id`);
  const ask = () => hosts.runOutside("curl", "-sm2", "--noproxy", "*", ...urls);
  await hosts.until("the data to be served", ask, new RegExp(`^${places.join("\n")}$`));
}

async function expectProject() {
  await expectData();
  expect(await describeProject()).toBe(original);
  expect(await shell.sh("docker inspect -f '{{.HostConfig.PidsLimit}}' app-db-1")).toBe("99");
  expect(await hosts.local.list("service", "ls")).toEqual([]);
}

const listReserved = () =>
  shell.sh("docker ps -f label=swarmkit.ts.reserved-by=app --format '{{.Names}}' | sort | xargs");
const untilReserved = () =>
  hosts.until("the reservations", listReserved, /^app-db-1 app-local-1 custom$/);

/** On the host's network, no collision of networks stops Compose. */
async function expectBlocked(attempts) {
  const twin = { ...project.services.db, network_mode: "host", command: "sh -c 'rm /w/*/id'" };
  const services = { db: twin, local: { ...twin, container_name: "custom" } };
  writeFileSync(join(hosts.local.directory, "twin.json"), JSON.stringify({ ...project, services }));
  const variants = ["db", "local", "--force-recreate --remove-orphans"];
  for (let attempt = 0; attempt < attempts; attempt += 1) {
    const { status, stderr } = await shell.attempt(
      `compose -f twin.json up -d ${variants[attempt % variants.length]}`,
    );
    expect(stderr).toContain("is already in use");
    expect(status).toBe(1);
  }
}

beforeAll(async () => {
  if (!isPossible) return;
  hosts = await ContainerHosts.start("ad", ["one"]);
  writeFileSync(join(hosts.local.directory, "compose.yaml"), JSON.stringify(project));
  shell = await openDockerShell(hosts.engine("one").socketPath, hosts.local.directory);
  await shell.sh("compose up -d");
  for (const place of places)
    await shell.sh(`docker exec app-db-1 sh -c 'echo ${place} >/w/${place}/id'`);
  original = await describeProject();
  return () => hosts.destroy();
}, 300_000);

describe.runIf(isPossible)(title, () => {
  test.each([
    ["app", undefined, /Compose project app exists on one.*--adopt/s],
    ["--lenient other", undefined, /share .* with container app-db-1.*app-web-1 .* has that port/s],
    [
      "other",
      (_, file) => Object.assign(file, { networks: { default: { name: "app_default" } } }),
      /network of Compose project app has that name/,
    ],
    [
      "--adopt app",
      ({ web }) => Object.assign(web, { environment: ["A=1"], ports: [], command: "true" }),
      /the command, variable A.* port 8080/,
    ],
    ["--adopt app", ({ web }) => Object.assign(web, { scale: 2 }), /set deploy.replicas: 1/],
    [
      "--adopt app",
      ({ local }) => Object.assign(local, { ports: ["8081:80"] }),
      /port 127.0.0.1:8081/,
    ],
    ["--adopt other", undefined, /only those of app/],
    ["--adopt app", (all) => delete all.web, /the stack has no service web/],
    ["--adopt app", ({ db }) => db.volumes.shift(), /it has ledger at \/w\/named/],
    [
      "--adopt --lenient app",
      ({ web }) => Object.assign(web, { image: "127.0.0.1:1/none" }),
      /No such image/,
    ],
  ])("is left alone by deploy %s (%#)", async (line, edit, reason) => {
    const { status, stderr, stdout } = await hosts.local.ctl(...toDeploy(line, edit));
    expect(stderr).toMatch(reason);
    expect(status).toBe(1);
    expect(stdout).not.toMatch(/Creating|Stopping/);
    await expectProject();
  });

  test("gets no second writer from any client", async () => {
    await hosts.local.mustCtl(
      ...`service create -d --name rival --volume ledger:/w/named ${image} ${serve}`.split(" "),
    );
    const ask = () => hosts.local.mustCtl("task", "why", "rival.1");
    await hosts.until("the reason", ask, /waiting for container app-db-1 to stop/);
    expect(await hosts.countContainers("rival")).toBe("0");
    await hosts.local.mustCtl("service", "rm", "rival");
  });
});

describe.runIf(isPossible)(`${title} under --adopt`, () => {
  test("runs again if the stack fails", async () => {
    const words = toDeploy("--adopt --lenient app", ({ web }) =>
      Object.assign(web, { command: "false" }),
    );
    const { status, stderr } = await hosts.local.ctl(...words);
    expect(stderr).toContain("is back as it was");
    expect(status).toBe(7);
    await expectProject();
  });

  test.each(["SIGINT", "SIGKILL"])("runs again after %s", async (signal) => {
    const { words, environment } = toNodeCommand(hosts.local.manager, toDeploy("--adopt app"));
    const child = spawn(process.execPath, words, { env: environment, stdio: "ignore" });
    const exited = once(child, "exit");
    await hosts.until("the suspension", describeProject, / no$/m);
    child.kill(signal);
    await exited;
    await hosts.until("the project to run", describeProject, new RegExp(original));
    await expectProject();
  });

  test("is adopted with all its data, which the stack keeps", async () => {
    await hosts.local.startWorker("two");
    await shell.sh(`docker create --name app-local-1 ${image} true`);
    const hostname = await shell.sh("docker exec app-db-1 hostname");
    const { status, stderr } = await hosts.local.ctl(...toDeploy("--adopt app"));
    expect(stderr).toContain("Warning: cannot reserve app-local-1, so");
    expect(status).toBe(0);
    await shell.sh("docker rm app-local-1");
    await expectData();
    expect(await hosts.engine("two").docker("ps", "--quiet")).toBe("");
    expect(await shell.sh("compose ps --all --quiet")).toBe("");
    await expectBlocked(30);
    expect((await shell.attempt("compose up -d")).status).toBe(1);
    expect(await hosts.local.mustCtl(...toDeploy("--adopt app"))).toContain("is up to date");
    await hosts.local.mustCtl("stack", "rm", "app");
    expect(await listReserved()).toBe("");
    await hosts.local.mustCtl(...toDeploy("app"));
    await expectData();
    await untilReserved();
    expect((await hosts.exec("app_db", "hostname")).trim()).toBe(hostname);
  });
});

describe.runIf(isPossible)("an adopted Compose project", () => {
  test("stays blocked without tasks, through a restart, a removal and a prune", async () => {
    await hosts.local.mustCtl("service", "scale", "app_db=0", "app_local=0", "app_web=0");
    await hosts.restart("one");
    await shell.sh("docker rm -f app-db-1");
    await untilReserved();
    await shell.sh("compose -f twin.json down --remove-orphans; docker container prune -f");
    await expectBlocked(1);
    await hosts.local.mustCtl(...toDeploy("app", ({ db }) => Object.assign(db, { scale: 1 })));
  });

  test("gives up a name on request", async () => {
    await shell.sh("docker rename custom custom.released; docker rm -f app-db-1");
    await hosts.until("the name to be forgotten", listReserved, /^app-db-1 app-local-1$/);
  });

  test("is released when any client removes the services", async () => {
    await hosts.local.mustCtl("service", "rm", "app_db", "app_local", "app_web");
    await hosts.until("the names to be free", listReserved, /^$/);
    await hosts.local.mustCtl("stack", "rm", "app");
  });

  test("is blocked if the client is killed while the stack starts", async () => {
    await shell.sh("compose up -d");
    const line = toDeploy("--adopt app", (all) => {
      for (const it of Object.values(all))
        it.deploy = { ...deploy, placement: { constraints: ["node.role==manager"] } };
    });
    const { words, environment } = toNodeCommand(hosts.local.manager, line);
    const child = spawn(process.execPath, words, { env: environment, stdio: "ignore" });
    await hosts.until("a task", () => shell.sh("docker ps -qf name=app_db"), /\w/);
    child.kill("SIGKILL");
    await hosts.until("the node to finish", () => shell.sh("compose ps --all --quiet"), /^$/);
    await expectBlocked(1);
  });
});

const soloDb = {
  ...common,
  network_mode: "host",
  command: "sh -c 'echo $$STARTER >>/w/starts; exec sleep 999'",
  environment: { STARTER: "compose" },
  volumes: ["./solo:/w"],
};
const solo = "compose -p solo -f solo.json";
const writeSolo = (services) =>
  writeFileSync(join(hosts.local.directory, "solo.json"), JSON.stringify({ services }));
const toSolo = (line, key, extra = {}) =>
  toDeploy(line, (_, file) => {
    const placed = { ...deploy, placement: { constraints: ["node.role==manager"] } };
    file.services = { [key]: { ...soloDb, deploy: placed, environment: {}, ...extra } };
  });
const untilHeld = (name) =>
  hosts.until(name, () => shell.sh("docker ps -f label=swarmkit.ts.reserved-by"), RegExp(name));
const countStarts = () => shell.sh("grep -c compose solo/starts");

async function expectRefused(line, reason) {
  const before = await countStarts();
  expect((await shell.attempt(`${solo} ${line}`)).stderr).toMatch(reason);
  expect(await countStarts()).toBe(before);
}

async function abandonAdoption() {
  const healthcheck = { test: "false", start_period: "1h" };
  const line = toSolo("--adopt --lenient solo", "db", { healthcheck });
  const { words, environment } = toNodeCommand(hosts.local.manager, line);
  const child = spawn(process.execPath, words, { env: environment, stdio: "ignore" });
  await hosts.until("a task", () => shell.sh("docker ps -qf name=solo_db"), /\w/);
  child.kill("SIGKILL");
  await untilHeld("solo-db-1");
}

describe.runIf(isPossible)("a Compose project on the host's network", () => {
  test("is blocked before a task starts, under any name and without --adopt", async () => {
    writeSolo({ first: soloDb });
    await shell.sh(`${solo} up -d; ${solo} down`);
    const startOf = async (name) =>
      Date.parse(await shell.sh(`docker inspect -f '{{.State.StartedAt}}' ${name}`));
    for (const [key, name, extra] of [
      ["first", "solo-first-1"],
      ["second", "solo-second-1"],
      ["second", "chosen", { container_name: "chosen" }],
      ["db.v2", "solo-db.v2-1"],
    ]) {
      writeSolo({ [key]: { ...soloDb, ...extra } });
      await hosts.local.mustCtl(...toSolo("--prune solo", key, extra));
      const task = await shell.sh("docker ps -qlf name=solo_");
      expect(await startOf(name)).toBeLessThan(await startOf(task));
      await expectRefused("up -d", /already in use/);
    }
    const listHeld = () => shell.sh("docker ps -aqf label=swarmkit.ts.reserved-by=solo | sort");
    const held = await listHeld();
    const labels = { "swarmkit.ts.compose-name": "" };
    await hosts.local.mustCtl(...toSolo("--prune solo", "second", { labels }));
    expect(await listHeld()).toBe(held);
    await hosts.local.mustCtl("stack", "rm", "solo");
    expect(await listHeld()).toBe("");
  });

  test("is blocked on the stack's own volume, and if a stopped container has the name", async () => {
    const toFile = (keys) => (_, file) => {
      const placement = { constraints: ["node.role==manager"] };
      const toService = (key) => [
        key,
        { ...soloDb, volumes: [`${key}:/w`], deploy: { ...deploy, placement } },
      ];
      file.services = Object.fromEntries(keys.map(toService));
      file.volumes = Object.fromEntries(keys.map((key) => [key, {}]));
    };
    const own = "compose -p fresh -f stack.json";
    await hosts.local.mustCtl(...toDeploy("fresh", toFile(["aa"])));
    expect((await shell.attempt(`${own} up -d`)).stderr).toContain("already in use");
    const words = toDeploy("fresh", toFile(["aa", "bb"]));
    await shell.sh(`${own} create bb`);
    await hosts.local.mustCtl(...words);
    expect((await shell.attempt(`${own} up -d bb`)).stderr).toMatch(/pids\.max|already in use/);
    await hosts.local.mustCtl("stack", "rm", "fresh");
    await shell.sh(`${own} up -d; ${own} down`);
  });

  test("cannot start during an unfinished adoption, until the stack is removed", async () => {
    writeSolo({ db: { ...soloDb, volumes: [...soloDb.volumes, "/anonymous"] } });
    await shell.sh(`${solo} up -d`);
    await abandonAdoption();
    for (const line of ["start", "restart", "up -d"]) await expectRefused(line, /pids\.max/);
    await expectRefused("up -d --force-recreate", /already in use/);
    await hosts.local.mustCtl("stack", "rm", "solo");
    await shell.sh(`${solo} start; docker exec solo-db-1 test -f /w/starts`);
    await abandonAdoption();
    await shell.sh(`${solo} down`);
    await expectRefused("up -d", /already in use/);
  });
});

describe.runIf(isPossible)("a Compose project with files outside its mounts", () => {
  const app = { ...common, command: "sleep 999" };
  const toKept = (line, extra = {}) =>
    toDeploy(line, (_, file) => {
      const placed = { ...deploy, placement: { constraints: ["node.role==manager"] } };
      file.services = { app: { ...app, deploy: placed, ...extra } };
      file.volumes = { db: {} };
    });

  test("keeps them as an old copy, which a new volume can take over", async () => {
    writeFileSync(join(hosts.local.directory, "own.json"), JSON.stringify({ services: { app } }));
    await shell.sh("compose -p own -f own.json up -d");
    await shell.sh(
      "docker exec own-app-1 sh -c 'mkdir -p /app/db /tmp; echo rows >/app/db/*a; chown -R 7 /app/db; echo x >/tmp/x'",
    );
    const { stderr, stdout } = await hosts.local.ctl(...toKept("--adopt own"));
    expect(stdout, stderr).toMatch(/- files +app:\/app .*at least 5 ?B/);
    expect(await shell.sh("compose -p own -f own.json ps --all --quiet")).toBe("");
    // Before API 1.42, a prune includes named volumes, and has no flag for that.
    await shell.sh("docker volume prune --all --force || docker volume prune --force");
    const listed = await hosts.local.mustCtl("volume", "ls", "--old", "--filter", "name=own");
    expect(listed).toMatch(/one +own_app:\/app +adoption .* 5 ?B/);
    await hosts.local.mustCtl(...toKept("own", { volumes: ["db:/app/db"] }));
    const [, revert] = /run 'swarmctl (volume revert [^']+)'/.exec(stderr);
    await hosts.local.mustCtl(...revert.split(" "));
    const task = await shell.sh("docker ps -qf name=own_app");
    const read = "cat /app/db/*; stat -c %u /app/db";
    expect(await shell.sh(`docker exec ${task} sh -c '${read}'`)).toBe("rows\n7");
  });
});

describe.runIf(isPossible)("a stack on an attachable network", () => {
  test("reserves the names of its writers", async () => {
    const words = toDeploy("open", (_, file) => {
      const placed = { ...deploy, placement: { constraints: ["node.role==manager"] } };
      file.services = { db: { ...common, command: serve, volumes: ["./open:/w"], deploy: placed } };
      file.networks = { default: { attachable: true } };
    });
    await hosts.local.mustCtl(...words);
    const { stderr } = await shell.attempt("compose -p open -f stack.json up -d");
    expect(stderr).toContain("already in use");
  });
});
