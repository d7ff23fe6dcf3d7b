// With safe defaults, a change that takes data away or adds a writer needs the user's consent, whichever client makes it.
import { expect, onTestFinished, test } from "vitest";
import { withIntent } from "../../../packages/spec/src/admission/index.ts";
import { observeSession } from "../../../packages/swarmctl/src/testing/observed-session.ts";
import { listAccepted } from "../../../packages/swarmd/src/core/audit/describe-request.ts";
import { crashingCommand } from "./deploy-world.ts";
import { sendToDockerApi } from "./docker-requests.ts";
import { Swarm } from "./user-swarm.ts";

const create = (flags, name = "db", image = "db:1") =>
  `service create -d --name ${name} ${flags} ${image}`;
const update = (flags) => `service update -d db ${flags}`;
const volumes = {
  data: {},
  other: {},
  slots: { name: "data-{{.Task.Slot}}" },
  nfs: { driver_opts: { type: "nfs", device: ":/data" } },
};
const deploy = (services, flags = "") => ({
  line: `stack deploy -c compose.yaml ${flags} shop`,
  files: { "compose.yaml": JSON.stringify({ services, volumes }) },
});
const db = (...mounts) => ({ image: "db:1", volumes: mounts });
const everywhere = (mount) => ({ db: { ...db(mount), deploy: { mode: "global" } } });
const withCanary = create("--volume data-1:/data --update-canary 1");
const data = "--volume data:/data";
const bind = "--bind /srv/app/data:/app/data";
const perSlot = "--volume data-{{.Task.Slot}}:/data";
const ofType = (type) => `target=/data,volume-opt=type=${type},volume-opt=device=:/data`;
const toCommand = (step) => (typeof step === "string" ? { line: step } : step);

async function prepare(steps, defaults = "safe") {
  const world = new Swarm();
  for (const step of [`cluster update --defaults ${defaults}`, ...steps]) {
    const { exitCode, stderr } = await world.run(toCommand(step));
    expect(exitCode, stderr).toBe(0);
    await world.wait(5000);
  }
  return world;
}

/** The last step has the risk. */
const risky = [
  ["share:db:/data", [create(data), "service scale -d db=2"]],
  ["share:db:/data", [create(`${data} --replicas 2`)]],
  ["share:db:/app/data", [create(bind), "service scale -d db=2"]],
  [
    "share:db:/data",
    [create(`${data} --reserve-cpu 0.1`), update("--autoscale min=1,max=3,cpu=70")],
  ],
  ["share:pg:/data", [create(data), create(data, "pg", "postgis:1")]],
  ["share:pg:/srv", [create(bind), create("--bind /srv/app:/srv", "pg", "files:1")]],
  [
    "share:shop_b:/d",
    [deploy({ a: db("data:/d") }), deploy({ a: db("data:/d"), b: db("data:/d") })],
  ],
  ["share:pg:/data", [create(`${perSlot} --replicas 2`), create("--volume data-2:/data", "pg")]],
  [
    "share:db:/data",
    [create(perSlot), create("--volume data-2:/data", "pg"), "service scale -d db=2"],
  ],
  ["drop:db:/data", [create(data), update("--mount-rm /data")]],
  ["drop:db:/data", [create(data), update("--mount-rm /data --protect-data=false")]],
  ["split:db:/data", [create("--volume /data"), "service scale -d db=2"]],
  ["split:db:/data", [create(`${data} --replicas-max-per-node 1`), "service scale -d db=2"]],
  ["drop:db:/data", [create(data), update("--volume other:/data --mount-role /data=scratch")]],
  [
    "split:shop_db:/d",
    [
      deploy({ db: db("data:/d") }),
      deploy({ db: { ...db("data:/d"), deploy: { mode: "global" } } }),
    ],
  ],
  ["drop:db:/data", [create(data), update(`--mount-add source=data,${ofType("nfs")}`)]],
  ["share:job:/data", [create(data), create(`${data} --mode replicated-job`, "job")]],
  ["drop:db:/data", [create(data), update("--volume other:/data")]],
  ["drop:db:/data", [create(data), "service scale -d db=0", update("--volume other:/data")]],
  ["drop:db:/data", [create(data), update(`${data}:ro`), update("--volume other:/data")]],
  ["drop:shop_pg:/d", [deploy({ db: db("/d") }), deploy({ pg: db("/d") })]],
  ["drop:db:/data", [create(data), update("--mount-rm /data --volume data:/data/18")]],
  ["drop:db:/data", [create(data), update("--volume data-{{.Task.Slot}}:/data")]],
  ["drop:db:/data", [create(data), update("--volume other:/data/uploads")]],
  ["drop:db:/data", [create(""), update(data), "service rollback -d db"]],
  [
    "drop:db:/data",
    [
      create(`${data} --constraint node.id==node-1`),
      update("--constraint-rm node.id==node-1 --constraint-add node.id==node-2"),
    ],
  ],
  [
    "drop:db:/app/data",
    [create(`${bind} --constraint node.id==node-1`), update("--bind /srv/new:/app/data")],
  ],
  ["drop:db:/data", [create(data), "service rm db", create("--volume other:/data")]],
  ["drop:shop_db:/d", [deploy({ db: db("data:/d") }), deploy({ db: db("other:/d") })]],
  ["drop:shop_pg:/d", [deploy({ db: db("/d") }), deploy({ pg: db("/d") }, "--prune --yes")]],
  ["drop:shop_db:/d", [deploy({ db: db() }), deploy({ db: db("data:/d") }), "stack rollback shop"]],
  ["split:db:/data", [create("--volume /data"), "service scale -d db=0", "service scale -d db=2"]],
  [
    "split:db:/data",
    [create("--volume /data --reserve-cpu 0.1"), update("--autoscale min=1,max=3,cpu=70")],
  ],
  ["share:db:/data", [withCanary, update(`${perSlot} --replicas 3`)]],
  ["share:db:/data", [withCanary, update(perSlot), "service scale -d db=3"]],
  [
    "share:pg:/data",
    [
      create(`${data} --replicas 2 --update-delay 1h --accept-risk share:db:/data`),
      update(`${data}:ro`),
      create(data, "pg"),
    ],
  ],
  [
    "share:shop_b:/d",
    [
      deploy({ a: db("data:/d"), b: { ...db("data:/d"), command: ["work"] } }),
      deploy({ a: db("data:/d"), b: db("data:/d") }),
    ],
  ],
  ["share:shop_db:/d", [deploy({ db: db("nfs:/d") }), deploy(everywhere("nfs:/d"))]],
  ["drop:shop_db:/d", [deploy({ db: db("slots:/d") }), deploy(everywhere("slots:/d"))]],
  [
    "drop:db:/app/data",
    [
      create(`--bind /srv/app:/app ${bind} --constraint node.id==node-1`),
      update("--volume other:/app/data"),
    ],
  ],
  ["drop:db:/data", [create(data), "service rm db", create("--volume data:/store")]],
  ["drop:db:/data", [create(data), "service rm db", create("--volume other:/data --replicas 0")]],
];

