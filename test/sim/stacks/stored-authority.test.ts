// What a deployer stores gives the deployer nothing more when an administrator deploys it.
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Compose's syntax

import { expect, test } from "vitest";
import { getCodec } from "../../../packages/proto/src/index.ts";
import { withRightsLimit } from "../../../packages/spec/src/admission/index.ts";
import { noProcessesConstraint } from "../../../packages/spec/src/policies/index.ts";
import { packFiles } from "../../../packages/swarmctl/src/stack/stored/project-files.ts";
import { applyRightsLimit } from "../../../packages/swarmd/src/core/access/project-rules.ts";
import { recordImage } from "../../../packages/swarmd/src/core/images/pushed-images.ts";
import { localPrincipal } from "../../../packages/swarmd/src/core/model/principal.ts";
import { aUser } from "../../../packages/swarmd/src/testing/access-world.ts";
import { ci, ProjectWorld, toCompose } from "./project-world.ts";
import { TeamHosts } from "./team-hosts.ts";

const deploy = "stack deploy -d shop";
/** What the administrator's machine has. */
const machine = {
  files: { "private.env": "TOKEN=private", "private.yaml": "services: {p: {image: private}}" },
  shell: { TOKEN: "private" },
  logins: { "docker.io": "private" },
};
const denied = /permission denied for ci \(deployer of shop\).*\n.*only the rights of ci/;
const notStored = /not among the stack's stored files/;

async function start(compose = toCompose({}), shell = {}): Promise<ProjectWorld> {
  const world = await ProjectWorld.start();
  await world.ctl("secret create bank_key --label com.docker.stack.namespace=bank", { stdin: "x" });
  await world.ctl(deploy, { files: { "compose.yaml": compose, "own.env": "A=1" }, shell });
  return world;
}

function snapshot({ view }: ProjectWorld): unknown {
  return [
    view.find("service", { by: "all" }).map(({ spec }) => spec),
    view.count("secret"),
    view.count("config"),
  ];
}

async function storeAsDeployer(world: ProjectWorld, compose: string): Promise<void> {
  const files = [{ path: "compose.yaml", data: Buffer.from(compose) }];
  const project = { directory: "/shop", composeFiles: ["compose.yaml"], files };
  const data = packFiles(getCodec("ProjectFiles").create(project));
  await world.call(ci, "SaveProjectFiles", { stack: "shop", revision: 1, data });
}

const secret = (source: object) => toCompose({ secrets: ["s"] }, { secrets: { s: source } });
const hostVolume = { driver_opts: { type: "none", o: "bind", device: "/etc" } };

test.each([
  ["a bind mount", toCompose({ volumes: ["/etc:/host"] }), denied],
  ["a relative bind mount", toCompose({ volumes: ["./data:/data"] }), denied],
  [
    "a volume of a host path",
    toCompose({ volumes: ["v:/v"] }, { volumes: { v: hostVolume } }),
    denied,
  ],
  ["a device", toCompose({ devices: ["/dev/sda"] }), /devices|admin role/],
  ["a capability", toCompose({ cap_add: ["SYS_ADMIN"] }), denied],
  ["no seccomp profile", toCompose({ security_opt: ["seccomp=unconfined"] }), denied],
  ["the host's network", toCompose({ network_mode: "host" }), /host/],
  ["a port that is not granted", toCompose({ ports: ["22:22"] }), denied],
  ["another stack's secret", secret({ external: true, name: "bank_key" }), /bank_key/],
  [
    "another stack's volume",
    toCompose({ volumes: ["v:/v"] }, { volumes: { v: { name: "bank_v" } } }),
    denied,
  ],
  ["an env_file", toCompose({ env_file: "private.env" }), notStored],
  ["a label_file", toCompose({ label_file: "/shop/private.env" }), notStored],
  ["an include", toCompose({}, { include: ["private.yaml"] }), notStored],
  ["a base service", toCompose({ extends: { file: "private.yaml", service: "p" } }), notStored],
  ["a secret's file", secret({ file: "private.env" }), /files of secrets are not stored/],
  [
    "a config's file",
    toCompose({ configs: ["c"] }, { configs: { c: { file: "private.env" } } }),
    notStored,
  ],
  ["an upload", toCompose({ volumes: ["./private.env:/x:ro"], "x-upload-binds": true }), notStored],
  ["a seccomp profile", toCompose({ security_opt: ["seccomp=private.env"] }), notStored],
  [
    "a build context",
    JSON.stringify({ services: { new: { build: "." } } }),
    /build contexts are not stored/,
  ],
  ["a secret's variable", secret({ environment: "TOKEN" }), /TOKEN is not set/],
  ["an interpolation", toCompose({ environment: { A: "${TOKEN:?}" } }), /TOKEN is not set/],
  ["registry credentials", toCompose({ image: "bank/app" }), /credentials/, "--with-registry-auth"],
])("a deployer's stored file cannot get %s", async (_, compose, reason, flag = "") => {
  const world = await start();
  await storeAsDeployer(world, compose);
  const before = snapshot(world);
  world.reads.length = 0;
  const exitCode = expect.toBeOneOf([1, 4]);
  expect(await world.ctl(`${deploy} --stored ${flag}`, { ...machine, exitCode })).toMatch(reason);
  expect([snapshot(world), world.reads]).toEqual([before, []]);
});

