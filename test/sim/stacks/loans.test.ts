// What a deployer can and cannot do with the bind mounts and devices that an administrator has lent.
import { beforeAll, expect, test } from "vitest";
import { taskMarkers } from "../../../packages/spec/src/labels.ts";
import { listLoans, parseLoan, toLoanClaim } from "../../../packages/spec/src/loans/index.ts";
import { claimKey, claimRecords } from "../../../packages/spec/src/records/index.ts";
import { CliError } from "../../../packages/swarmctl/src/base/errors.ts";
import { checkTaskAccess } from "../../../packages/swarmd/src/core/access/service-rules.ts";
import { createResource } from "../../../packages/swarmd/src/core/control/resources.ts";
import { aStackService, aUser } from "../../../packages/swarmd/src/testing/access-world.ts";
import { server } from "./directory-hosts.ts";
import { sendToDockerApi } from "./docker-requests.ts";
import { type TeamCommand, TeamHosts } from "./team-hosts.ts";
import { callAs } from "./user-calls.ts";

const deploy = "stack deploy --resolve-image never shop";
const data = "/srv/shop/data";
const web = { image: "web:1", volumes: ["./data:/data"] };
const ci = aUser({ stacks: ["shop"], exec: true });

function project(services: object, more: object = {}): TeamCommand {
  return { files: { "compose.yaml": JSON.stringify({ services, ...more }) } };
}

function asCi(services: object, more: object = {}): TeamCommand {
  return { ...project(services, more), by: "ci" };
}

/** `./data` is on node-2. */
async function start(...loans: readonly string[]): Promise<TeamHosts> {
  const hosts = new TeamHosts();
  await hosts.must(deploy, project({ web }));
  await hosts.writeFiles(data);
  await hosts.must("user add ci --role deployer --stack shop --exec");
  if (loans.length > 0) await hosts.must(`stack lend shop ${loans.join(" ")}`);
  return hosts;
}

function findCommand(output: string): string {
  return /'swarmctl (stack lend [^']+)'/.exec(output)?.[1] ?? `no command in: ${output}`;
}

/** A service's use of its host, which is written both as a Compose file and as a request to the Docker API. */
interface Use {
  readonly source?: string;
  /** The source in the Compose file, if it differs. */
  readonly written?: string;
  readonly isReadOnly?: boolean;
  readonly propagation?: string;
  readonly hasWritableSubmounts?: boolean;
  readonly driverOptions?: object;
  readonly subpath?: string;
  readonly device?: string;
  readonly constraint?: string;
  readonly isGlobal?: boolean;
  readonly labels?: object;
}

function toCompose(use: Use): TeamCommand {
  const { constraint, device, driverOptions, isGlobal, labels, propagation, source, subpath } = use;
  const bind = { propagation, recursive: use.hasWritableSubmounts && "writable" };
  const mount = driverOptions
    ? { type: "volume", source: "own", volume: { subpath } }
    : { type: "bind", source: use.written ?? source, bind };
  const extra = {
    image: "web:1",
    volumes: source || driverOptions ? [{ ...mount, target: "/x", read_only: use.isReadOnly }] : [],
    devices: device && [device],
    deploy: {
      mode: isGlobal && "global",
      labels: { "swarmkit.ts.mounts": source && "/x=shared", ...labels },
      placement: { constraints: constraint && [constraint] },
    },
  };
  const volumes = driverOptions && { own: { driver_opts: driverOptions } };
  return { ...asCi({ web, extra }, { volumes }), environment: { PLACE: "/etc" } };
}

