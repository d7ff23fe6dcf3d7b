// What a team does with roles: a colleague leaves, a person is in two teams, and a viewer reads and plans.
import { createHash, randomBytes } from "node:crypto";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { getCodec } from "../../../packages/proto/src/index.ts";
import { detectExpiringKeys } from "../../../packages/spec/src/problems/detect/detect-keys.ts";
import { RpcError } from "../../../packages/swarmctl/src/client/rpc-error.ts";
import { formatCredential } from "../../../packages/swarmctl/src/client/tls/credential.ts";
import { createUserKey } from "../../../packages/swarmctl/src/client/tls/user-key.ts";
import { runSwarmctl } from "../../../packages/swarmctl/src/testing/run-swarmctl.ts";
import { authenticate } from "../../../packages/swarmd/src/core/access/authenticate.ts";
import { decideEngineRequest } from "../../../packages/swarmd/src/core/access/engine-rules.ts";
import { viewersRedaction } from "../../../packages/swarmd/src/core/access/hide-commands.ts";
import { oneOffRules } from "../../../packages/swarmd/src/core/access/one-off-rules.ts";
import * as tokens from "../../../packages/swarmd/src/core/control/expiring-tokens.ts";
import { localPrincipal } from "../../../packages/swarmd/src/core/model/principal.ts";
import { provenanceOf } from "../../../packages/swarmd/src/core/users/issued.ts";
import { createLink, useLink } from "../../../packages/swarmd/src/core/users/links.ts";
import { logInWithToken } from "../../../packages/swarmd/src/core/users/login.ts";
import * as rules from "../../../packages/swarmd/src/core/users/login-rules.ts";
import * as users from "../../../packages/swarmd/src/core/users/users.ts";
import {
  AccessWorld,
  aStackService,
  aUser,
} from "../../../packages/swarmd/src/testing/access-world.ts";
import { aCluster, aTask, testEpoch } from "../../../packages/swarmd/src/testing/builders.ts";
import { callAs } from "./user-calls.ts";
import { Swarm } from "./user-swarm.ts";

const hash = (text: string) => createHash("sha256").update(text).digest("hex");
const newKey = () => randomBytes(32).toString("hex");
const issuer = "https://id.example.test";
const admin = { role: "admin" };
const dayMs = 86_400_000;

class Team extends AccessWorld {
  constructor() {
    super();
    this.add("cluster", aCluster());
  }

  who(keyId?: string) {
    return keyId ? authenticate(this.store.view(), keyId, testEpoch) : localPrincipal;
  }

  serve(handler, request, keyId?: string) {
    const { ids } = this.context;
    const context = { hash, ids, principal: this.who(keyId), randomBytes, wallNow: testEpoch };
    const result = this.write((tx) =>
      handler(request, tx, context, provenanceOf(tx, context.principal)),
    );
    if (result.ok) return result.value;
    throw new RpcError(result.code.toUpperCase().replace("-", "_"), result.message);
  }

  addKey(handler, name: string, by?: string, expiresAt?: object): string {
    const keyId = newKey();
    this.serve(
      handler,
      getCodec("AddUserRequest").create({ name, keyId, grant: admin, expiresAt }),
      by,
    );
    return keyId;
  }

  /** Returns the key that has logged in with the invitation. */
  invite(name: string, by: string): string {
    const [digest, keyId] = [newKey(), newKey()];
    this.serve(createLink, { name, digest, isInvitation: true }, by);
    this.serve(useLink, { digest, keyId });
    return keyId;
  }

  putRule(handler, name: string, grant: object, by?: string): void {
    const rule = { name, kind: "people", issuer, clientId: "c", claims: { groups: name }, grant };
    this.serve(handler, { rule: getCodec("LoginRule").create(rule) }, by);
  }

