// What a person sees of a deployment. The transcripts have the screen at the end, and live lines that it showed before.
import { expect, test } from "vitest";
import { reportedLabels } from "../../../packages/spec/src/labels.ts";
import { leaderFeatures } from "../../../packages/spec/src/policies/index.ts";
import { CliError } from "../../../packages/swarmctl/src/base/errors.ts";
import { interrupted } from "../../../packages/swarmctl/src/client/call-errors.ts";
import { RpcError } from "../../../packages/swarmctl/src/client/rpc-error.ts";
import type { LocalEngine } from "../../../packages/swarmctl/src/local/local-engine.ts";
import type { World } from "../../../packages/swarmctl/src/operations/command/world.ts";
import { EmulatedTerminal } from "../../../packages/swarmctl/src/testing/emulated-terminal.ts";
import type { Handlers } from "../../../packages/swarmctl/src/testing/fake-client.ts";
import { FakeEngine } from "../../../packages/swarmctl/src/testing/fake-engine.ts";
import { crashingCommand, DeployWorld, type Result } from "./deploy-world.ts";

const digest = `sha256:${"0123456789abcdef".repeat(4)}`;
const steps = Array.from({ length: 8 }, (_, index) => `#${index + 1} [${index + 1}/8] RUN make`);

const built = "build: .";
const pulled = "image: shop:1";

function toFiles(web: string): Record<string, string> {
  const compose = `
services:
  web: {restart: always, ports: ["8080:80"], depends_on: [db], ${web}}
  db: {image: "postgres:18@${digest}", restart: always}
`;
  return { "compose.yaml": compose, Dockerfile: "FROM scratch" };
}

class Shop extends DeployWorld {
  isBuildBroken = false;
  /** Time passes only while the command has a timer, as it has for a folded log. */
  buildMs = 0;
  /** Simulates a manager that does not know the request. */
  refusesPulls = false;
  pullRequests = 0;
  /** Replaces the usual services. */
  services: object | undefined;
  readonly builtImages: string[] = [];
  readonly #engine = new FakeEngine();
  readonly #blobs = new Set<string>();
  readonly #timers: { dueMs: number; resolve: (value: undefined) => void }[] = [];