function toSpec(use: Use) {
  const { constraint, device, driverOptions, isGlobal, labels, propagation, source, subpath } = use;
  const bindOptions = {
    propagation: propagation?.toUpperCase(),
    readonlynonrecursive: use.hasWritableSubmounts,
  };
  const volumeOptions = { subpath, driverConfig: { name: "local", options: driverOptions } };
  const mount = driverOptions
    ? { type: "VOLUME", source: "shop_own", volumeOptions }
    : { type: "BIND", source, bindOptions };
  const mounts =
    source || driverOptions ? [{ ...mount, target: "/x", readonly: use.isReadOnly }] : [];
  return aStackService("shop", "extra", {
    annotations: { labels: { ...labels, ...(device && { "swarmkit.ts.devices": device }) } },
    task: { container: { mounts }, placement: { constraints: constraint ? [constraint] : [] } },
    ...(isGlobal && { global: {}, replicated: undefined }),
  });
}

const media = { source: "/srv/media", isReadOnly: true, constraint: "node.hostname==node-1" };
const serial = { device: "/dev/ttyUSB0:/dev/tty:rw", constraint: "node.hostname==node-1" };
const ssd = { source: "/mnt/ssd", constraint: "node.labels.disk==ssd" };
const bind = { type: "none", o: "bind", device: data };
const everywhere = { "swarmkit.ts.cron": "@daily", "swarmkit.ts.cron-tasks": "global" };
/** No test changes this swarm. */
let lender: TeamHosts;

beforeAll(async () => {
  lender = await start(
    "--mounts mount/node-1:/srv/media:ro device/node-1:/dev/ttyUSB0:rw",
    "mount/node.labels.disk==ssd:/mnt/ssd",
  );
  await lender.must("node update --label-add disk=ssd node-3");
  await lender.must("stack lend bank mount/@all:/srv/bank");
}, 60_000);

async function send(use: Use): Promise<readonly string[]> {
  const { output } = await lender.attempt(`${deploy} --dry-run --lenient`, toCompose(use));
  const request = { spec: toSpec(use) };
  return [output, await sendToDockerApi(lender, "CreateService", request, lender.keyOf("ci"))];
}

test.each<[string, Use]>([
  ["the project's directory", { source: data, written: "./data" }],
  ["less access to it", { source: data, isReadOnly: true }],
  ["a read-only path", media],
  ["a node's ID for its name", { ...media, constraint: "node.id==node-1" }],
  ["a device", serial],
  ["the nodes with a label", ssd],
])("a loan allows %s", async (_, use) => {
  const [plan, response] = await send(use);
  expect(plan).toMatch(/shop_extra/);
  expect(plan + response).not.toMatch(/denied|Error/);
});