test.each(risky)("%s needs consent in case %#", async (risk, steps) => {
  const world = await prepare(steps.slice(0, -1));
  const last = toCommand(steps.at(-1));
  const withFlags = (flags) => ({ ...last, line: `${flags} ${last.line}` });
  for (const command of [last, { ...last, answer: false }, withFlags("--accept-risk drop:a:/b")]) {
    const { exitCode, stderr, writes } = await world.run(command);
    expect([exitCode, writes], stderr).toEqual([1, []]);
    expect(stderr).toContain(`--accept-risk ${risk}`);
  }
  const accepted = await world.run(withFlags(`--accept-risk ${risk}`));
  expect(accepted.exitCode, accepted.stderr).toBe(0);
  const asked = await (await prepare(steps.slice(0, -1))).run({ ...last, answer: true });
  expect([asked.exitCode, asked.writes], asked.stderr).toEqual([0, accepted.writes]);
  await prepare(steps, "docker");
});

const role = (text) => `--mount-role ${text}`;

test.each([
  [[create(data), update("--image db:2")]],
  [[create("--volume /data --replicas 2"), "service scale -d db=0", "service scale -d db=2"]],
  [[withCanary, update(perSlot), "service promote -d --force db", "service scale -d db=3"]],
  [["db", "pg"].map((name) => create("--bind /srv/{{.Service.Name}}:/data", name))],
  [[create(`--mount ${ofType("tmpfs")} --mount target=/ro,readonly`), update("--image db:2")]],
  [[create(data), update("--volume cache:/cache")]],
  [[create(data), "service scale -d db=0", "service scale -d db=1"]],
  [[create(data), update("--volume data:/data:ro")]],
  [[create(data), create("--volume data:/data:ro", "reader")]],
  [[create(data), "service rm db", create(data, "pg")]],
  [
    [
      create(data),
      `${create(`${data} --mode replicated-job --replicas 2 --max-concurrent 1`, "job")} migrate`,
    ],
  ],
  [
    [
      create("--volume data-{{.Task.Slot}}:/data"),
      "service scale -d db=3",
      "service scale -d db=1",
    ],
  ],
  [[create("--volume data-1:/data"), update("--volume data-{{.Task.Slot}}:/data --replicas 2")]],
  [[create(`${data} --replicas 2 --replicas-max-per-node 1`)]],
  [[create(`${data} ${role("/data=shared")}`), "service scale -d db=2", create(data, "pg")]],
  [[create(`${data} ${role("/data=scratch")}`), update("--mount-rm /data")]],
  [[create(data), update("--protect-data=false"), update("--mount-rm /data")]],
  [[create(bind), update("--mount-rm /app/data --bind /srv/app:/app")]],
  [[create("--bind /var/run/docker.sock:/s --bind /tmp/a:/t --replicas 2")]],
  [[deploy({ db: db("data:/d"), web: { image: "web:1", volumes: ["data:/d"] } })]],
  [[deploy({ db: db("data:/d") }), deploy({ pg: db("data:/d") }, "--prune --yes")]],
  [[deploy({ db: db("data:/d") }), deploy({ web: { image: "web:1" } }, "--prune --yes")]],
])("harmless change %# needs no consent", async (steps) => {
  await prepare(steps);
});

