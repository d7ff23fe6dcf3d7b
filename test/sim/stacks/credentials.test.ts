// Whichever version a task runs, it pulls with the newest credentials for its image's registry, and with no others.
import { expect, test } from "vitest";
import { listMembers } from "../../../packages/spec/src/pods/index.ts";
import { adviseAfter } from "../../../packages/spec/src/problems/explain-failure.ts";
import { aTask } from "../../../packages/swarmd/src/testing/builders.ts";
import { deployer } from "./kill-model.ts";
import { Swarm } from "./user-swarm.ts";

const nodes = [{ id: "node-1", engineLabels: { "swarmkit.ts.feature.pods": "true" } }];
const login = (serveraddress, password, username = "ci") =>
  btoa(JSON.stringify({ username, password, serveraddress }));

function deploy(version, token, { name = "web", ...web } = {}) {
  const services = {
    [name]: { image: `a.test/web:${version}`, ...web },
    side: { image: `b.test/side:${version}`, network_mode: `service:${name}` },
  };
  return {
    line: "stack deploy --prune --with-registry-auth shop",
    files: { "compose.yaml": JSON.stringify({ services }) },
    logins: Object.fromEntries(["a.test", "b.test", "c.test"].map((it) => [it, login(it, token)])),
  };
}

function listPulls(task) {
  return listMembers(task).map(({ spec: { container } }) => {
    const { password, serveraddress } = JSON.parse(
      atob(container.pullOptions?.registryAuth ?? "") || "{}",
    );
    return [container.image, serveraddress, password].join(" ").trim();
  });
}

const storedPulls = (swarm) =>
  listPulls(swarm.view.find("service", { by: "name", name: "shop_web" })[0].spec.task);
const restored = ["a.test/web:1 a.test new", "b.test/side:1 b.test new"];
const rollbacks = [
  "service rollback shop_web",
  "service rollback --to 1 shop_web",
  "stack rollback shop",
];
const failing = { command: ["false"], deploy: { update_config: { failure_action: "rollback" } } };

test.each(
  [
    ...rollbacks.map((line) => ({ line })),
    { line: "stack rollback shop", change: { name: "renamed" } },
    { line: "stack rollback shop", change: { deploy: { mode: "global" } } },
    { line: "service ls", change: failing },
  ].flatMap((it) => [it, { ...it, user: deployer }]),
)("the newest credentials remain: $line, $change, $user.role", async ({ change, line, user }) => {
  const swarm = new Swarm(1, nodes);
  await swarm.run({ ...deploy(1, "old"), user });
  const second = await swarm.run({ ...deploy(2, "new", change), user });
  const { exitCode, stderr } = await swarm.run({ line, user });
  expect(second.exitCode === 0, second.stderr).toBe(change !== failing);
  expect(exitCode, stderr).toBe(0);
  expect(storedPulls(swarm)).toEqual(restored);
});

test.each(rollbacks)(
  "%s takes no credentials to another registry, or a deployer's to another repository",
  async (line) => {
    for (const [image, user] of [["c.test/web:2"], ["a.test/other:2", deployer]]) {
      const swarm = new Swarm(1, nodes);
      await swarm.run({ ...deploy(1, "old"), user });
      await swarm.run(deploy(2, "new", { image }));
      await swarm.run({ line, user });
      expect(storedPulls(swarm)).toEqual([
        expect.stringMatching(/^a.test\/web:1( a.test old)?$/),
        restored[1],
      ]);
    }
  },
);