test.each<[string, Use, RegExp]>([
  ["a subdirectory, which can be a link", { source: `${data}/sub` }, /symbolic link/],
  ["a device in the directory", { device: `${data}/disk` }, /symbolic link/],
  ["a subdirectory of a read-only path", { ...media, source: "/srv/media/sub" }, /or a loan/],
  ["the parent", { source: "/srv/shop", written: "." }, /or a loan/],
  ["a sibling with the same prefix", { source: `${data}2` }, /or a loan/],
  ["another case", { source: "/srv/shop/DATA" }, /or a loan/],
  [
    "a way out with ..",
    { source: `${data}/../../../etc`, written: "./data/../../../etc" },
    /symbolic link|root/,
  ],
  ["a variable", { source: "/etc", written: "$PLACE" }, /gives the stack's deployers root/],
  ["a template", { source: "/srv/{{.Service.Labels.path}}" }, /without templates/],
  ["writing to a read-only path", { ...media, isReadOnly: false }, /or a loan/],
  ["writing below a read-only path", { ...media, hasWritableSubmounts: true }, /or a loan/],
  ["propagation to the host", { source: data, propagation: "rshared" }, /data:rshared'/],
  ["propagation from the host", { ...media, propagation: "rslave" }, /media:ro,rslave'/],
  ["another node", { ...media, constraint: "node.hostname==node-3" }, /other than node-1/],
  ["any node", { ...media, constraint: undefined }, /other than node-1/],
  ["all nodes but one", { ...media, constraint: "node.hostname!=node-1" }, /other than node-1/],
  ["another label", { ...ssd, constraint: "node.labels.disk!=ssd" }, /other than node.labels/],
  [
    "a node other than the home",
    { source: data, constraint: "node.id==node-3" },
    /other than node-2/,
  ],
  ["a global service", { source: data, isGlobal: true }, /other than node-2/],
  ["a cron job on every node", { source: data, labels: everywhere }, /other than node-2/],
  ["a spelling that the home lacks", { source: `${data}/` }, /add the constraint/],
  ["a volume that binds the directory", { driverOptions: bind }, /a driver option/],
  ["a subpath of such a volume", { driverOptions: bind, subpath: "link" }, /a driver option/],
  ["another device", { ...serial, device: "/dev/sda" }, /gives the stack's deployers root/],
  ["more permissions on a device", { ...serial, device: "/dev/ttyUSB0" }, /or a loan/],
  ["a device on another node", { ...serial, constraint: undefined }, /other than node-1/],
  ["a lent path as a device", { ...serial, device: "/srv/media:/x:r" }, /or a loan/],
  ["another stack's loan", { source: "/srv/bank" }, /or a loan/],
])("a loan does not widen to %s", async (_, use, reason) => {
  for (const response of await send(use)) {
    expect(response).toContain("permission denied for ci");
    expect(response).toMatch(reason);
    expect(response).not.toMatch(/annotations\.labels.*container\.labels/s);
  }
});

test.each([
  "stack lend shop mount/@all:/etc",
  "stack lend shop --mounts mount/node-3:/srv/shop/data",
  `stack release shop mount/node-2:${data}`,
  `${deploy} --home node-2:/etc --lenient`,
])("a deployer cannot run %s", async (line) => {
  const before = [listLoans(lender.view), lender.service("shop_web").spec];
  expect((await lender.attempt(line, asCi({ web }))).exitCode).not.toBe(0);
  expect([listLoans(lender.view), lender.service("shop_web").spec]).toEqual(before);
});

test.each([
  [`mount/node-2:${data}/sub`, "stack shop can replace it with a symbolic link"],
  [`device/@all:${data}/disk`, "stack shop can replace it with a symbolic link"],
  ["mount/node-2:/srv/shop", `service shop_web uses ${data}`],
  ["mount/node-1:/a mount/node-1:/a/b:ro", "stack other uses /a/b"],
  ["mount/node-1:/srv/{{.Node.ID}}", "not a plain absolute path"],
  ["mount/node-1:/srv/../etc", "not a plain absolute path"],
  ["mount//srv/media", "does not name both the nodes and a path"],
  ["mount/node-1:/srv/media:z", '"z" is not an option'],
  ["mount/node-9:/srv/media", "not found"],
])("an administrator cannot lend %s", async (ids, reason) => {
  const before = listLoans(lender.view);
  expect((await lender.attempt(`stack lend other ${ids}`)).stderr).toContain(reason);
  expect(listLoans(lender.view)).toEqual(before);
});

const file = { x: { file: "./data/x" } };
const withBuild = (build: object, more = {}) => project({ web, api: { build } }, more);

test.each<[string, TeamCommand, string?]>([
  ["a config", project({ web: { ...web, configs: ["x"] } }, { configs: file })],
  ["a secret", project({ web: { ...web, secrets: ["x"] } }, { secrets: file })],
  ["an env file", project({ web: { ...web, env_file: "data/x" } })],
  ["an env file that links there", project({ web: { ...web, env_file: "link.env" } })],
  ["an included file", project({ web }, { include: ["data/x"] })],
  ["an extended file", project({ web, api: { extends: { file: "data/x", service: "a" } } })],
  ["a seccomp profile", project({ web: { ...web, security_opt: ["seccomp=data/x"] } })],
  ["a Compose file", project({ web }), `${deploy} -f ${data}/x`],
  ["a file of variables", project({ web }), `${deploy} --env-file data/x`],
  ["an upload", project({ web: { ...web, volumes: [".:/x:ro"] } }), `${deploy} --upload-binds`],
  ["a build context", withBuild({ context: "data" })],
  ["a build context around it", withBuild({ context: "." })],
  ["another context", withBuild({ context: "api", additional_contexts: { x: "data/x" } })],
  ["a Dockerfile", withBuild({ context: "api", dockerfile: "../data/x" })],
  ["a build secret", withBuild({ context: "api", secrets: ["x"] }, { secrets: file })],
  ["a build's key", withBuild({ context: "api", ssh: [`key=${data}/x`] })],
  ["a build cache", withBuild({ context: "api", cache_to: ["type=local,dest=data/x"] })],
  ["a new secret", {}, "secret create x data/x"],
  ["a new config", {}, "config create x link.env"],
  ["a service's env file", {}, "service create -d --env-file data/x nginx"],
  ["a copy to a task", {}, "task cp data/x shop_web.1:/x"],
  ["a copy from a task", {}, "task cp shop_web.1:/x data/x"],
])("root does not open %s in a lent directory", async (_, { files }, line = deploy) => {
  lender.links.set("/srv/shop/link.env", "data/x").set(`${data}/x`, "/etc/shadow");
  const { exitCode, stderr } = await lender.attempt(line, { files: { ...files, "data/x": "{}" } });
  expect(stderr).toMatch(/shop\/data(, which)? has been lent to stack shop, whose containers/);
  expect(exitCode).toBe(1);
  expect(lender.engine.builds).toEqual([]);
});

test.each([
  ["data", true],
  ["# files\n/data/\r\n!README.md", true],
  ["**/data", true],
  ["*\n!src", true],
  ["data/*", false],
  ["data\n!data/keep", false],
  ["data\n!**/*.md", false],
])("a build context around a lent directory, with the .dockerignore %j", async (list, isBuilt) => {
  const files = { ...withBuild({ context: "." }).files, ".dockerignore": list };
  const { stderr } = await lender.attempt(`${deploy} --dry-run`, { files });
  expect(stderr.includes("add the line data at the end")).toBe(!isBuilt);
  expect(lender.engine.builds.splice(0)).toHaveLength(Number(isBuilt));
});

test("another node's loan does not restrict the local files", async () => {
  const { files } = project({ web: { ...web, env_file: "data/y" } });
  const checkout = { ...server, hostname: "node-3", addresses: ["10.9.0.3"] };
  await lender.must(`${deploy} --dry-run`, { checkout, files: { ...files, "data/y": "A=1" } });
});

test("a task is entered only on a node that the loan covers", () => {
  const [task] = lender.tasks;
  const scope = { user: ci, view: lender.view };
  expect(checkTaskAccess(task, scope)).toEqual([]);
  expect(checkTaskAccess({ ...task, nodeId: "node-3" }, scope).join()).toContain("other than");
});

test("a deployer operates a service with ./data from the refusal's command until the release", async () => {
  const hosts = await start();
  const next = asCi({ web: { ...web, image: "web:2" } });
  const refused = await hosts.attempt(deploy, next);
  expect(refused.exitCode).toBe(4);
  expect(findCommand(refused.stderr)).toBe(`stack lend shop mount/node-2:${data}`);
  await hosts.must(findCommand(refused.stderr));
  expect(await hosts.must("stack resources shop")).toMatch(/mount\/node-2:\/srv\/shop\/data +lent/);

  await hosts.must(deploy, next);
  for (const line of [
    "service update --force shop_web",
    "service scale shop_web=0",
    "service scale shop_web=1",
    "stack rollback --yes shop --to 1",
    "service rollback shop_web",
    "stack rm --yes shop",
    deploy,
  ])
    await hosts.must(line, next);
  expect([...hosts.seen]).toEqual([`node-2:${data}`]);
  const run = { serviceId: hosts.service("shop_web").id, process: { args: ["ls"] } };
  await callAs(hosts.swarm, ci, "RunOneOff", run);

  await hosts.must(`stack release shop mount/node-2:${data}/`);
  expect((await hosts.attempt("service scale shop_web=0", next)).exitCode).toBe(4);
  await expect(callAs(hosts.swarm, ci, "RunOneOff", run)).rejects.toThrow("or a loan");
});

test("the refusal for a new directory of the project names a command that suffices", async () => {
  const hosts = await start("--mounts");
  const next = asCi({ web, jobs: { image: "jobs", volumes: ["./queue:/queue"] } });
  const command = findCommand((await hosts.attempt(deploy, next)).stderr);
  expect(command).toBe("stack lend shop mount/node-2:/srv/shop/queue");
  await hosts.must(command);
  await hosts.must(deploy, next);
  expect(hosts.runningOn).toEqual(["node-2", "node-2"]);
});

test("a loan stays behind when the home moves", async () => {
  const hosts = await start("--mounts");
  await hosts.must("stack rm --yes shop");
  await hosts.wait(20_000);
  hosts.copyTo("node-3", data);
  const moved = await hosts.must(`${deploy} --home node-3`, project({ web }));
  expect(findCommand(moved)).toBe(`stack lend shop mount/node-3:${data}`);
  const { id: serviceId, spec } = hosts.service("shop_web");
  const responses = [
    (await hosts.attempt("service update --force shop_web", { by: "ci" })).stderr,
    await sendToDockerApi(hosts, "UpdateService", { serviceId, spec }, hosts.keyOf("ci")),
  ];
  for (const response of responses) expect(response).toContain("on nodes other than node-2");
});

test("a refusal comes before the build, and spares the services that do not change", async () => {
  const hosts = await start();
  const parts = { what: "built", why: "enough", remedy: "" };
  hosts.engine.buildError = new CliError("conflict", parts);
  const attempt = async (services: object) => {
    const { files } = project(services);
    const command = { by: "ci", files: { ...files, Dockerfile: "FROM scratch" } };
    return (await hosts.attempt(deploy, command)).stderr;
  };
  const api = { build: "." };
  expect(await attempt({ web: { volumes: web.volumes, ...api } })).toContain("stack lend shop");
  expect(await attempt({ web: { ...web, command: "new" }, api })).toContain("stack lend shop");
  expect(hosts.engine.builds).toEqual([]);
  expect(await attempt({ web, api })).toContain("built: enough");
});

test("each of two refusals is an error, and neither is the fix", async () => {
  const files = toCompose({ ...serial, device: "/dev/null:/dev/x", source: "/srv/other" });
  const { exitCode, stderr } = await lender.attempt(`${deploy} --lenient`, files);
  expect(stderr.match(/^Error: .*'swarmctl stack lend shop/gm), stderr).toHaveLength(2);
  expect([exitCode, stderr]).toEqual([4, expect.not.stringMatching(/Fix: .*needs the admin/)]);
});

test("a deployer gets no advice on moving the home", async () => {
  const { exitCode, stderr } = await lender.attempt(`${deploy} --home node-3`, asCi({ web }));
  expect([exitCode, stderr]).toEqual([4, expect.not.stringContaining("stack rm")]);
});

test("a deployer cannot choose a stack's first home", async () => {
  const hosts = new TeamHosts();
  await hosts.must("user add ci --role deployer --stack shop");
  expect((await hosts.attempt(deploy, asCi({ web }))).stderr).toContain("deploy it once");
});

test("only the answer y lends what an administrator's deployment adds", async () => {
  const hosts = await start();
  const questions: string[] = [];
  const add = (path: string, flags: string, answer?: boolean) => {
    const volumes = [`${path}:/x:ro`];
    const ask = (question: string) => questions.push(question) > 0 && answer;
    const command = { ...project({ web, agent: { image: "agent", volumes } }), checkout: server };
    return hosts.must(
      `${deploy} ${flags}`,
      answer === undefined ? command : { ...command, answer: ask },
    );
  };
  expect(findCommand(await add("/srv/a", ""))).toBe("stack lend shop mount/@all:/srv/a:ro");
  await add("/srv/b", "--yes", true);
  await add("/srv/c", "--dry-run", true);
  expect(await add("/var/run/docker.sock", "", true)).toContain("root access to the host");
  expect(await hosts.must("stack lend shop --mounts")).toContain("so it was not lent");
  await hosts.must(`stack release shop mount/node-2:${data}`);
  await add("/srv/d", "", false);
  await add("/srv/d", "", true);
  await add("/srv/e", "", true);
  expect(questions).toEqual(
    ["d", "e"].map((it) => expect.stringContaining(`Lend /srv/${it} on every node (read-only) to`)),
  );
  const lent = listLoans(hosts.view).filter(({ isEnded }) => !isEnded);
  expect(lent.map(({ source }) => source)).toEqual(["/srv/e"]);
  expect(await hosts.must("stack lend shop mount/@all:/var/run/docker.sock:ro")).toContain(
    "gives every deployer of shop root access",
  );
});

test("the plan offers a new device too", async () => {
  const hosts = await start("--mounts");
  await hosts.must(deploy, {
    ...project({ web: { ...web, devices: ["/dev/dri"] } }),
    answer: true,
  });
  expect(listLoans(hosts.view).at(-1)).toMatchObject({ source: "/dev/dri", nodes: "node-2" });
});

test("a variable that a deployer has stored gets no loan from an administrator's deployment", async () => {
  const hosts = await start("--mounts");
  await hosts.must("cluster update --defaults safe");
  await hosts.must("stack env set -p shop PLACE=/srv/bank", { by: "ci" });
  const before = listLoans(hosts.view);
  const files = project({ web, agent: { image: "agent", volumes: ["$PLACE:/x:ro"] } });
  expect((await hosts.attempt(deploy, { ...files, answer: true })).stderr).toContain("a deployer");
  const withDefault = project({ web: { ...web, volumes: [`\${PLACE:-/srv/a}:/x:ro`] } });
  expect((await hosts.attempt(deploy, withDefault)).stderr.match(/Error:/g)).toHaveLength(1);
  expect([listLoans(hosts.view), hosts.service("shop_agent")]).toEqual([before, undefined]);
});

test("a deployer's variable is blamed only if it is the cause, before the build and at the removal", async () => {
  const hosts = await start();
  await hosts.must("cluster update --defaults safe");
  await hosts.must("user add alice --role deployer --stack shop");
  await hosts.must("stack env set -p shop SMTP=a", { by: "alice" });
  const services = { web: { build: "web", volumes: web.volumes, environment: { SMTP: "$SMTP" } } };
  const { stderr } = await hosts.attempt(deploy, asCi(services));
  expect(stderr).toContain("permission denied for ci");
  expect(stderr).not.toContain("stack env");
  await hosts.must("user add ann --role admin");
  const asAdmin = await hosts.attempt(deploy, { ...project(services), by: "ann" });
  expect(asAdmin.stderr).toContain("rights of alice");
  expect(hosts.engine.builds).toEqual([]);
  expect(await hosts.must("user offboard alice -y")).toMatch(/rights of alice: SMTP/);
});

test("an administrator's change that nodes would reject leaves the service running", async () => {
  const hosts = await start("--mounts");
  const before = hosts.service("shop_web").spec;
  const nested = { ...web, volumes: [...web.volumes, "./data/uploads:/uploads"] };
  const inner = `--mount-add type=bind,source=${data}/uploads,target=/x,readonly`;
  for (const line of [`${deploy} --lenient`, `service update -d ${inner} shop_web`]) {
    const { stderr } = await hosts.attempt(line, project({ web: nested }));
    expect(stderr).toContain(`${data}/uploads, which is below`);
    expect(hosts.service("shop_web").spec).toEqual(before);
  }
  const elsewhere = `--constraint node.hostname!=node-2 ${inner.replace("-add", "")}`;
  await hosts.must(`service create -d --name other ${elsewhere} nginx`);
});

test("no client can lend a directory while a service can still start with a path below it", async () => {
  const hosts = new TeamHosts();
  await hosts.must(deploy, project({ web: { ...web, volumes: ["./data/uploads:/data"] } }));
  await hosts.must("user add ci --role deployer --stack shop");
  const obstacle = `service shop_web uses ${data}/uploads`;
  const claim = toLoanClaim({ ...parseLoan(`mount/@all:${data}`).value, stack: "shop" });
  const annotations = claimRecords.write(claimKey(claim), claim);
  const lend = (tx) =>
    createResource({ annotations, kind: claimRecords.kind }, tx, hosts.swarm.controlContext());
  expect(hosts.swarm.write(lend).message).toContain(obstacle);
  // The deployment can fail, and return to the inner path.
  const next = { ...project({ web }), answer: true };
  expect(await hosts.must(`${deploy} --lenient --detach`, next)).toContain(obstacle);
  expect(listLoans(hosts.view)).toEqual([]);
  await hosts.wait(20_000);
  await hosts.must("stack lend shop --mounts");
});

test("the project's own directory gives root, because it has the files that root deploys", async () => {
  const hosts = new TeamHosts();
  await hosts.must(deploy, project({ web: { ...web, volumes: [".:/app", "./conf:/conf:ro"] } }));
  const output = await hosts.must("stack lend shop --mounts");
  expect(output).toContain("root access");
  expect(listLoans(hosts.view)).toMatchObject([{ source: "/srv/shop/conf" }]);
  const lend = async () => (await hosts.attempt(findCommand(output))).output;
  expect(await lend()).toContain("service shop_web uses /srv/shop/conf");
  await hosts.must(deploy, project({ web: { ...web, volumes: [".:/app"] } }));
  await hosts.must(/'swarmctl (stack release [^']+)'/.exec(await lend())?.[1]);
  expect(await lend()).toMatch(/^mount\/node-2:\/srv\/shop\n.*root access/);
});

test("a node mounts nothing below a lent directory, until its ended loan is released too", async () => {
  const hosts = await start("--mounts");
  const create = async (name: string) => {
    // The leader sees through a template no more than through a link.
    const mount = `--label at=data --mount type=bind,source=/srv/shop/{{.Service.Labels.at}}/sub,target=/x,readonly`;
    await hosts.must(
      `service create -d --name ${name} --constraint node.id==node-2 ${mount} nginx`,
    );
    await hosts.wait(3000);
    const tasks = hosts.view.find("task", { by: "service", serviceId: hosts.service(name).id });
    await hosts.must(`service rm ${name}`);
    expect(tasks.some(({ annotations }) => taskMarkers.lentDirectories in annotations.labels)).toBe(
      false,
    );
    return tasks.map(({ status }) => status.err).join("");
  };
  hosts.copyTo("node-2", `${data}/sub`);
  const release = `stack release shop mount/node-2:${data}`;
  expect(await create("first")).toContain(`leads through ${data}`);
  await hosts.must(release);
  expect(await hosts.must("stack resources shop")).toMatch(/data +ended/);
  expect(await create("second")).toContain(`leads through ${data}`);
  await hosts.must(release);
  expect(await create("third")).toBe("");
});

test("a loan is useless where the node cannot check links", async () => {
  const hosts = await start("--mounts");
  hosts.report("node-2", { "swarmkit.ts.features": "stateful" });
  const { stderr } = await hosts.attempt("service scale shop_web=0", { by: "ci" });
  expect(stderr).toContain("cannot check its symbolic links (node-2)");
});
