// Runs the commands of the manual's CI workflows against a manager, with a local issuer, registry and download server.
import { spawn } from "node:child_process";
import { hash } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { gzipSync } from "node:zlib";
import { expect, onTestFinished, test } from "vitest";
import { makeExecutable } from "../../packages/swarmctl/src/local/executable.ts";
import { packTar } from "../../packages/swarmctl/src/local/tar.ts";
import {
  FakeIssuer,
  githubClaims,
  gitlabClaims,
  runnerSecret,
} from "../../packages/swarmd/src/shell/manager/login/testing/fake-issuer.ts";
import { readIfThere } from "../../scripts/lib/base/read-if-there.ts";
import { run } from "../../scripts/lib/base/run.ts";
import {
  ensureCondaProgram,
  hasCondaProgramsFor,
} from "../../scripts/lib/debian/conda-programs.ts";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { toSwarmctlCommand } from "../../scripts/lib/swarm/local-swarm.ts";
import {
  findBlock,
  listGithubSteps,
  listGitlabSteps,
  type Step,
  type Trigger,
  type Variables,
} from "../lib/apps/ci-workflows.ts";
import { account } from "../lib/servers/docker-registry.ts";
import { PrivateRegistry } from "../lib/servers/private-registry.ts";
import { startOverlayWorker } from "../lib/swarm/overlay-worker.ts";
import { UserSwarm } from "../lib/swarm/user-swarm.ts";

const stepTimeoutMs = 60_000;
const systems = [
  {
    kind: "github",
    id: githubClaims["repository_id"],
    listSteps: listGithubSteps,
    registryVariables: ["REGISTRY", "REGISTRY_USER", "REGISTRY_TOKEN"],
    cancel: (shell: number) => process.kill(shell, "SIGINT"),
  },
  {
    kind: "gitlab",
    id: gitlabClaims["project_id"],
    listSteps: listGitlabSteps,
    registryVariables: ["CI_REGISTRY", "CI_DEPLOY_USER", "CI_DEPLOY_PASSWORD"],
    cancel: (shell: number) => process.kill(-shell, "SIGTERM"),
  },
] as const;

/** The web UI's single executable, around the built swarmctl. */
function packSwarmctl(): Uint8Array {
  const { environment, words } = toSwarmctlCommand([]);
  const command = [
    `NODE_COMPILE_CACHE=${environment["NODE_COMPILE_CACHE"]}`,
    process.execPath,
    ...words,
  ];
  const data = Buffer.from(`#!/bin/sh\nexec env '${command.join("' '")}' "$@"\n`);
  return makeExecutable(
    gzipSync(Buffer.concat(packTar([{ type: "file", path: "bin/swarmctl", data, mode: 0o755 }]))),
  );
}

class Runner {
  /** The process ID of the running step. */
  shell: number | undefined;

  kill(): void {
    if (this.shell !== undefined) process.kill(-this.shell, "SIGKILL");
  }

  /** Runs a job in a new home directory. Returns the status and the output of the last step that ran. */
  async run(checkout: string, steps: readonly Step[]): Promise<string> {
    const home = mkdtempSync(join(checkout, "home-"));
    const own = { HOME: home, TMPDIR: home, XDG_CACHE_HOME: home, GITHUB_PATH: join(home, "path") };
    let result = "skipped";
    for (const { env, script } of steps) {
      // With `-c`, bash would add the `exec` that a workflow lacks.
      writeFileSync(join(home, "step"), script);
      const path = `${readIfThere(own.GITHUB_PATH).replaceAll("\n", ":")}${process.env["PATH"]}`;
      const child = spawn("bash", ["-e", join(home, "step")], {
        cwd: checkout,
        env: { ...own, ...env, PATH: path },
        detached: true,
        stdio: ["ignore", "pipe", "pipe"],
      });
      this.shell = child.pid;
      const deadline = setTimeout(() => this.kill(), stepTimeoutMs);
      const [, ...output] = await Promise.all([
        once(child, "close"),
        text(child.stdout),
        text(child.stderr),
      ]);
      clearTimeout(deadline);
      this.shell = undefined;
      result = `${child.exitCode ?? child.signalCode}: ${output.join("")}`;
      if (child.exitCode !== 0) break;
    }
    return result;
  }
}

