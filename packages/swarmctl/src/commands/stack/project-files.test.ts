// Deployments that build images, upload files, or ask for access to the host.
import { getCodec } from "@swarmkit/proto";
import { withGatewayNetwork } from "@swarmkit/spec/gateway";
import { featureLabel } from "@swarmkit/spec/policies";
import { beforeEach, expect, test } from "vitest";
import { CliError } from "../../base/errors.ts";
import { RpcError } from "../../client/rpc-error.ts";
import { aNode, secondsAgo } from "../../testing/builders.ts";
import type { Handlers } from "../../testing/fake-client.ts";
import { FakeEngine } from "../../testing/fake-engine.ts";
import { runSwarmctl } from "../../testing/run-swarmctl.ts";
import { storingCluster } from "../../testing/storing-cluster.ts";

const labels = { [featureLabel("pushed-images")]: "true", [featureLabel("pid")]: "true" };
const platform = { os: "linux", architecture: "aarch64" };
const nodes = [aNode("a", { description: { hostname: "a", platform, engine: { labels } } })];

let engine: FakeEngine;
let handlers: Handlers;
let committed: string[];

beforeEach(() => {
  engine = Object.assign(new FakeEngine(), { architecture: "arm64" });
  committed = [];
  handlers = {
    ...storingCluster({ clusters: [{ id: "clusterid" }], nodes }),
    FindBlobs: () => ({}),
    commitImage: ({ name }) => void committed.push(name),
  };
});

async function deploy(services: string, flags = "", more: Record<string, string> = {}) {
  const texts = Object.entries({ "compose.yaml": `services: {${services}}`, ...more });
  const files = new Map(texts.map(([name, text]) => [`/shop/${name}`, Buffer.from(text)]));
  const world = { openLocalEngine: async () => engine };
  const run = await runSwarmctl(`stack deploy -d ${flags}`, { files, handlers, world });
  expect(engine.openCount).toBe(0);
  const writes = run.calls.filter(({ method }) => /^(Create|Update)(Service|Config)/.test(method));
  const { spec } = getCodec("CreateServiceRequest").create(writes.at(-1)?.request ?? {});
  return { ...run, writes: writes.map(({ method }) => method), spec };
}

test("an image is built for the nodes, pinned, and updated only when it changes", async () => {
  const { spec } = await deploy("web: {build: .}");
  expect(engine.builds[0]?.words.slice(0, 2)).toEqual(["--platform", "linux/arm64"]);
  expect(spec?.task.container?.image).toMatch(/^swarm.localhost\/shop-web:latest@sha256:/);
  expect(await deploy("web: {build: .}")).toMatchObject({ exitCode: 0, writes: [] });
  engine.content = "changed";
  expect((await deploy("web: {build: .}")).writes).toEqual(["UpdateService"]);
});

test("services that share an image build it once, and do not hide the registry's", async () => {
  await deploy("web: {build: ., image: app}, job: {image: app}", "--build");
  expect([engine.builds.length, committed]).toEqual([1, ["shop-web:latest"]]);
});

test("a dry run, a failed build and an image for another platform change nothing", async () => {
  const runs = [await deploy("web: {build: .}", "--dry-run")];
  engine.architecture = "amd64";
  runs.push(await deploy("web: {build: .}"));
  engine.buildError = new CliError("failed", { what: "", why: "no Dockerfile", remedy: "" });
  runs.push(await deploy("db: {image: db}, web: {build: .}"));
  expect(runs).toMatchObject([
    { exitCode: 0, writes: [] },
    { exitCode: 1, writes: [], stderr: expect.stringContaining("the nodes run linux/arm64") },
    { exitCode: 1, writes: [], stderr: expect.stringContaining("cannot build services.web") },
  ]);
  expect(committed).toEqual([]);
});

test("a push resumes at the manager's offset after an error", async () => {
  const received: string[] = [];
  handlers = {
    ...handlers,
    FindBlobs: () => ({
      blobs: [{ isComplete: true }, { receivedBytes: 2 * received.length }, { isComplete: true }],
    }),
    pushBlob: (_, data) => {
      if (received.push(data.toString()) === 1)
        throw new RpcError("UNAVAILABLE", "connection lost");
    },
  };
  expect((await deploy("web: {build: .}")).exitCode).toBe(0);
  expect(received).toEqual(["layer", "yer"]);
});

test("an uploaded file rolls out when it changes, and a writable mount stays a mount", async () => {
  const service = "web: {image: web, volumes: ['./conf:/etc/app:ro', './data:/data']}";
  const upload = (text: string) => deploy(service, "--upload-binds", { "conf/a b.sh": text });
  const container = (await upload("1")).spec?.task.container;
  expect(container?.configs).toMatchObject([{ file: { name: "/etc/app/a b.sh", mode: 0o555 } }]);
  expect(container?.mounts.map(({ type }) => type).sort()).toEqual(["BIND", "TMPFS"]);
  expect(await upload("1")).toMatchObject({ exitCode: 0, writes: [] });
  expect(await upload("2")).toMatchObject({
    exitCode: 0,
    writes: ["CreateConfig", "UpdateService"],
  });
});