  logIn(sub: string, groups: string[]): string {
    const keyId = newKey();
    const nonce = `swarmkit:${aCluster().id}:${keyId}`;
    const claims = { iss: issuer, aud: "c", iat: testEpoch / 1000, nonce, sub, groups };
    this.serve(logInWithToken, { claims, keyId, rule: "", digest: hash });
    return keyId;
  }

  ctl(line: string, by?: string) {
    const handlers = {
      RevokeUser: (request) => this.serve(users.revokeUser, request, by),
      RemoveLoginRule: (request) => this.serve(rules.removeLoginRule, request, by),
      RevokeJoinToken: (request) => this.serve(tokens.revokeJoinToken, request, by),
    };
    return runSwarmctl(line, { handlers });
  }
}

test("--issued revokes exactly the access that descends from the user", async () => {
  const steps = fc.array(
    fc.tuple(fc.nat(), fc.constantFrom("user", "key", "rule", "token", "invitation")),
    {
      minLength: 4,
      maxLength: 14,
    },
  );
  await fc.assert(
    fc.property(steps, fc.boolean(), fc.boolean(), async (script, isLogin, listsFirst) => {
      const team = new Team();
      team.putRule(rules.addLoginRule, "ops", admin);
      const eve = isLogin ? team.logIn("eve", ["ops"]) : team.addKey(users.addUser, "eve");
      const keys = [
        { id: eve, isEves: true },
        { id: team.addKey(users.addUser, "ann"), isEves: false },
      ];
      const joins = [];
      for (const [index, [pick, kind]] of script.entries()) {
        const { id: by, isEves } = keys[pick % keys.length];
        const name = `n${index}`;
        if (kind === "user") keys.push({ id: team.addKey(users.addUser, name, by), isEves });
        else if (kind === "key")
          keys.push({ id: team.addKey(users.addUserKey, "ann", by), isEves });
        else if (kind === "invitation") keys.push({ id: team.invite("ann", by), isEves });
        else if (kind === "rule") {
          team.putRule(rules.addLoginRule, name, admin, by);
          keys.push({ id: team.logIn(name, [name]), isEves });
        } else {
          const request = { role: "manager", ttl: { seconds: 60, nanos: 0 }, uses: 1, labels: {} };
          joins.push({ id: team.serve(tokens.issueJoinToken, request, by).id, isEves });
        }
      }
      if (listsFirst && [...keys.slice(1), ...joins].some(({ isEves }) => isEves)) {
        const { stderr, stdout } = await team.ctl("user revoke eve");
        expect([stdout, stderr]).toEqual(["eve\n", expect.stringMatching(/--issued.*offboard/s)]);
        for (const { id, isEves } of joins) expect(stderr.includes(id)).toBe(isEves);
        for (const { id } of keys.slice(1)) expect(team.who(id).kind).toBe("user");
      }
      expect(await team.ctl("user revoke eve --issued")).toMatchObject({
        exitCode: 0,
        stdout: "eve\n",
      });
      for (const { id, isEves } of keys) expect(team.who(id).kind).toBe(isEves ? "guest" : "user");
      const listed = tokens.listJoinTokens(team.store.view(), { hash, wallNow: testEpoch }).tokens;
      for (const { id, isEves } of joins)
        expect(listed.find((it) => it.id === id).state).toBe(isEves ? "revoked" : "active");
    }),
    { numRuns: 30 },
  );
});

test("--issued does not lock out the caller", async () => {
  const team = new Team();
  const bob = team.addKey(users.addUser, "bob", team.addKey(users.addUser, "eve"));
  const ci = team.addKey(users.addUser, "ci", bob);
  expect((await team.ctl("user revoke eve --issued", bob)).stderr).toContain("kept user bob");
  expect([bob, ci].map((key) => team.who(key).kind)).toEqual(["user", "user"]);
});