/** Follows the manual's instructions for the administrator. */
async function setUp({ id, kind, listSteps, registryVariables }: (typeof systems)[number]) {
  const swarm = await UserSwarm.start(1);
  const { local } = swarm;
  await startOverlayWorker(local);
  const issuer = await FakeIssuer.start();
  const registry = await PrivateRegistry.start();
  const runner = new Runner();
  onTestFinished(async () => {
    runner.kill();
    await Promise.all([issuer.stop(), registry.stop()]);
  });
  const executable = packSwarmctl();
  issuer.overrides.set("/swarmctl", (response) => response.end(executable));
  const toWords = (line: string) => line.trim().split(" ").slice(1);
  const rule = findBlock(`--kind ${kind}`).replace(/_id=\d+/, `_id=${id}`);
  const { stderr } = await local.ctl(...toWords(rule), "--issuer", issuer.url);
  const [server, user, password] = registryVariables;
  const settings = {
    SWARM_PLAN_CREDENTIAL: (await local.mustCtl(...toWords(findBlock("user add")))).trim(),
    SWARM_ADDRESS: swarm.addressOf(local.manager),
    SWARM_CA_HASH: /sha256:\w+/.exec(stderr)?.[0] ?? "",
    SWARM_AUDIENCE: /swarmkit:\w+/.exec(stderr)?.[0] ?? "",
    SWARMCTL_URL: `${issuer.url}/swarmctl`,
    SWARMCTL_SHA256: "",
    [server]: registry.image.split("/")[0] ?? "",
    [user]: account.username,
    [password]: account.password,
  };
  const start = async (trigger: Trigger, more: Variables = {}): Promise<string> => {
    const steps = await listSteps({
      trigger,
      settings: { ...settings, ...more },
      tokenRequest: {
        ACTIONS_ID_TOKEN_REQUEST_URL: `${issuer.url}/token?api-version=2.0`,
        ACTIONS_ID_TOKEN_REQUEST_TOKEN: runnerSecret,
      },
      signToken: (aud) => issuer.sign({ ...gitlabClaims, aud }),
    });
    return await runner.run(local.directory, steps);
  };
  /** Each argument is a service's name and its Compose settings. */
  const commit = (...services: readonly (readonly [string, string])[]): void => {
    const common = `image: "${registry.image}", deploy: { update_config: { monitor: 1ms } }`;
    const lines = services.map(([name, more]) => `  ${name}: { ${common}, ${more} }\n`);
    writeFileSync(join(local.directory, "compose.yaml"), `services:\n${lines.join("")}`);
  };
  return { checksum: hash("sha256", executable), commit, local, runner, start };
}

test.runIf(hasCondaProgramsFor("the check of the GitHub Actions workflow", ["actionlint"]))(
  "actionlint accepts the GitHub Actions workflow",
  async () => {
    const input = findBlock(".github/workflows");
    expect(await run(await ensureCondaProgram("actionlint"), ["-"], { input })).toMatchObject({
      status: 0,
      stdout: "",
    });
  },
);

test.runIf(hasProgramsFor("the CI workflows", ["curl"])).each(systems)(
  "the $kind workflow deploys, plans, is canceled and rolls back",
  async (system) => {
    const { checksum, commit, local, runner, start } = await setUp(system);
    const expectOnly = async (name: string): Promise<void> => {
      const specs = (await local.api.read()).services.map(({ spec }) => spec);
      expect(specs.map(({ annotations }) => annotations.name)).toEqual([name]);
      const auth = specs[0]?.task.container?.pullOptions?.registryAuth ?? "";
      expect.soft(Buffer.from(auth, "base64").toString(), name).toContain(account.password);
    };
    const web = 'ports: ["8080:80"]';
    commit(["web", `${web}, environment: [TOKEN=hidden-value]`]);
    expect(await start("push", { SWARMCTL_SHA256: "0".repeat(64) })).toMatch(/^1: .*FAILED/s);
    expect(await start("push", { SWARMCTL_SHA256: checksum })).toMatch(/^0: /);
    await expectOnly("shop_web");

    commit(["web", `${web}, environment: [TOKEN=other]`], ["cache", ""]);
    expect(await start("fork")).toBe("skipped");
    const plan = await start("pull request");
    expect.soft(plan).toMatch(/^0: .*shop_cache/s);
    expect(plan).not.toContain("hidden-value");
    await expectOnly("shop_web");

    commit(
      ["web", `${web}, depends_on: { cache: { condition: service_healthy } }`],
      ["cache", "labels: [swarmkit.fake.prepare-ms=3600000]"],
    );
    const canceled = start("push");
    await local.api.until("the second service", ({ services }) => services[1]);
    system.cancel(runner.shell ?? expect.unreachable(await canceled));
    await canceled;
    // A client that had missed the signal would leave the revision in progress until its lease expired.
    expect(await local.mustCtl("stack", "history", "shop")).toContain("interrupted");
    expect(await start("manual")).toMatch(/^0: /);
    await expectOnly("shop_web");

    commit(["front", web]);
    expect(await start("push")).toMatch(/^0: /);
    await expectOnly("shop_front");
    expect(await start("manual", { REVISION: "1" })).toMatch(/^0: .*revision 1/s);
    await expectOnly("shop_web");
  },
);
