// A small swarm with an added user, a person who is logged in, and two login rules.
import { testNowMs } from "./builders.ts";
import type { Handlers } from "./fake-client.ts";

const inHours = (hours: number) => ({ seconds: testNowMs / 1000 + hours * 3600, nanos: 0 });
const aKey = (digit: string, origin: string, hours: number) => ({
  id: digit.repeat(64),
  origin,
  createdAt: inHours(-1),
  expiresAt: inHours(hours),
  isExpired: hours <= 0,
});
const grant = {
  role: "deployer",
  stacks: ["shop"],
  exec: true,
  routes: ["shop.example.com"],
  ports: ["8080"],
};
const ci = {
  name: "ci",
  grant,
  keys: [aKey("a", "added", 90 * 24), aKey("b", "added", 0)],
  version: 7,
};
const ann = {
  name: "ann@example.com#3f9a1c2b7d4e",
  grant: { role: "admin" },
  rule: "ops",
  keys: [aKey("c", "login", 11)],
};
const ops = {
  name: "ops",
  kind: "people",
  issuer: "https://id.example.com",
  clientId: "swarm",
  claims: { groups: "ops" },
  grant: ann.grant,
};
const claims = { project_id: "4711", ref_path: "refs/heads/main" };
const pipeline = {
  name: "shop-ci",
  kind: "gitlab",
  issuer: "https://gitlab.com",
  claims,
  allowBearerTokens: true,
  grant,
};
const audience = "swarmkit:nhj0s0crsybju26fxdjo18x7f";

export const smallTeam: Handlers = {
  ListManagers: () => ({ rootCertificate: "PEM", managers: [{ usersAddress: "10.0.0.1:4243" }] }),
  CreateLoginLink: () => ({
    token: "TOKEN",
    name: "ci",
    expiresAt: inHours(1 / 6),
    webOrigin: "https://ops.example.com",
  }),
  GetGateway: () => ({ serviceId: "gateway" }),
  ListServices: () => ({}),
  AddUser: () => ({ user: ci }),
  AddUserKey: () => ({ user: ci }),
  UpdateUser: () => ({ user: ci }),
  ListUsers: ({ name }) => ({ users: name ? [ci] : [ann, ci] }),
  RevokeUser: () => ({ name: ann.name, rules: [ann.rule] }),
  PlanOffboarding: () => ({
    name: "eve",
    items: [{ item: { kind: "receiver", name: "phone", createdBy: "eve" } }],
    itemCount: 1,
    steps: [{ kind: "access", state: "due", summary: "Revoke the access of eve" }],
    advice: [{ text: "Review what eve has changed.", commands: ["swarmctl audit"] }],
  }),
  WhoAmI: () => ({ user: ann }),
  AddLoginRule: () => ({ rule: pipeline, audience }),
  UpdateLoginRule: () => ({ rule: pipeline, audience }),
  ListLoginRules: () => ({ rules: [ops, pipeline], audience }),
  RemoveLoginRule: () => ({}),
  ListNodes: () => ({ nodes: [{ role: "MANAGER", description: { hostname: "older" } }] }),
  RevokeJoinToken: ({ id }) => ({ id }),
  ListJoinTokens: () => ({
    tokens: [
      {
        id: "3f9a1c07be52",
        role: "worker",
        state: "active",
        expiresAt: { seconds: 2_000_000_000 },
        uses: 3,
        used: 1,
        nodeId: "sjztx4q0f6opb1k2m9w7c5d3e",
        labels: { zone: "a" },
      },
    ],
  }),
  CreateNodeGroup: () => ({}),
  ScaleNodeGroup: () => ({}),
  RemoveNodeGroup: () => ({}),
  ListNodeGroups: () => ({
    groups: [
      {
        name: "web",
        provider: "cloud",
        min: 1,
        max: 3,
        state: "stable",
        machines: [{ name: "web-k2m9w7c5", state: "ready" }],
      },
    ],
  }),
  AddReceiver: () => ({}),
  RemoveReceiver: () => ({}),
  TestReceiver: () => ({}),
  ListReceivers: () => ({
    receivers: [
      {
        name: "team",
        format: "slack",
        delay: { seconds: 30 },
        state: "failing",
        error: "HTTP status 503",
        openProblems: 1,
        queuedMessages: 2,
      },
      { name: "watchdog", format: "heartbeat", interval: { seconds: 60 }, state: "ok" },
    ],
  }),
};