test("a mount inside an uploaded directory hides its files", async () => {
  const service =
    "web: {image: web, volumes: ['./site:/www:ro', './over:/www/index:ro', '/www/cache']}";
  const files = { "site/index": "a", "site/indexes": "b", "site/cache/page": "c", over: "d" };
  const { spec } = await deploy(service, "--upload-binds", files);
  const targets = spec?.task.container?.configs.map(({ file }) => file?.name);
  expect(targets?.sort()).toEqual(["/www/index", "/www/indexes"]);
});

test.each([
  ["daily", 1],
  ["missing", 2],
])("two deployments with pull_policy %s look the tag up %i times", async (policy, count) => {
  let lookups = 0;
  const { ListServices } = handlers;
  handlers = {
    ...handlers,
    ResolveImage: ({ image }) => ({ image: `${image}@sha256:${String(++lookups).repeat(64)}` }),
    ListServices: (request) => ({
      services: (ListServices?.(request)?.services ?? []).map((service) => ({
        ...service,
        meta: { updatedAt: secondsAgo(60) },
      })),
    }),
  };
  for (const _ of [1, 2]) await deploy(`web: {image: "web:1", pull_policy: ${policy}}`);
  expect(lookups).toBe(count);
});

test("--lenient ignores only the host access that no node allows", async () => {
  const { spec, stderr } = await deploy(
    "web: {image: web, privileged: true, pid: host}",
    "--lenient",
  );
  expect(stderr).toContain("privileged is ignored: no node allows it");
  expect(spec?.task.placement?.constraints).toEqual([`engine.labels.${featureLabel("pid")}==true`]);
});

test("an error in the mounts or ports is reported before any build", async () => {
  const twice = "web: {build: ., ports: ['80:80']}, api: {image: api, ports: ['80:80']}";
  expect((await deploy(twice)).stderr).toContain("already publishes port 80");
  const volumes = "volumes: ['./conf:/etc/app:ro']";
  await deploy(`web: {image: web, ${volumes}}`, "--upload-binds", { "conf/a": "1" });
  expect((await deploy(`web: {build: ., ${volumes}}`)).stderr).toContain("would lose them");
  expect(engine.builds).toEqual([]);
});

test.each([
  ["./conf:/etc/app:ro", "./conf:/etc/app:ro"],
  ["./conf/a:/etc/a:ro", "./conf/a:/etc/a:ro"],
  ["./conf:/etc/app:ro", "./other:/etc/app"],
])("uploaded %s is not replaced by the node's %s", async (before, after) => {
  const web = (mount: string) => `web: {image: web, volumes: ['${mount}']}`;
  // The second deployment gives the config the name of a later version.
  for (const text of ["1", "2"]) await deploy(web(before), "--upload-binds", { "conf/a": text });
  for (const flags of ["", "--lenient"]) {
    expect(await deploy(web(after), flags, { "conf/a": "2" })).toMatchObject({
      exitCode: 1,
      writes: [],
      stderr: expect.stringContaining("use --upload-binds or set x-upload-binds"),
    });
  }
  expect((await deploy(web(after.replace("./", "/shop/")))).exitCode).toBe(0);
});

test.each([
  ["", ", x-upload-binds: true", 1],
  ["x-upload-binds: true", "", 1],
  ["x-upload-binds: true", ", x-upload-binds: false", 0],
])(
  "with '%s' at the top and '%s' in the service, %i files are uploaded",
  async (top, own, count) => {
    const compose = `${top}\nservices: {web: {image: web, volumes: ['./a:/a:ro']${own}}}`;
    const { spec } = await deploy("", "", { "compose.yaml": compose, a: "1" });
    expect(spec?.task.container?.configs).toHaveLength(count);
  },
);

test("a forgotten --build is rejected unless the registry has the image", async () => {
  const web = "web: {build: ., image: app}";
  await deploy(web, "--build");
  handlers = { ...handlers, ResolveImage: ({ image }) => ({ image }) };
  expect(await deploy(web)).toMatchObject({ exitCode: 1, writes: [] });
  handlers = {
    ...handlers,
    ResolveImage: ({ image }) => ({ image: `${image}@sha256:${"1".repeat(64)}` }),
  };
  expect(await deploy(web)).toMatchObject({
    writes: ["UpdateService"],
    stderr: expect.stringContaining("switches from a built image"),
  });
});

test("the export of a built and routed service has no differences from it", async () => {
  const web = "web: {build: ., deploy: {labels: {swarmkit.ts.routes: 'a.test:80'}}}";
  handlers = { ...handlers, GetGateway: () => ({}) };
  const { spec } = await deploy(web);
  const { ListServices } = handlers;
  handlers = {
    ...handlers,
    ResolveImage: ({ image }) => ({ image, platforms: spec?.task.placement?.platforms }),
    // A manager attaches the service to the gateway's network.
    ListServices: (request) => ({
      services: (ListServices?.(request)?.services ?? []).map((one) => {
        const service = getCodec("Service").create(one);
        return { ...service, spec: withGatewayNetwork(service.spec, undefined, "gateway") };
      }),
    }),
  };
  const { stdout: exported } = await runSwarmctl("stack config shop", { handlers });
  expect(exported).not.toContain("gateway");
  const { stderr, stdout } = await deploy("", "", { "compose.yaml": exported });
  expect(stdout, stderr).toBe("Stack shop is up to date\n");
});