test("new credentials replace no task, and reach the successor of a task that a hold keeps", async () => {
  const swarm = new Swarm(1, nodes);
  const canary = {
    deploy: { replicas: 2, labels: { "swarmkit.ts.update-canary": "1" } },
  };
  const ids = () => swarm.tasksOf("shop_web").map(({ id }) => id);
  for (const [version, token] of [
    [1, "newer"],
    [2, "new"],
  ]) {
    await swarm.run(deploy(version, "old", canary));
    const before = ids();
    await swarm.run(deploy(version, token, canary));
    swarm.advance(30_000);
    expect(ids()).toEqual(before);
    expect(storedPulls(swarm)[0]).toBe(`a.test/web:${version} a.test ${token}`);
  }
  const pinned = () =>
    swarm.tasksOf("shop_web").find(({ spec }) => spec.container.image.endsWith(":1"));
  swarm.swarm.agents.get(pinned().nodeId).exit(pinned().id, "FAILED");
  swarm.advance(30_000);
  expect(listPulls(pinned().spec)).toEqual(restored);
});

const jwt = (days) => (nowMs) =>
  `e30.${Buffer.from(JSON.stringify({ exp: nowMs / 1000 + days * 86_400 })).toString("base64url")}.hush`;

test.each([
  ["ci", "ghs_hush", "GitHub"],
  ["gitlab-ci-token", "64_hush", "GitLab"],
  ["ci", "glcbt-hush", "GitLab"],
  ["AWS", "eyJhush", "ECR"],
  ["_dcgcloud_token", "ya29.hush", "Google"],
  ["00000000-0000-0000-0000-000000000000", "hush", "Azure"],
  ["ci", jwt(1), "within 7 days"],
  ["ci", jwt(90), undefined],
  ["ci", "ghp_hush", undefined],
  ["gitlab-ci-token", "glpat-hush", undefined],
  ["_json_key", '{"a.hush.b": 1}', undefined],
])("only a short-lived token gets a warning: %s, case %#", async (username, token, words) => {
  const swarm = new Swarm(1, nodes);
  const password = typeof token === "string" ? token : token(swarm.swarm.now);
  const logins = { "b.test": login("b.test", password, username) };
  const { stderr } = await swarm.run({ ...deploy(1, ""), logins, user: deployer });
  expect(stderr.match(/registry b.test are .*/g)).toEqual(
    words ? [expect.stringContaining(words)] : null,
  );
  expect(stderr).not.toContain("hush");
});

test("a deployer renews the credentials that it cannot read", async () => {
  const swarm = new Swarm(1, nodes);
  await swarm.run({ ...deploy(1, "old"), user: deployer });
  const before = swarm.tasksOf("shop_web");
  expect(await swarm.run({ ...deploy(1, "new"), user: deployer })).toMatchObject({ exitCode: 0 });
  expect([swarm.tasksOf("shop_web"), storedPulls(swarm)]).toEqual([before, restored]);
});

test.each([
  ["toomanyrequests: You have reached your pull rate limit", /rate limit/],
  ["unexpected status from HEAD request to /v2/a/manifests/1: 429 Too Many Requests", /rate limit/],
  ["denied: Your authorization token has expired", /expired/],
  ['Head "/v2/a/manifests/1": denied', /expired/],
  ["failed to fetch oauth token: 403 Forbidden", /expired/],
  ["manifest unknown", /^check the image name/],
])("the advice suits %s", (reason, advice) => {
  for (const member of ["", "sidecar side: "].slice(0, reason === "manifest unknown" ? 1 : 2)) {
    const err = `${member}No such image: a:1 (it is not on this node, and pulling it failed: ${reason})`;
    expect(adviseAfter(aTask({ status: { state: "REJECTED", err } }))).toMatch(advice);
  }
});

test.each([
  ["ci", "new"],
  ["another", "old"],
])(
  "a rollback from a repository of the account %s pulls with the %s token",
  async (account, token) => {
    const swarm = new Swarm(1, nodes);
    await swarm.run(deploy(1, "old"));
    const second = deploy(2, "new", { image: "a.test/other:2" });
    await swarm.run({
      ...second,
      logins: { ...second.logins, "a.test": login("a.test", "new", account) },
    });
    await swarm.ctl("service rollback shop_web");
    expect(storedPulls(swarm)[0]).toBe(`a.test/web:1 a.test ${token}`);
  },
);
