// Users with the Docker CLI and swarmctl, on the users' port of a manager that is not the leader.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { type RunResult, run } from "../../scripts/lib/base/run.ts";
import {
  ensureCondaProgram,
  hasCondaProgramsFor,
} from "../../scripts/lib/debian/conda-programs.ts";
import { ContainerHosts } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";

const title = "users of the Docker API";
const isPossible =
  hasGoEngine("docker-api-users.test.ts") &&
  hasNetworkLabFor(title) &&
  hasCondaProgramsFor(title, ["docker"]);
const image = "swarmkit-test:latest";
const deploy = "docker stack deploy --resolve-image never --compose-file shop.json";
const users = {
  ci: "--role deployer --stack shop",
  dev: "--role deployer --stack shop --exec",
  rival: "--role deployer --stack bank --exec",
  watcher: "--role viewer",
  boss: "--role admin",
};
type User = keyof typeof users;

let hosts: ContainerHosts;
let container: string;

/** Runs a script on a machine outside the swarm, where `docker` and `swarmctl` have only the user's key. */
async function attempt(user: User, script: string, input = ""): Promise<RunResult> {
  const cwd = hosts.local.directory;
  const swarmctl = join(process.cwd(), "packages/swarmctl/dist/swarmctl.cjs");
  const prelude = [
    `docker() { ${await ensureCondaProgram("docker")} "$@"; }`,
    `swarmctl() { ${process.execPath} ${swarmctl} "$@"; }`,
    `[ ! -s ${user}.env ] || . ./${user}.env`,
  ];
  const environment = { PATH: process.env["PATH"], HOME: join(cwd, user) };
  const [program = "", ...words] = [...(await hosts.launcherOutside()), "sh", "-ec"];
  return await run(program, [...words, [...prelude, script].join("\n")], {
    cwd,
    environment,
    input,
  });
}

async function sh(user: User, script: string, input?: string): Promise<string> {
  const { status, stderr, stdout } = await attempt(user, script, input);
  expect(status, `${script}: ${stderr}`).toBe(0);
  return stdout.trim();
}

async function expectRefusal(user: User, script: string, reason: RegExp): Promise<void> {
  const { status, stderr } = await attempt(user, script);
  expect(stderr, script).toMatch(reason);
  expect(status, script).not.toBe(0);
}

beforeAll(async () => {
  if (!isPossible) return;
  const flags = ["--listen-users", "0.0.0.0:4243"];
  hosts = await ContainerHosts.start("du", ["one", "two"], { flags, managers: 2 });
  await hosts.local.api.until(
    "both nodes to be READY",
    ({ nodes }) => nodes.filter(({ status }) => status.state === "READY")[1],
  );
  const host = `tcp://${hosts.engine("two").address}:4243`;
  for (const [user, grant] of Object.entries(users)) {
    const credential = await hosts.local.mustCtl("user", "add", user, ...grant.split(" "));
    const script = `swarmctl context create prod --host ${host} --credential-file -
      swarmctl context use prod
      swarmctl context export prod --docker ${user}/certs > ${user}.env`;
    await sh(user as User, script, credential);
  }
  const web = {
    image,
    command: ["sh", "-c", "echo started; trap exit TERM; while :; do sleep 0.2; done"],
    environment: { KEY: "hush-hush" },
    secrets: ["key"],
    configs: ["site"],
    volumes: ["data:/data"],
    deploy: { placement: { constraints: ["node.hostname==one"] } },
  };
  const files = { secrets: { key: { file: "note" } }, configs: { site: { file: "note" } } };
  const stack = { version: "3.8", services: { web }, volumes: { data: {} }, ...files };
  writeFileSync(join(hosts.local.directory, "note"), "a note\n");
  writeFileSync(join(hosts.local.directory, "shop.json"), JSON.stringify(stack));
  return () => hosts.destroy();
});

describe.runIf(isPossible)(title, () => {
  test("a deployer deploys a stack and reads its logs", async () => {
    await sh("ci", `${deploy} --detach=false shop`);
    container = await sh("ci", "docker ps --quiet");
    await sh("ci", `${deploy} --detach=false shop`);
    expect(await sh("ci", "docker ps --quiet")).toBe(container);
    expect(await sh("ci", "docker stack ls --format {{.Name}}")).toBe("shop");
    expect(await sh("ci", "docker service logs --raw shop_web")).toBe("started");
    expect(await sh("ci", `docker logs ${container}`)).toBe("started");
    expect(await sh("ci", "docker info --format {{.Containers}}")).toBe("1");
    expect(await sh("ci", "docker events --since 1 --until 0s")).toMatch(
      /service create .*shop_web/,
    );
    await sh("ci", "docker stack ps shop; docker stack services shop; docker node ls");
    await sh("ci", "docker network inspect shop_default; swarmctl task stats --no-stream");
  });

  test("exec and cp need the grant", async () => {
    for (const script of [
      `docker exec ${container} id`,
      `docker cp ${container}:/data .`,
      "swarmctl task exec shop_web id",
    ])
      await expectRefusal("ci", script, /needs the exec grant/);
    expect(
      await sh("dev", `docker exec --interactive ${container} sh -c 'cat; sleep 0.3; echo b'`, "a"),
    ).toBe("ab");
    expect((await attempt("dev", `docker exec ${container} sh -c 'exit 5'`)).status).toBe(5);
    await sh("dev", `docker cp note ${container}:/data/`);
    expect(await sh("dev", "swarmctl task exec shop_web cat /data/note")).toBe("a note");
    await sh(
      "dev",
      `swarmctl task cp shop_web:/data/note a; docker cp ${container}:/data/note b; cmp a b`,
    );
    await expectRefusal(
      "dev",
      `docker exec --privileged ${container} id`,
      /privileged exec needs the admin role/,
    );
    await expectRefusal("dev", `docker run ${image}`, /needs the admin role/);
  });
});