test("a user's last key is a problem in the week around its expiry", () => {
  const team = new Team();
  team.addKey(users.addUser, "ci", undefined, { seconds: (testEpoch + 90 * dayMs) / 1000 });
  const count = (day: number) =>
    detectExpiringKeys({ state: team.store.view(), nowMs: testEpoch + day * dayMs }).length;
  expect([0, 82, 84, 91, 98].map(count)).toEqual([0, 0, 1, 1, 0]);
  team.addKey(users.addUserKey, "ci");
  expect(count(84)).toBe(0);
});

/** Tries each option of a deployer in a new swarm. */
async function probe(user, stack: string): Promise<boolean[]> {
  const world = new Team();
  const placement = { constraints: ["node.role==worker"] };
  const create = (name: string, init: object) =>
    world
      .as(user, "CreateService", {
        spec: aStackService(stack, name, { task: { placement }, ...init }),
      })
      .then(
        () => true,
        (error) => error.code !== "permission-denied",
      );
  const { service } = await world.asRoot("CreateService", {
    spec: aStackService(stack, "web", { task: { placement } }),
  });
  const status = { container: { containerId: "c1" } };
  world.add(
    "task",
    aTask({
      serviceId: service.id,
      nodeId: "n1",
      spec: service.spec.task,
      serviceAnnotations: service.spec.annotations,
      status,
    }),
  );
  const scope = { user, view: world.store.view() };
  const exec = { name: "POST containers/exec", nodeId: "n1", target: "c1", path: "" };
  return [
    await create("plain", {}),
    await create("anywhere", { task: {} }),
    await create("port", { endpoint: { ports: [{ publishedPort: 8080, targetPort: 80 }] } }),
    await create("route", {
      annotations: { labels: { "swarmkit.ts.routes": "a.example.com:80" } },
    }),
    decideEngineRequest(exec, scope).ok,
    oneOffRules.RunOneOff.deployer.check({ serviceId: service.id }, scope).length === 0,
  ];
}

test("in each stack, a person in two teams has the current rights of that stack's rule", async () => {
  const options = fc.record({
    exec: fc.boolean(),
    workersOnly: fc.boolean(),
    ports: fc.subarray(["8080"]),
    routes: fc.subarray(["a.example.com"]),
  });
  const stacks = ["bank", "shop"];
  await fc.assert(
    fc.property(
      fc.record({ bank: options, shop: options }),
      fc.constantFrom("", ...stacks),
      async (granted, removed) => {
        const team = new Team();
        const grantOf = (stack: string) => ({ role: "deployer", stacks: [stack] });
        for (const stack of stacks) team.putRule(rules.addLoginRule, stack, grantOf(stack));
        const key = team.logIn("ann", stacks);
        for (const stack of stacks)
          team.putRule(rules.updateLoginRule, stack, { ...grantOf(stack), ...granted[stack] });
        if (removed) team.serve(rules.removeLoginRule, { name: removed });
        for (const stack of stacks) {
          const { exec, ports, routes, workersOnly } = granted[stack];
          const rights = [true, !workersOnly, ports.length > 0, routes.length > 0, exec, exec];
          expect(await probe(team.who(key), stack)).toEqual(
            rights.map((it) => it && stack !== removed),
          );
        }
      },
    ),
    { numRuns: 30 },
  );
});

const viewer = aUser({ role: "viewer" });
const filesWith = (password: string, replicas = 1) => ({
  "pw.txt": password,
  "compose.yaml": `
services:
  db:
    image: db:1
    entrypoint: [run, ${password}]
    command: --requirepass ${password}
    environment: { PW: ${password} }
    healthcheck: { test: "ping -a ${password}" }
    labels: { app.password: ${password}, url: "db://app:${password}@db?user=app&password=${password}" }
    secrets: [pw]
    configs: [settings]
    deploy:
      replicas: ${replicas}
      labels: { traefik.http.middlewares.a.basicauth.users: ${password} }
secrets: { pw: { file: pw.txt } }
configs: { settings: { file: pw.txt } }
`,
});