test("a removed service's risk is also accepted under the name of its data", async () => {
  await prepare([
    create(data),
    "service rm db",
    create("--volume other:/data --accept-risk drop:db:data"),
  ]);
});

test("a refusal names every risk, and a dry run shows them without failing", async () => {
  const world = await prepare([create(`${data} --volume logs:/logs`)]);
  const line = update("--mount-rm /data --mount-rm /logs");
  expect(await world.ctl(line, {}, 1)).toContain(
    "--accept-risk drop:db:/data --accept-risk drop:db:/logs",
  );
  expect(await world.ctl(`${line} --dry-run`)).toContain("--accept-risk drop:db:/logs");
});

test.each([
  ["a second server for a database", `${data} --backup-method postgres`, "service scale -d db=2"],
  ["a named volume in place of an anonymous one", "--volume /data", update(data)],
])("with Docker's defaults, %s is refused because it destroys data", async (_, flags, line) => {
  const world = await prepare([create(flags)], "docker");
  expect(await world.ctl(line, {}, 1)).toMatch(/--accept-risk \w+:db:\/data/);
});

test("a Docker client is refused too, and learns how to accept the risk", async () => {
  const world = await prepare([create(`${data} --protect-data`)]);
  const [{ id: serviceId, spec }] = world.view.find("service", { by: "all" });
  const request = { serviceId, spec: { ...spec, replicated: { replicas: 2 } } };
  expect(await sendToDockerApi(world, "UpdateService", request)).toContain(
    "make this change with a current swarmctl --accept-risk share:db:/data",
  );
});

test("the page applies the risks that its plan has shown, and no others", async () => {
  const world = await prepare([create(data)]);
  const [{ id: serviceId }] = world.view.find("service", { by: "all" });
  const page = await observeSession(world.connect());
  onTestFinished(page.close);
  const action = { kind: "scale", serviceId, replicas: 2 };
  const { value: plan } = await page.plan(action);
  expect(plan).toMatchObject({
    isDestructive: true,
    steps: expect.arrayContaining([
      expect.objectContaining({ kind: "risk", text: expect.stringContaining("corrupt") }),
    ]),
  });
  const [withoutRisks] = plan.basis.split("\n");
  expect((await page.apply(action, withoutRisks)).ok).toBe(false);
  expect((await page.apply(action, plan.basis)).ok).toBe(true);
});

test("the page names the risk of a stack's rollback, and accepts it", async () => {
  const accepting = deploy({ db: db("other:/d") }, "--accept-risk drop:shop_db:/d");
  const world = await prepare([deploy({ db: db("data:/d") }), accepting]);
  const page = await observeSession(world.connect());
  onTestFinished(page.close);
  const action = { kind: "rollback-stack", stack: "shop", revision: 1 };
  const { value: plan } = await page.plan(action);
  expect(plan.steps.filter(({ kind }) => kind === "risk")).toMatchObject([
    { name: "drop:shop_db:/d" },
  ]);
  expect(plan.command).toContain("--accept-risk drop:shop_db:/d");
  expect((await page.apply(action, plan.basis)).ok).toBe(true);
});

test("the audit log names the risks that were accepted and taken", async () => {
  const world = await prepare([create(data)]);
  const [{ id: serviceId, meta, spec }] = world.view.find("service", { by: "all" });
  const request = withIntent(
    { serviceId, serviceVersion: meta.version, spec: { ...spec, replicated: { replicas: 2 } } },
    { acceptedRisks: ["drop:db:/data", "share:db:/data"] },
  );
  const response = await world.connect().call("UpdateService", request);
  expect(listAccepted(request, response)).toEqual(["accepted:share:db:/data"]);
});

test("a failed update that has added a volume rolls back by itself", async () => {
  const world = await prepare([create("--update-failure-action rollback")]);
  await world.ctl(update(`${data} --image db:2 --args ${crashingCommand}`));
  await world.wait(60_000);
  expect(world.images("db")).toBe("db:1");
});

test("a Docker client cannot rename a service and its volume together", async () => {
  const deploy = { labels: { "swarmkit.ts.protect-data": "true" } };
  const file = JSON.stringify({
    services: { db: { ...db("data:/d"), deploy } },
    volumes: { data: {} },
  });
  const world = await prepare([{ line: "stack deploy shop", files: { "compose.yaml": file } }]);
  const [{ spec }] = world.view.find("service", { by: "all" });
  await world.ctl("service rm shop_db");
  const renamed = JSON.parse(JSON.stringify(spec).replace(/shop_d(b|ata)/g, "shop_new"));
  expect(await sendToDockerApi(world, "CreateService", { spec: renamed })).toContain(
    "--accept-risk drop:shop_new:/d",
  );
});

test("choosing the defaults that the swarm has succeeds", async () => {
  expect(await (await prepare([])).ctl("cluster update --defaults safe")).toContain("already");
});
