// The page's actions on people and receivers, against the leader's own handlers.
import { expect, test } from "vitest";
import { statusRecords } from "../../../packages/spec/src/backups/index.ts";
import { RpcError } from "../../../packages/swarmctl/src/client/rpc-error.ts";
import { withCommands } from "../../../packages/swarmctl/src/commands/with-session.ts";
import type { CommandContext } from "../../../packages/swarmctl/src/operations/command/context.ts";
import { fakeClient } from "../../../packages/swarmctl/src/testing/fake-client.ts";
import { applyAction, planAction } from "../../../packages/swarmctl/src/ui/session/actions.ts";
import { adminHandlers } from "../../../packages/swarmctl/src/ui/session/admin-queries.ts";
import type { Action } from "../../../packages/swarmctl/src/view-model/actions.ts";
import { newReceiver } from "../../../packages/swarmctl/src/view-model/areas/admin.ts";
import { type Step, stepsOf } from "../../../packages/swarmctl/src/view-model/steps.ts";
import { listResources } from "../../../packages/swarmd/src/core/control/resources.ts";
import { succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import * as receivers from "../../../packages/swarmd/src/core/notify/receivers.ts";
import * as removals from "../../../packages/swarmd/src/core/offboarding/offboard.ts";
import { changeRecord } from "../../../packages/swarmd/src/core/records/records.ts";
import { createLink } from "../../../packages/swarmd/src/core/users/links.ts";
import { logOut } from "../../../packages/swarmd/src/core/users/login.ts";
import * as users from "../../../packages/swarmd/src/core/users/users.ts";
import { testEpoch } from "../../../packages/swarmd/src/testing/builders.ts";
import { newKey, Swarm } from "./offboarding-swarm.ts";

const origin = "https://ops.example.test";
const rights = { role: "deployer", stacks: ["shop"], exec: true };
const invitation = { kind: "invite", name: "Alice", ...rights, isByLink: true } as const;
const web = {
  spec: {
    annotations: { name: "swarmkit-web" },
    task: { container: { env: [`SWARM_WEB_ORIGIN=${origin}`] } },
  },
};

/** The token of the latest link. */
let token = "";

/** A page whose user has the key `by`. `more` replaces handlers. */
function open(swarm: Swarm, more: object = {}, by?: string) {
  const served = {
    AddUser: users.addUser,
    ListUsers: users.listUsers,
    UpdateUser: users.updateUser,
    RevokeUser: users.revokeUser,
    WhoAmI: users.whoAmI,
    PlanOffboarding: removals.planOffboarding,
    OffboardUser: removals.offboardUser,
    AddReceiver: receivers.addReceiver,
    ListReceivers: receivers.listReceivers,
    RemoveReceiver: receivers.removeReceiver,
    ListResources: listResources,
    CreateLoginLink(request: { name: string }, tx: never, context: never) {
      token = newKey();
      const link = createLink({ ...request, digest: token }, tx, context);
      return link.ok ? succeed({ ...link.value, token, webOrigin: origin }) : link;
    },
  };
  const handlers = Object.entries(served).map(([name, handler]) => [
    name,
    (request: object) => swarm.serve(handler, request, by),
  ]);
  const client = fakeClient({
    ...Object.fromEntries(handlers),
    ListManagers: () => ({ managers: [{ usersAddress: "192.0.2.1:4243" }] }),
    ListNodes: () => ({}),
    ListServices: () => ({ services: [web] }),
    GetGateway: () => ({ serviceId: "gateway" }),
    ...more,
  });
  const context = withCommands({
    client,
    signal: new AbortController().signal,
    now: () => testEpoch,
    findPlace: () => ({ address: by && "192.0.2.1:4243" }),
    contexts: {},
    hosts: {},
  } as unknown as CommandContext);
  const plan = (action: Action) => planAction(context, action);
  const run = async (action: Action) => {
    const [planned, steps] = [await plan(action), [] as Step[]];
    const { verdict } = await applyAction(
      context,
      action,
      planned.basis,
      (it) => void steps.push(it),
    );
    return { planned, steps, verdict };
  };
  return { context, plan, run };
}

const logIn = (swarm: Swarm): string => swarm.useLink(token);
const listUsers = (swarm: Swarm) => swarm.serve(users.listUsers, { name: "" }).users;

test("an invitation gives a link with the chosen rights, and no other access", async () => {
  const swarm = new Swarm();
  const { steps, verdict } = await open(swarm).run(invitation);
  expect(verdict.copy?.value).toMatch(new RegExp(`^${origin}/#.*${token}$`));
  expect(steps).toEqual([]);
  expect(listUsers(swarm)).toMatchObject([{ name: "alice", keys: [{ origin: "unused-link" }] }]);
  expect(swarm.who(logIn(swarm))).toMatchObject({ name: "alice", ...rights });
});

test.each([
  ["the web UI is disabled", { ListServices: () => ({}) }],
  ["no manager accepts connections from users", { ListManagers: () => ({}) }],
])("the plan of an invitation says that %s", async (why, more) => {
  await expect(open(new Swarm(), more).plan(invitation)).rejects.toThrow(why);
});

test("an invitation never gives out the access of an existing user", async () => {
  const swarm = new Swarm();
  swarm.addUser("alice");
  await expect(open(swarm).plan(invitation)).rejects.toThrow("a user with this name exists");
  // Someone else adds the user after the last check.
  await expect(open(swarm, { ListUsers: () => ({}) }).run(invitation)).rejects.toThrow("exists");
  expect(() => logIn(swarm)).toThrow("the link has been used");
});

test("an invitation that fails halfway says what exists", async () => {
  const swarm = new Swarm();
  const CreateLoginLink = () => {
    throw new RpcError("INTERNAL", "the connection was cut");
  };
  await expect(open(swarm, { CreateLoginLink }).run(invitation)).rejects.toThrow(
    "alice was added, but cannot log in yet",
  );
  await open(swarm).run({ kind: "login-link", name: "alice" });
  expect(swarm.who(logIn(swarm))).toMatchObject({ name: "alice" });
});

test("a login from a link invites a colleague, whose link outlives that login", async () => {
  const swarm = new Swarm();
  await open(swarm).run({ ...invitation, name: "olga", role: "admin", stacks: [], exec: false });
  const olga = logIn(swarm);
  const { planned } = await open(swarm, {}, olga).run(invitation);
  expect(JSON.stringify(planned)).toContain("within 24 hours");
  swarm.serve(logOut, {}, olga);
  expect(swarm.who(logIn(swarm))).toMatchObject({ name: "alice", ...rights });
});

test("with an earlier manager, the plan says what an ordinary link can do", async () => {
  const swarm = new Swarm();
  const more = {
    ListNodes: () => ({ nodes: [{ role: "MANAGER", description: { hostname: "old" } }] }),
  };
  const admin = { ...invitation, name: "olga", role: "admin", stacks: [], exec: false };
  const { planned } = await open(swarm, more, swarm.addUser("eve")).run(admin);
  expect(JSON.stringify(planned)).toMatch(/invitations: old.*ends with your own key/);
  expect(JSON.stringify(planned)).toContain("within 10 minutes");
  const page = open(swarm, more, logIn(swarm));
  await expect(page.plan(invitation)).rejects.toThrow("you have logged in with a link");
  const { verdict } = await page.run({ ...invitation, isByLink: false });
  expect(verdict.copy?.label).toBe("Credential");
});

test("a leader that ignores the invitation is reported with the link", async () => {
  const expiresAt = { seconds: testEpoch / 1000 + 600 };
  const CreateLoginLink = () => ({ name: "alice", token: "t", webOrigin: origin, expiresAt });
  const { steps, verdict } = await open(new Swarm(), { CreateLoginLink }).run(invitation);
  expect(verdict.text).toContain("10 minutes");
  expect(stepsOf(steps, "warning")).toMatchObject([
    { text: expect.stringContaining("ordinary link") },
  ]);
});

test("a change of role keeps the rights that the page does not show", async () => {
  const swarm = new Swarm();
  swarm.addUser("ci", undefined, { ...rights, ports: ["8080"] });
  const change = {
    kind: "change-role",
    name: "ci",
    ...rights,
    stacks: ["blog"],
    exec: false,
  } as const;
  const { planned } = await open(swarm).run(change);
  expect(planned.command).toMatch(/--stack-add blog --stack-rm shop '?--exec=false'? ci$/);
  expect(listUsers(swarm)[0].grant).toMatchObject({
    stacks: ["blog"],
    exec: false,
    ports: ["8080"],
  });
});

test("a removal shows what the person has issued first, and leaves the CA and the backups alone", async () => {
  const swarm = new Swarm();
  const eve = swarm.addUser("eve");
  swarm.addReceiver("team");
  swarm.addReceiver("private", eve);
  swarm.enableBackups("first");
  const { context, plan, run } = open(swarm);
  const removal = { kind: "offboard", name: "eve", keep: [] } as const;
  const { basis } = await plan(removal);
  swarm.addUser("spare", eve);
  await expect(applyAction(context, removal, basis, undefined)).rejects.toThrow(
    "nothing was changed",
  );
  const { planned, verdict } = await run(removal);
  const types = stepsOf(planned.steps, "change").map(({ type }) => type);
  expect(types.toSorted()).toEqual(["key", "receiver", "user", "user"]);
  expect(verdict).toMatchObject({ tone: "warning", text: expect.stringContaining("unfinished") });
  expect([listUsers(swarm), swarm.rotations]).toEqual([[], 0]);
  const { chores } = await adminHandlers.removal(context, { name: "eve" }, undefined);
  expect(chores[0]?.commands).toEqual(["swarmctl user offboard eve"]);
  expect((await swarm.ctl("eve --yes")).stderr).toContain("Done: Rotate the root CA");
});

test("a receiver's URL is in no plan, result or error", async () => {
  const swarm = new Swarm();
  const { context, plan, run } = open(swarm);
  const url = "https://user:hidden@hook.example.test/hidden";
  const action = { ...newReceiver, name: "chat", url } as Action;
  const added = await run(action);
  const errors = await Promise.all(
    [run(action), plan({ ...action, name: url } as Action)].map((it) => it.then(() => "", String)),
  );
  expect(errors).not.toContain("");
  const listed = await adminHandlers.receivers(context, {}, undefined);
  expect(listed.rows).toMatchObject([{ name: "chat", createdBy: "root", state: "new" }]);
  expect(JSON.stringify([added, errors, listed])).not.toContain("hidden");
});

test("the setup tells missing, failing, done and unreadable steps apart", async () => {
  const swarm = new Swarm();
  const read = async (more: object) => {
    const states = await adminHandlers.setup(open(swarm, more).context, {}, undefined);
    return Object.values(states).map(({ state }) => state);
  };
  expect(await read({ GetGateway: () => ({}) })).toEqual(["missing", "missing", "missing"]);
  expect(await read({ ListTasks: () => ({}) })).toEqual(["failing", "missing", "missing"]);
  swarm.addReceiver("chat");
  const ListTasks = () => ({ tasks: [{ status: { state: "RUNNING" } }] });
  expect(await read({ ListTasks })).toEqual(["done", "missing", "done"]);
  const GetGateway = () => ({ serviceId: "id", certificates: [{ inUse: true, problem: "DNS" }] });
  const ListReceivers = () => ({ receivers: [{ state: "failing" }] });
  expect(await read({ ListTasks, GetGateway, ListReceivers, ListResources: undefined })).toEqual([
    "failing",
    "unknown",
    "failing",
  ]);
});

test("the setup follows the state of enabled backups", async () => {
  const swarm = new Swarm();
  swarm.enableBackups("a");
  const read = async (status: object) => {
    swarm.change((tx) =>
      changeRecord(tx, statusRecords, "@swarm", { schedule: "@daily", ...status }),
    );
    const { context } = open(swarm, { ListServices: () => ({}), ListTasks: () => ({}) });
    return (await adminHandlers.setup({ ...context, nowMs: testEpoch }, {}, undefined)).backups;
  };
  const starting = { state: "unfinished", detail: "The first backups have not finished yet." };
  expect([await read({ schedule: "" }), await read({})]).toEqual([starting, starting]);
  expect(await read({ backupId: "b" })).toMatchObject({ state: "done" });
  const failing = { state: "failing", detail: "Check the backups of the swarm (failed)." };
  expect(await read({ error: "disk full" })).toEqual(failing);
});

test("the removal of the last receiver of problems warns first", async () => {
  const swarm = new Swarm();
  for (const name of ["chat", "phone"]) swarm.addReceiver(name);
  const remove = async (name: string) =>
    stepsOf((await open(swarm).run({ kind: "remove-receiver", name })).planned.steps, "warning");
  expect([await remove("chat"), await remove("phone")]).toMatchObject([
    [],
    [{ text: "no other receiver is notified of problems" }],
  ]);
  await expect(open(swarm).plan({ kind: "remove-receiver", name: "chat" })).rejects.toThrow(
    "not found",
  );
});

test("the plan of a secret refuses an invalid name", async () => {
  const action = { kind: "create-secret", name: "<b>", stack: "", data: "x" } as const;
  await expect(open(new Swarm()).plan(action)).rejects.toThrow("invalid name");
});