async function deployTwice(): Promise<Swarm> {
  const swarm = new Swarm();
  for (const password of ["hush1", "hush2"])
    await swarm.ctl("stack deploy -c compose.yaml shop", filesWith(password));
  return swarm;
}

/** Every request passes the manager's rules. The key expires in a minute. */
async function runAsViewer({ swarm }: Swarm, line: string, files = {}) {
  const requests = [];
  const keys = [
    { origin: "added", expiresAt: { seconds: Math.floor(swarm.now / 1000) + 60, nanos: 0 } },
  ];
  const call = async (name, request) => {
    requests.push([name, request]);
    return name === "WhoAmI"
      ? { user: { name: "ci", grant: viewer, keys } }
      : await callAs(swarm, viewer, name, request);
  };
  const { exitCode, stderr, stdout } = await runSwarmctl(line, {
    environment: {
      SWARM_CREDENTIAL: formatCredential({
        key: createUserKey(),
        addresses: ["manager.test:4243"],
        ca: "",
      }),
    },
    files: new Map(
      Object.entries(files).map(([name, text]) => [`/shop/${name}`, Buffer.from(text)]),
    ),
    world: { connect: async () => ({ call, close: () => undefined }), now: () => swarm.now },
  });
  return { exitCode, requests, stderr, stdout };
}

test("a viewer reads no password, and no filter confirms one", async () => {
  const { swarm } = await deployTwice();
  const decode = (_, value) =>
    value instanceof Uint8Array || value?.type === "Buffer" ? Buffer.from(value).toString() : value;
  const read = async (user, name, request = {}) =>
    JSON.stringify(await callAs(swarm, user, name, request), decode);
  for (const name of ["ListServices", "ListTasks", "ListResources"]) {
    const request = name === "ListResources" ? { kind: "swarmkit.ts.revision" } : {};
    expect(await read(aUser(admin), name, request), name).toContain("hush");
    expect(await read(viewer, name, request), name).not.toContain("hush");
  }
  const filters = { labels: { "traefik.http.middlewares.a.basicauth.users": "hush2" } };
  expect(await read(viewer, "ListServices", { filters })).not.toContain("shop_db");
});

test("a viewer reads no command from an engine", () => {
  const Labels = {
    "swarmkit.ts.pod": "hush",
    "swarmkit.ts.backup-command": "hush",
    "swarmkit.ts.pre-deploy": "hush",
  };
  const body = JSON.stringify([
    { Command: "hush", Labels, ProcessConfig: { arguments: ["hush"] } },
  ]);
  for (const name of ["GET containers/json", "GET system/df", "GET exec/json"]) {
    const { value } = decideEngineRequest(
      { name, target: "", isFromRoute: true },
      { user: viewer },
    );
    expect(value.show(body)).not.toContain("hush");
  }
  const event = viewersRedaction.event({ action: "exec_start: ping hush", attributes: Labels });
  expect(JSON.stringify(event)).not.toContain("hush");
});

test.each(["diff", "deploy --dry-run"])(
  "a viewer's 'stack %s' is the same for a right and a wrong guess",
  async (verb) => {
    const swarm = await deployTwice();
    const line = `stack ${verb} --prune -c compose.yaml shop`;
    const right = await runAsViewer(swarm, line, filesWith("hush2"));
    expect(right.stdout, right.stderr).toMatch(
      /^Stack shop has no changes that a viewer can see\nNot compared: .*\n$/,
    );
    expect(right).toMatchObject({
      exitCode: 0,
      stderr: expect.stringContaining("your key expires"),
    });
    expect(await runAsViewer(swarm, line, filesWith("wrong"))).toEqual(right);
    const scaled = await runAsViewer(swarm, line, filesWith("wrong", 2));
    expect(scaled.stdout, scaled.stderr).toMatch(
      /^~ service shop_db +deploy.replicas 1 → 2\nNot compared/,
    );
  },
);