describe.runIf(isPossible)("once the stack is running,", () => {
  test("another deployer can neither read nor change the stack", async () => {
    const lists = ["ps -aq", "service ls -q", "secret ls -q", "config ls -q"];
    expect(await sh("rival", lists.map((it) => `docker ${it}`).join(";"))).toBe("");
    expect(await sh("rival", "docker events --since 1 --until 0s")).not.toContain("shop");
    const commands = [
      ...["inspect", "logs", "rm", "update --force"].map((it) => `service ${it} shop_web`),
      ...[`logs ${container}`, `exec ${container} id`, `cp ${container}:/data .`],
      ...["secret rm shop_key", "config inspect shop_site", "network rm shop_default"],
    ];
    for (const command of commands)
      await expectRefusal("rival", `docker ${command}`, /no such|not found/i);
    await expectRefusal("rival", `${deploy} shop`, /permission denied for rival/);
  });

  test("a viewer reads without secrets", async () => {
    const shown = await sh(
      "watcher",
      "docker service inspect shop_web; docker ps; docker system df",
    );
    expect(shown).toContain(container);
    expect(shown).not.toContain("hush-hush");
    expect(await sh("watcher", "swarmctl node df; swarmctl volume ls --local")).toContain(
      "shop_data",
    );
    await expectRefusal(
      "watcher",
      "docker service rm shop_web",
      /needs the deployer or admin role/,
    );
  });

  test("a deployer changes services, but cannot enter one with a bind mount", async () => {
    const create = `docker service create --quiet --no-resolve-image --label com.docker.stack.namespace=shop`;
    const mounted = `${create} --name shop_tool --mount type=bind,source=/,target=/host ${image}`;
    await expectRefusal("dev", mounted, /mounts.* needs the admin role/);
    await sh("boss", mounted);
    const exec = "docker exec $(docker ps --quiet --filter name=shop_tool) true";
    await sh("boss", exec);
    await expectRefusal("dev", exec, /mounts.* needs the admin role/);
    await sh("boss", "docker service rm shop_tool");
    await sh(
      "ci",
      `${create} --detach --name shop_extra ${image}
      docker service update --detach --env-add A=1 shop_extra
      docker service rollback --detach shop_extra
      docker service scale --detach shop_extra=0
      docker service rm shop_extra`,
    );
  });
});

describe.runIf(isPossible)("after those changes,", () => {
  test.each(["boss", "rival"])(
    "%s's stack commands respect lent and rotated files",
    async (user) => {
      const label = "com.docker.stack.namespace=bank";
      const files = {
        key: { external: true, name: `bank_${user}` },
        unused: { file: "bank.json" },
      };
      const web = { image, secrets: ["key"], configs: ["key"], deploy: { replicas: 0 } };
      const file = { version: "3.9", services: { web }, secrets: files, configs: files };
      writeFileSync(join(hosts.local.directory, "bank.json"), JSON.stringify(file));
      const each = (command: string) => `for kind in secret config; do ${command}; done`;
      const list = each(`docker $kind ls --filter label=${label} --format {{.Name}}`);
      await sh("boss", each(`echo 1 | docker $kind create --label ${label} bank_${user} -`));
      await sh("boss", each(`echo 2 | swarmctl $kind update bank_${user} -`));
      const before = await sh("boss", list);
      for (const remove of ["docker stack rm bank", "swarmctl stack rm bank"]) {
        await sh(user, `${deploy.replace("shop", "bank")} bank`);
        const [{ Spec }] = JSON.parse(await sh(user, "docker service inspect bank_web"));
        const { Configs, Secrets } = Spec.TaskTemplate.ContainerSpec;
        for (const name of [Configs[0].ConfigName, Secrets[0].SecretName])
          expect(name).toMatch(/-[0-9a-f]{12}$/);
        await sh(user, remove);
        expect(await sh("boss", list)).toBe(before);
      }
      await sh("boss", each(`docker $kind rm $(docker $kind ls --quiet --filter label=${label})`));
      expect(await sh("boss", list)).toBe("");
    },
  );

  test("revocation ends a log stream, and the next command says why", async () => {
    const revoke = "HOME=$PWD/boss swarmctl user revoke ci";
    await attempt(
      "ci",
      `docker service logs --follow shop_web | { read line; ${revoke} >&2; cat; }`,
    );
    for (const script of ["docker service ls", "docker ps", `${deploy} shop`])
      await expectRefusal("ci", script, /the key .*has been revoked; run 'swarmctl login'/);
    await sh("dev", "docker stack rm shop");
    expect(await sh("boss", "docker service ls --quiet")).toBe("");
  });
});