const local = /the stored variable X cannot be used here: ci, a deployer/;

// Each row: the administrator's file and value, and the deployer's value, or undefined for a removal.
test.each([
  ["a bind mount", toCompose({ volumes: ["${X}:/data"] }), "/srv/shop", "/etc", local],
  [
    "a bind mount by a removal",
    toCompose({ volumes: ["${X}/etc:/data"] }),
    "/srv",
    undefined,
    local,
  ],
  ["a capability", toCompose({ cap_add: ["${X}"] }), "CHOWN", "SYS_ADMIN", local],
  ["a port", toCompose({ ports: ["${X}:80"] }), "8080", "22", denied],
  [
    "a privileged service's image",
    toCompose({ image: "${X}", cap_add: ["SYS_ADMIN"] }),
    "a",
    "b",
    denied,
  ],
  [
    "a privileged service's environment",
    toCompose({ environment: ["X"], volumes: ["/:/host"] }),
    "a",
    "b",
    denied,
  ],
  [
    "a privileged service's default",
    toCompose({ command: "${X:-sh}", volumes: ["/:/host"] }),
    "a",
    undefined,
    denied,
  ],
  [
    "another stack's volume",
    toCompose({ volumes: ["v:/v"] }, { volumes: { v: { name: "${X}" } } }),
    "shop_v",
    "bank_v",
    /bank_v/,
  ],
  ["another stack's secret", secret({ external: true, name: "${X}" }), "bank_key", "other", local],
  ["an env_file", toCompose({ env_file: "${X}.env" }), "own", "private", local],
  ["a secret's file", secret({ file: "${X}.env" }), "own", "private", local],
  ["an include", toCompose({}, { include: [{ path: "${X}" }] }), undefined, "private.yaml", local],
  ["a variable of the shell", toCompose({ environment: ["${X}"] }), "A=1", "TOKEN", local],
  ["a secret's variable", secret({ environment: "${X}" }), "X", "TOKEN", local],
  ["a build context", toCompose({ build: "${X}" }), ".", "/", local],
  ["a build argument", toCompose({ build: { context: ".", args: ["A=${X}"] } }), "a", "b", local],
  ["a bare build argument", toCompose({ build: { context: ".", args: ["X"] } }), "a", "b", local],
  [
    "an alias",
    "x-a: &a {env_file: '${X}.env'}\nservices: {web: {<<: *a, image: web}}",
    "own",
    "private",
    local,
  ],
  [
    "registry credentials",
    toCompose({ image: "${X}" }),
    "web",
    "bank/app",
    /credentials/,
    "--with-registry-auth",
  ],
  [
    "a built image's tag",
    toCompose({ image: "${X}", build: "." }),
    "web",
    "bank/app",
    /cannot build/,
    "--build",
  ],
])("a deployer's variable cannot change %s", async (_, compose, own, given, reason, flag = "") => {
  const world = await (own === undefined ? start() : start(compose, { X: own }));
  const change = given === undefined ? "rm X" : `set X=${given}`;
  await world.ctl(`stack env ${change} -p shop`, { user: ci });
  const before = snapshot(world);
  const files = { ...machine.files, "compose.yaml": compose, "own.env": "A=1" };
  const exitCode = expect.toBeOneOf([1, 4]);
  expect(await world.ctl(`${deploy} ${flag}`, { ...machine, files, exitCode })).toMatch(reason);
  expect([snapshot(world), world.reads.filter((it) => it.includes("private"))]).toEqual([
    before,
    [],
  ]);
});

test.each([
  ["COMPOSE_FILE=private.yaml", "", /COMPOSE_FILE cannot be used here/],
  ["X=1", "Y=${X}", /X cannot be used here/],
  ["--for own.env LD_PRELOAD=/tmp/x", "", denied],
])("a deployer's %s does not pass through an env file", async (words, dotEnv, reason) => {
  const compose = toCompose({ env_file: "own.env", cap_add: ["SYS_ADMIN"] });
  const world = await start(compose);
  await world.ctl(`stack env set -p shop ${words}`, { user: ci });
  const files = { ...machine.files, "compose.yaml": compose, "own.env": "A=1", ".env": dotEnv };
  expect(await world.ctl(deploy, { files, exitCode: expect.toBeOneOf([1, 4]) })).toMatch(reason);
});

