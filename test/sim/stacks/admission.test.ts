// Each rule's case reaches the leader through every entry point that can express it, and all of them see the same finding.

import { expect, onTestFinished, test } from "vitest";
import {
  admissionRules,
  readFindings,
  readIntent,
  withIntent,
} from "../../../packages/spec/src/admission/index.ts";
import {
  newBackupStatus,
  newRestore,
  restoreRecords,
  statusRecords,
} from "../../../packages/spec/src/backups/index.ts";
import { gatewayLabels, gatewayName } from "../../../packages/spec/src/gateway/index.ts";
import { imageRecords } from "../../../packages/spec/src/images/index.ts";
import {
  directoryRecords,
  homeRecords,
} from "../../../packages/spec/src/local-data/directories.ts";
import { claimKey, claimRecords, newClaim } from "../../../packages/spec/src/records/index.ts";
import { escapeKey } from "../../../packages/spec/src/records/record-kind.ts";
import {
  listWarnings,
  observeSession,
} from "../../../packages/swarmctl/src/testing/observed-session.ts";
import { listAccepted } from "../../../packages/swarmd/src/core/audit/describe-request.ts";
import { admitted } from "../../../packages/swarmd/src/core/control/admission.ts";
import { deriveEvents } from "../../../packages/swarmd/src/core/events/derive-events.ts";
import { succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import { putRecord } from "../../../packages/swarmd/src/core/records/records.ts";
import { aNode, aService, aTask } from "../../../packages/swarmd/src/testing/builders.ts";
import { AdmissionSwarm } from "./admission-swarm.ts";
import { sendToDockerApi } from "./docker-requests.ts";

const changePassword = "service update -d db --env-add POSTGRES_PASSWORD=new";
const inShop = "--label com.docker.stack.namespace=shop";
const loan = { ...newClaim, kind: "mount", name: "@all:/srv/lent", stack: "shop", isLent: true };
const putHome = (tx) =>
  putRecord(tx, homeRecords, "shop", {
    nodeId: "node-1",
    paths: ["/shop/data"],
    relativePaths: ["/shop/data"],
    movedPaths: new Map([["/old/data", "/shop/data"]]),
  });

const create = (flags, name = "db", image = "db:1") =>
  `service create -d --name ${name} ${flags} ${image}`;
const deploy = (services, flags = "", more = {}, variables = "") => ({
  line: `stack deploy -c compose.yaml ${flags} shop`,
  files: {
    "compose.yaml": JSON.stringify({
      services,
      volumes: { data: {} },
      networks: { old: {}, new: {} },
      ...more,
    }),
    ".env": variables,
  },
});
const policy = (name, value, more = {}) => ({
  deploy: { labels: { [`swarmkit.ts.${name}`]: value }, ...more },
});
const canary = policy("update-canary", "1", { replicas: 2 });
const kept = { image: "a:1", ...policy("keep-project", "true") };
const hook = policy("pre-deploy", "migrate");
const pair = (tag, a, b = a) =>
  deploy({ a: { image: `a:${tag}`, ...a }, b: { image: `b:${tag}`, ...b } });
const onNetwork = (name, more) =>
  deploy({
    a: { image: "a:1", networks: [name], ...canary, ...more },
    b: { image: "b:1", networks: [name] },
  });
const data = "--volume data:/data";
const sticky = `${data} --sticky-volumes`;
const backup = "--backup @daily --backup-method live";
const database = { image: "db:1", volumes: ["data:/data"] };
const admin = "a.test/admin:80 allow=10.0.0.0/8";
const digest = `sha256:${"1".repeat(64)}`;
const rollback = { kind: "rollback" };

/** The last step is the request. `ui` is the same request as an action. */
const cases = {
  "expiring-credentials": {
    steps: [
      {
        line: create("--with-registry-auth"),
        logins: { "docker.io": btoa('{"username":"ci","password":"ghs_test"}') },
      },
    ],
  },
  "lost-credentials": {
    steps: [
      {
        ...deploy({ a: { image: "a:1" } }, "--with-registry-auth"),
        logins: { "docker.io": btoa('{"username":"ci","password":"test"}') },
      },
      deploy({ b: { image: "b:1" } }, "--prune"),
      "stack rollback shop",
    ],
  },
  "downgraded-data": {
    steps: [
      ...["db:1", "db:2"].map((image) => deploy({ db: { image, volumes: ["/srv/db:/data"] } })),
      "stack rollback shop",
    ],
  },
  "reverted-value": {
    // Only a current leader knows the replaced secrets.
    needsHistory: true,
    steps: [
      ...["old", "new"].map((key) =>
        deploy(
          { a: { ...kept, secrets: ["key"] } },
          "",
          { secrets: { key: { environment: "KEY" } } },
          `KEY=${key}`,
        ),
      ),
      "stack rollback shop",
    ],
  },
  "cleared-variable": {
    steps: ["A=set", "A="].map((it) =>
      deploy({ a: { ...kept, environment: [it] } }, "--accept-risk clear:shop:A"),
    ),
  },
  "arbitrary-engine": { steps: [create("--bind /var/run/docker.sock:/var/run/docker.sock")] },
  "ignored-labels": { steps: [deploy({ a: { ...kept, labels: ["traefik.enable=true"] } })] },
  "path-below-loan": {
    steps: [
      (tx) => putRecord(tx, claimRecords, claimKey(loan), loan),
      create("--bind /srv/lent/inner:/data"),
    ],
  },
  "invalid-setting": { steps: [create("--label swarmkit.ts.update-canary=many")] },
  "unusable-auto-update": { steps: [create("--auto-update")] },
  "unsaved-auto-update": {
    steps: [
      "cluster update --check-images 24h",
      create("--auto-update", "db", "moving:1"),
      "service update -d db --mount-add src=data,dst=/data",
    ],
  },
  "unsupported-feature": { steps: [create(sticky), "node promote node-2"] },
  "manual-scaling": {
    steps: [
      create("--reserve-cpu 0.1 --autoscale min=1,max=3,cpu=50%"),
      "service update -d db --replicas 3 --env-add A=1",
    ],
  },
  "staged-service": {
    steps: [
      pair(1, hook),
      pair(2, hook, policy("pre-deploy", "false")),
      "service update -d shop_a --image a:3",
    ],
    ui: { kind: "image", image: "a:3" },
  },
  "partial-release": {
    steps: [
      pair(1, canary),
      pair(2, canary),
      "service rollback shop_b",
      "service promote -d shop_a",
    ],
    ui: { kind: "promote" },
  },
  "lost-image": {
    steps: [
      create("", "db", `swarm.localhost/db@${digest}`),
      "service update -d db --image db:2",
      "service rollback -d db",
    ],
    ui: rollback,
  },
  "unreleased-revision": {
    steps: [
      create("--replicas 2 --update-canary 1"),
      "service update -d db --image db:2",
      "service rollback -d db",
      "service rollback -d db --to 2",
    ],
    ui: { ...rollback, revision: 2 },
  },
  "removed-before-hook": {
    steps: [pair(1, {}), pair(1, policy("pre-deploy", "migrate", { mode: "global" }), {})],
  },
  "lost-dependency": {
    steps: ["old", "new"].map((name) => onNetwork(name, { depends_on: ["b"] })),
  },
  "outdated-data": {
    steps: [
      ...["shop_key", "shop_key-0123456789ab"].map((name) => ({
        line: `secret create --label com.docker.stack.namespace=shop ${name} /shop/data`,
        files: { data: name },
      })),
      create("--label com.docker.stack.namespace=shop --secret shop_key-0123456789ab", "shop_web"),
      create("--secret shop_key"),
    ],
  },
  "lost-peer": { steps: ["old", "new"].map((name) => onNetwork(name)) },
  "closed-route": {
    // Neither an older leader nor the Docker API's test world can ask a task.
    asksTask: true,
    steps: [create("--safe-updates --route a.test:80"), "service update -d db --route a.test:81"],
  },
  "opened-route": {
    steps: [
      pair(1, policy("routes", `a.test:80,${admin}`), {}),
      pair(1, policy("routes", "a.test:80"), {
        ...policy("routes", admin),
        "x-pre_deploy": { command: ["migrate"] },
      }),
    ],
  },
  "failed-handover": {
    steps: [
      deploy({ app: { image: "a:1" }, db: database }),
      deploy({ app: { image: "a:1" }, db: { ...database, network_mode: "service:app" } }),
    ],
  },
  "renamed-service": { steps: [deploy({ db: database }), deploy({ pg: database })] },
  "second-writer": {
    steps: [create(sticky), create(`${sticky} --replicas 0`, "pg"), "service scale -d pg=1"],
    ui: { kind: "scale", replicas: 1 },
  },
  "split-volume": {
    steps: [create(data), create(data, "app", "app:1"), "service scale -d app=2"],
    ui: { kind: "scale", replicas: 2 },
  },
  "unprotected-volume": { steps: [create(data)] },
  "dropped-volume": {
    steps: [create("--mount target=/data"), "service update -d db --image db:2"],
    ui: { kind: "image", image: "db:2" },
  },
  "swapped-directory": {
    steps: [
      create(`--bind /old/data:/data ${inShop}`),
      "service update -d db --mount-rm /data",
      putHome,
      "service rollback -d db",
    ],
  },
  "outdated-directory": {
    steps: [
      putHome,
      (tx) =>
        putRecord(tx, directoryRecords, `${escapeKey("/shop/data")}:db.1`, {
          nodeId: "other",
          hostname: "other",
          path: "/shop/data",
          target: "/data",
          service: "db",
          stack: "shop",
          isWritable: true,
          isFile: false,
          identity: "",
          formerHostnames: tx.find("node", { by: "all" }).map((it) => it.description.hostname),
        }),
      create(`--bind /shop/data:/data ${inShop}`),
    ],
  },
  "shared-directory": {
    steps: [
      putHome,
      create(`--bind /shop/data:/data ${inShop}`),
      create("--bind /shop/data:/data", "pg"),
    ],
  },
  "dropped-directory": {
    steps: [create("--bind /srv/a:/data"), "service update -d db --mount-rm /data"],
  },
  "data-left-behind": {
    steps: [create(`${data} --constraint node.id==node-1`), "node drain node-1"],
    ui: { kind: "drain" },
  },
  "member-volume": {
    steps: [
      deploy({
        db: { ...database, deploy: { labels: { "swarmkit.ts.cluster": "a" } } },
        setup: database,
      }),
    ],
  },
  "member-waits": {
    steps: [create("--cluster zoo --replicas 2"), "node drain node-1"],
    ui: { kind: "drain" },
  },
  "empty-start": {
    steps: [
      (tx) =>
        putRecord(tx, statusRecords, "db", {
          ...newBackupStatus,
          backupId: "first",
          savedAt: 1,
          dataIds: { "data/1": "rows" },
        }),
      create(sticky),
    ],
  },
  "unusable-backup": { steps: [create(`${sticky} ${backup}`)] },
  "dropped-backup": {
    steps: [create(sticky), `service update -d db ${backup}`, "service rollback -d db"],
    ui: rollback,
  },
  "reverted-password": {
    steps: [create("--env POSTGRES_PASSWORD=old"), changePassword, "service rollback -d db"],
    ui: rollback,
  },
  "stale-proxy": {
    steps: [create("--route a.test:80"), loseProxy, "service scale -d db=2"],
    ui: { kind: "scale", replicas: 2 },
  },
  "limited-fencing": { steps: [create("--stop-after 20s --replace-after never")] },
  "limited-manager": {
    steps: [(tx) => putRecord(tx, imageRecords, digest, {}), "node promote node-2"],
  },
  "risky-network": {
    steps: [
      "network create --driver macvlan --scope swarm --subnet 192.168.7.0/24 --opt parent=eth0 lan",
    ],
  },
  "update-waits": {
    steps: [
      create("--label swarmkit.ts.cluster=ring --constraint node.id==none", "peer"),
      create("--label swarmkit.ts.cluster=ring"),
      "service update --dry-run --force db",
    ],
    needsPlan: true,
  },
  "unfinished-restore": { steps: [create(data), beginSwaps, "service rm db"] },
  "lifted-restriction": {
    steps: [
      create("--route 'a.test:80 allow=10.0.0.1'"),
      "service update --detach --route a.test:80 db",
    ],
  },
  "bypassed-restriction": {
    steps: [create("--route 'a.test/api:80 strip-path,a.test/admin:80 allow=10.0.0.1'")],
  },
  "missing-authenticator": {
    steps: [pair(1, policy("routes", "a.test:80 forward-auth=b.test"), {})],
  },
  "foreign-route": {
    steps: [create("--route a.test:80"), "user add ci --role deployer --stack shop --route a.test"],
  },
};

function beginSwaps(tx) {
  const [{ id: serviceId }] = tx.find("service", { by: "name", name: "db" });
  const swapping = { serviceId, phase: "replacing", isIncomplete: true };
  putRecord(tx, restoreRecords, "db", { ...newRestore, ...swapping });
}

function loseProxy(tx) {
  const serviceAnnotations = { name: gatewayName, labels: gatewayLabels };
  tx.create("node", aNode({ id: "lost", status: { state: "DOWN" } }));
  tx.create("task", aTask({ nodeId: "lost", serviceAnnotations, status: { state: "RUNNING" } }));
}

const toCommand = (step) => (typeof step === "string" ? { line: step } : step);

async function prepare({ steps }) {
  const world = new AdmissionSwarm();
  await world.run({ line: `network create --driver overlay ${gatewayName}` });
  const spec = {
    annotations: { name: gatewayName, labels: gatewayLabels },
    replicated: { replicas: 0 },
  };
  world.change((tx) => tx.create("service", aService({ id: "gateway", spec })));
  for (const step of steps.slice(0, -1)) {
    if (typeof step === "function") world.change(step);
    else await world.run(toCommand(step));
    world.advance(30_000);
  }
  world.requests = [];
  return world;
}

async function runCommand(example, isOlder) {
  const world = await prepare(example);
  world.isOlder = isOlder;
  return { ...(await world.run(toCommand(example.steps.at(-1)))), sent: world.requests[0] };
}

/** Sends the request as a client that knows nothing about findings. A dry run keeps the name of its stack. */
async function sendRaw(world, name, request) {
  const events = [];
  world.onCommit = (commit) =>
    events.push(...deriveEvents(commit, world.view, 0).map(({ event }) => event));
  const bare = name === "CheckChanges" ? request : { ...request, $unknown: undefined };
  const findings = await world
    .connect()
    .call(name, bare)
    .then(
      (response) => response.findings ?? readFindings(response),
      ({ finding }) => [finding],
    );
  return { events, findings };
}

async function sendToUi(world, action) {
  const observed = await observeSession(world.connect());
  onTestFinished(observed.close);
  const plan = await observed.plan(action);
  if (!plan.ok) return plan.failure.why;
  // A promotion has no dry run.
  return action.kind === "promote"
    ? (await observed.apply(action, plan.value.basis)).value.text
    : listWarnings(plan.value.steps).join();
}

test.each(Object.keys(admissionRules))("%s is reported to every client", async (code) => {
  const example = cases[code];
  const current = await runCommand(example, false);
  const [name, request] = current.sent ?? expect.unreachable(current.stderr);
  const { events, findings } = await sendRaw(await prepare(example), name, request);
  expect(
    findings.map((it) => it?.code),
    current.stderr,
  ).toContain(code);
  const finding = findings.find((it) => it.code === code);
  if (code === "empty-start") expect(finding.action).toMatchObject({ kind: "restore", name: "db" });
  // swarmctl prints the remedy of a policy's error on its own line.
  const reason = code === "manual-scaling" ? finding.reason.split(": ")[0] : finding.reason;

  // These swarms have Docker's defaults, under which a risk is a warning.
  const refuses = admissionRules[code].refuses?.replace("risks", "") || undefined;
  const isRefused = refuses !== undefined && !readIntent(request).acceptedCodes.includes(code);
  const results =
    example.asksTask || example.needsPlan || example.needsHistory
      ? [current]
      : [current, await runCommand(example, true)];
  for (const { exitCode, stderr, writes } of results) {
    expect(stderr.replace("\n  Fix: ", "; ")).toContain(reason);
    if (isRefused) expect([exitCode, writes]).toEqual([1, []]);
    else
      expect(stderr.split("\n").filter((line) => line.includes(reason))).toEqual([
        expect.stringMatching(/^Warning: /),
      ]);
  }
  if (name === "CheckChanges" || name === "AddUser" || example.needsPlan) return;
  const refusesAll = refuses === "always" || refuses === "unless-reviewed";
  expect(finding.severity).toBe(refusesAll ? "error" : "warning");
  expect(events.some(({ kind, message }) => kind === "warning" && message.includes(reason))).toBe(
    !refusesAll,
  );
  if (/^(?:Create|Update)/.test(name) && !example.asksTask)
    expect(await sendToDockerApi(await prepare(example), name, request)).toContain(reason);
  if (example.ui === undefined) return;
  const { nodeId, serviceId } = request;
  expect(
    await sendToUi(await prepare(example), {
      ...example.ui,
      ...(nodeId ? { nodeId } : { serviceId }),
    }),
  ).toContain(reason);
});

test.each([
  ["admin", true],
  ["deployer", false],
])("whether the findings for the role %s name another stack's service", async (role, isNamed) => {
  const world = new AdmissionSwarm();
  await world.ctl(create(sticky, "foreign"));
  const [[name, { spec }]] = world.requests;
  const request = { spec: { ...spec, annotations: { ...spec.annotations, name: "shop_db" } } };
  const principal = { kind: "user", role, stacks: ["shop"] };
  const { value } = world.swarm.write((tx) =>
    admitted(name, () => succeed({}))(request, tx, { principal }),
  );
  expect(JSON.stringify(readFindings(value)).includes("foreign")).toBe(isNamed);
});

test("only an override that was needed is audited", async () => {
  const world = await prepare(cases["unreleased-revision"]);
  await world.ctl("service rollback -d db --to 2", {}, 1);
  const [[name, sent]] = world.requests;
  const request = withIntent(sent, { acceptedCodes: ["lost-image", "unreleased-revision"] });
  expect(listAccepted(request, await world.connect().call(name, request))).toEqual([
    "accepted:unreleased-revision",
  ]);
});

test("an accepted finding does not advise the override again", async () => {
  const world = await prepare(cases["unreleased-revision"]);
  expect(await world.ctl("service rollback -d db --to 2 --force")).toMatch(
    /never released.*canaries\n/,
  );
});