  constructor() {
    const engineLabels = {
      [reportedLabels.features]: leaderFeatures.join(),
      [`${reportedLabels.feature}pushed-images`]: "true",
    };
    super(1, [{ id: "host-1", engineLabels }]);
    for (const agent of this.swarm.agents.values()) {
      const exit = agent.exit.bind(agent);
      agent.exit = (id, state) => {
        agent.setError(id, "task: non-zero exit (1)");
        exit(id, state);
      };
      agent.enter = ({ serviceAnnotations: { name } }, state) =>
        name === "shop_db" && state === "READY" ? this.#pass(4000) : undefined;
    }
    this.onStep = () => {
      for (const { dueMs, resolve } of this.#timers)
        if (dueMs <= this.swarm.now) resolve(undefined);
    };
  }

  #pass(spanMs: number): Promise<undefined> {
    return new Promise((resolve) => this.#timers.push({ dueMs: this.swarm.now + spanMs, resolve }));
  }

  protected override extendHandlers(handlers: Handlers): Handlers {
    return {
      ...handlers,
      FindBlobs: ({ digests }) => ({
        blobs: digests.map((it) => ({ isComplete: this.#blobs.has(it) })),
      }),
      pushBlob: ({ blob }) => void this.#blobs.add(blob?.digest ?? ""),
      callEngine: ({ path }) => {
        if (!path.endsWith("/pull")) throw new RpcError("UNIMPLEMENTED", "there is no engine");
        this.pullRequests += 1;
        if (this.refusesPulls) throw new RpcError("PERMISSION_DENIED", "it cannot be proxied");
        const bytes = this.pullRequests * 2 ** 24;
        return { body: { layers: 7, completeLayers: 2, bytes, totalBytes: 2 ** 27 } };
      },
    };
  }

  async deploy(world: Partial<World>, web = built, line = "stack deploy"): Promise<Result> {
    const engine: LocalEngine = {
      save: () => this.#engine.save(),
      build: async (command, { onOutput }) => {
        this.builtImages.push(/--tag=(\S+)/.exec(command.words.join(" "))?.[1] ?? "");
        onOutput?.(`${steps.join("\n")}\n\u001b[91m10%\r100%\u001b[0m\r\n\u001b]0;title\u0007\n`);
        if (this.buildMs > 0) await this.#pass(this.buildMs);
        if (!this.isBuildBroken) return await this.#engine.build(command);
        const why = "ERROR: failed to build: exit code: 2";
        throw new CliError("failed", { what: "", why, remedy: "fix the build and deploy again" });
      },
    };
    const { services } = this;
    const files = {
      ...toFiles(web),
      ...(services && { "compose.yaml": JSON.stringify({ services }) }),
    };
    return await this.run({
      line,
      files,
      world: { ...world, openLocalEngine: async () => engine },
    });
  }
}

async function show(shop: Shop, web = built, line = "stack deploy"): Promise<EmulatedTerminal> {
  const terminal = new EmulatedTerminal();
  await shop.deploy(terminal.toWorld(), web, line);
  return terminal;
}

async function deployed(web = built): Promise<Shop> {
  const shop = new Shop();
  expect(await shop.deploy({}, web)).toMatchObject({ exitCode: 0 });
  return shop;
}

async function expectTranscript(name: string, { frames, text }: EmulatedTerminal): Promise<void> {
  const timeless = (frame: string): string => frame.replace(/ \(\d+s\)/g, "");
  const live = frames.filter((it, index) => timeless(it) !== timeless(frames[index - 1] ?? ""));
  await expect(
    [`$ swarmctl stack deploy\n${text}`, ...live].join("\n--- live, then erased\n"),
  ).toMatchFileSnapshot(`testdata/terminal-output/${name}.txt`);
}

const lastLine = ({ text }: EmulatedTerminal): string =>
  text
    .trimEnd()
    .split("\n")
    .at(-1)
    ?.replace(/<\/?\w*>/g, "") ?? "";
const crashing = `${pulled}, command: ["${crashingCommand}"]`;

test("a first deployment", async () => {
  const shop = new Shop();
  shop.buildMs = 2000;
  await expectTranscript("first", await show(shop));
});

test("an unchanged deployment prints at most three lines", async () => {
  const terminal = await show(await deployed());
  expect(terminal.text.trimEnd().split("\n").length).toBeLessThanOrEqual(3);
  await expectTranscript("unchanged", terminal);
});

test("a failed deployment, and its rollback", async () => {
  const shop = await deployed(pulled);
  await expectTranscript("failed", await show(shop, crashing));
  const { text } = await show(shop, pulled, "stack rollback shop");
  expect(text).toMatch(/✔ Rolled back shop<\/> \(revision 3, \S+\): <cyan>http:.*\n$/);
});

test("the count of a service that was rolled back says so", async () => {
  const policy = "deploy: { update_config: { failure_action: rollback } }";
  const { text } = await show(await deployed(pulled), `${crashing}, ${policy}`);
  expect(text).toContain("<red>✘</> shop_web: 1/1 tasks running (rolled back)\n");
});

test("a failed build shows its whole log", async () => {
  const shop = new Shop();
  shop.isBuildBroken = true;
  await expectTranscript("failed-build", await show(shop));
});

test("a log is not folded if the user has chosen its format", async () => {
  const terminal = new EmulatedTerminal();
  await new Shop().deploy(terminal.toWorld({ BUILDKIT_PROGRESS: "plain" }));
  expect(terminal.text).toContain("\nBuilding shop-web for linux/amd64\n");
});

test.each([
  ["--detach", /^! Deployment of shop continues in the background \(revision 1, /],
  ["--timeout 2s", /^✘ Deployment of shop timed out \(revision 1, 2s\)/],
  ["--quiet", /^(?![✔✘!])/],
  ["--dry-run", /^(?![✔✘!])/],
])("with %s, the last line matches %s", async (flag, pattern) => {
  expect(lastLine(await show(new Shop(), built, `stack deploy ${flag}`))).toMatch(pattern);
});

test("the last line speaks only of the services that were named", async () => {
  const shop = await deployed(pulled);
  const deploy = async (line: string) => lastLine(await show(shop, "image: shop:2", line));
  expect(await deploy("deploy db")).toMatch(/^✔ Service shop_db is up to date \([^:]*$/);
  expect(await deploy("deploy web")).toMatch(/^✔ Deployed shop_web \(.*:8080$/);
});

test.each(["deploy", "deploy --detach"])("%s does not call a held update done", async (line) => {
  const canary = "deploy: {replicas: 2, labels: {swarmkit.ts.update-canary: '1'}}";
  const shop = await deployed(`${pulled}, ${canary}`);
  await show(shop, `image: shop:2, ${canary}`);
  expect(lastLine(await show(shop, `image: shop:2, ${canary}`, line))).toMatch(/^! .* is held/);
});

test("a deployment of one service builds the images that it needs, and no other", async () => {
  const shop = new Shop();
  shop.services = {
    base: { build: "." },
    web: { build: { context: ".", additional_contexts: { base: "service:base" } } },
    worker: { image: "shop-web" },
    other: { build: "." },
  };
  const { stdout } = await shop.deploy({}, built, "deploy worker");
  expect(shop.builtImages).toEqual(["shop-base", "shop-web"]);
  expect(stdout.match(/^\+ service.*/gm)).toEqual([
    expect.stringMatching(/shop_worker +swarm.localhost/),
  ]);
});

test("--no-build builds nothing, and only the released command goes on with a warning", async () => {
  const shop = new Shop();
  expect(await shop.deploy({}, built, "deploy --no-build")).toMatchObject({ exitCode: 2 });
  expect(shop.builtImages).toEqual([]);
  expect(await shop.deploy({}, pulled, "deploy --no-build")).toMatchObject({ exitCode: 0 });
  const { stderr } = await shop.deploy({}, built, "stack deploy --build=false");
  expect(stderr).toContain("Warning: --no-build");
});

test("an update repeats neither the ports nor the note about data", async () => {
  const shop = new Shop();
  await shop.run({ line: "cluster update --defaults safe" });
  const data = "volumes: [/data]";
  expect((await show(shop, `${pulled}, ${data}`)).text).toMatch(/Ports of.*if the host/s);
  const { text } = await show(shop, `image: shop:2, ${data}`);
  expect(text).toContain("Deployed shop");
  expect(text).not.toMatch(/Ports of|if the host/);
});

test("a pipe gets the whole digest and every step, whether or not stderr is a terminal", async () => {
  const shop = new Shop();
  const { stderr, stdout } = await shop.deploy({});
  expect(stdout).toContain(digest);
  expect(stdout).toContain("Creating service shop_web\n");
  expect(stderr).toMatch(/\nBuilding .*\nshop_web: 1\/1 tasks running\n$/s);
  expect(shop.pullRequests).toBe(0);
  const { outputs, writeOutput: _, ...rest } = new EmulatedTerminal().toWorld() as World;
  const world = {
    ...rest,
    outputs: { ...outputs, stdout: { ...outputs.stdout, isTerminal: false } },
  };
  const beside = new Shop();
  expect((await beside.deploy(world)).stdout).toBe(stdout);
  expect((await beside.deploy(world)).stdout).toBe("Stack shop is up to date\n");
});

test("a node that cannot report its pull is asked once", async () => {
  const shop = new Shop();
  shop.refusesPulls = true;
  expect(lastLine(await show(shop))).toMatch(/^✔ Deployed shop/);
  expect(shop.pullRequests).toBe(1);
});

test("a tiny terminal ends with the same text as a large one", async () => {
  const tiny = new EmulatedTerminal(12, 3);
  await new Shop().deploy(tiny.toWorld());
  expect(tiny.text).toBe((await show(new Shop())).text);
});

test("Ctrl-C during the wait is no success", async () => {
  class Interrupted extends Shop {
    protected override extendHandlers(handlers: Handlers): Handlers {
      const watch = (): never => {
        throw interrupted();
      };
      return { ...super.extendHandlers(handlers), watch };
    }
  }
  const shop = new Interrupted();
  expect(lastLine(await show(shop, pulled))).toMatch(/^! Deployment of shop was interrupted/);
  expect((await show(shop, "image: shop:2")).text).toContain(
    "update of service shop_web continues",
  );
});