test("a deployer's variable does not pass into an env file through a service's environment", async () => {
  const compose = toCompose({ environment: { A: "${X}" }, env_file: "own.env" });
  const world = await start(compose, { X: "1" });
  await world.ctl("stack env set -p shop X=2", { user: ci });
  const files = { "compose.yaml": compose, "own.env": "B=${A}" };
  expect(await world.ctl(deploy, { files, exitCode: expect.toBeOneOf([1, 4]) })).toMatch(local);
});

test("an administrator's deployment or rollback of a deployer's files confines the tasks, and does not make the files trusted", async () => {
  const world = await start();
  await world.ctl("stack env set -p shop CAP=CHOWN");
  await storeAsDeployer(
    world,
    toCompose({ image: "web:2", cap_add: ["${CAP}"], environment: ["TOKEN"] }),
  );
  await world.ctl("stack deploy --stored shop", machine);
  const [{ spec }] = world.view.find("service", { by: "all" });
  expect(spec.task.placement?.constraints).toEqual([noProcessesConstraint]);
  expect(JSON.stringify(spec)).not.toContain("private");
  await world.ctl("stack deploy shop", {
    files: { "compose.yaml": toCompose({ image: "web:3" }) },
  });
  await world.ctl("stack rollback shop");
  await world.ctl("stack env set -p shop CAP=SYS_ADMIN");
  expect(await world.ctl(`${deploy} --stored`, { exitCode: 4 })).toMatch(denied);
});

test("an administrator confirms a variable by repeating it, and a deployer's repetition changes nothing", async () => {
  const files = { "compose.yaml": toCompose({ image: "web:${X}", cap_add: ["SYS_ADMIN"] }) };
  const world = await start(files["compose.yaml"], { X: "1" });
  await world.ctl("stack env set -p shop X=2", { user: ci });
  await world.ctl(deploy, { files, exitCode: 4 });
  await world.ctl("stack env set -p shop X=2");
  await world.ctl("stack env set -p shop X=2", { user: ci });
  await world.ctl(deploy, { files });
  expect(world.container()?.image).toBe("web:2");
  // Removing everything must not hide that a deployer has done it.
  await world.ctl("stack env rm --all -p shop", { user: ci });
  expect(await world.call(aUser({ role: "admin" }), "GetProject", { stack: "shop" })).toMatchObject(
    {
      variables: [{ name: "X", isRemoved: true, limit: { writers: ["ci"] } }],
    },
  );
});

test("an administrator's stored files do not run an image that was chosen later", async () => {
  const world = new TeamHosts();
  const having = (web: object) => ({
    files: { "compose.yaml": JSON.stringify({ services: { web } }) },
  });
  await world.must("cluster update --defaults safe");
  await world.must(deploy, having({ build: ".", cap_add: ["SYS_ADMIN"] }));
  const { task } = world.service("shop_web").spec;
  // The simulated manager does not record pushes.
  const [name, digest] = task.container.image.split("@");
  const image = { name, digest, blobs: [], platform: { os: "linux", architecture: "amd64" } };
  world.swarm.write((tx) => recordImage(tx, image, world.swarm.now));
  expect(await world.must(`${deploy} --stored`)).toContain("up to date");
  await world.must(deploy, having({ image: "chosen" }));
  await world.must(`${deploy} --revision 1`);
  await world.must(`${deploy} --stored`);
  expect(world.service("shop_web").spec.task).toEqual(task);
});

test("removing a revision does not make an administrator's earlier files the current ones", async () => {
  const world = await start(toCompose({ cap_add: ["SYS_ADMIN"] }));
  await world.ctl(deploy, { files: { "compose.yaml": toCompose({}) } });
  const [{ id }] = world.view.find("resource", {
    by: "name",
    name: "swarmkit.ts.stack-revision/shop/2",
  });
  await world.call(ci, "RemoveResource", { resourceId: id });
  await world.ctl(`${deploy} --stored`, { exitCode: 3 });
});

test("a limit never adds a right", () => {
  const asked = {
    stack: "shop",
    writers: ["x"],
    routes: ["*.test"],
    ports: ["22", "80"],
    workersOnly: false,
  };
  const limit = (principal) => applyRightsLimit(principal, withRightsLimit({}, asked));
  const own = aUser({ stacks: ["shop", "bank"], ports: ["80"], exec: true, workersOnly: true });
  const least = { role: "deployer", stacks: ["shop"], exec: false };
  expect(limit(own)).toMatchObject({ ...least, routes: [], ports: ["80"], workersOnly: true });
  expect(limit(localPrincipal)).toMatchObject({ ...least, name: "root", ports: ["22", "80"] });
  for (const principal of [
    aUser({ role: "viewer", stacks: ["shop"] }),
    aUser({ stacks: ["bank"] }),
    { kind: "read-only" },
    { kind: "guest" },
    { kind: "node", nodeId: "worker", isManager: false },
  ])
    expect(limit(principal)).toBe(principal);
});
