// `user offboard` against the leader's handlers. Only the CA's signatures, restic and the web UI's tasks are simulated.

import { randomBytes } from "node:crypto";
import { expect, test } from "vitest";
import { getCodec } from "../../../packages/proto/src/index.ts";
import { formatKit, statusRecords } from "../../../packages/spec/src/backups/index.ts";
import { parseLoan, toLoanClaim } from "../../../packages/spec/src/loans/index.ts";
import { detectOffboardings } from "../../../packages/spec/src/problems/detect/detect-offboardings.ts";
import { claimKey, claimRecords } from "../../../packages/spec/src/records/index.ts";
import { runSwarmctl } from "../../../packages/swarmctl/src/testing/run-swarmctl.ts";
import * as status from "../../../packages/swarmd/src/core/backups/backup-status.ts";
import { explainLocked } from "../../../packages/swarmd/src/core/backups/other-swarms.ts";
import * as repository from "../../../packages/swarmd/src/core/backups/repository.ts";
import { toManagerKey } from "../../../packages/swarmd/src/core/model/unlock-key.ts";
import { listReceivers } from "../../../packages/swarmd/src/core/notify/receivers.ts";
import { putRecord } from "../../../packages/swarmd/src/core/records/records.ts";
import { createLink, useLink } from "../../../packages/swarmd/src/core/users/links.ts";
import * as users from "../../../packages/swarmd/src/core/users/users.ts";
import {
  aNode,
  aService,
  aTask,
  testEpoch,
} from "../../../packages/swarmd/src/testing/builders.ts";
import { newKey, newRotation, Swarm } from "./offboarding-swarm.ts";

const oldKitFile = "old-recovery-kit-a.txt";

/** Eve has issued a chain of access, and Ann has nothing to do with her. */
function aTeam() {
  const swarm = new Swarm();
  const [eve, ann] = [swarm.addUser("eve"), swarm.addUser("ann")];
  const friend = swarm.addUser("friend", eve);
  swarm.addRule("guests", friend);
  const guest = swarm.logIn("guest", "guests");
  swarm.addReceiver("phone", guest);
  swarm.addReceiver("team", ann);
  const invited = swarm.useLink(swarm.invite("ann", guest));
  const revoked = [
    eve,
    friend,
    guest,
    invited,
    swarm.addKey("ann", eve),
    swarm.addKey("ann", invited),
  ];
  return { swarm, ann, eve, revoked, kit: swarm.enableBackups("a") };
}

test("the plan comes first, and changes nothing without consent", async () => {
  const { swarm } = aTeam();
  const before = JSON.stringify([swarm.cluster, swarm.view.find("resource", { by: "all" })]);
  for (const [line, answer, exitCode] of [
    ["eve --dry-run", true, 0],
    ["eve", false, 1],
    ["eve", undefined, 1],
  ]) {
    const run = await swarm.ctl(line, { answer });
    expect(run).toMatchObject({
      exitCode,
      stdout: expect.stringMatching(/revoke +receiver phone/),
    });
    expect(run.stdout).not.toMatch(/revoke +receiver team/);
  }
  for (const line of ["eev -y", "eve -y --keep freind", "root -y --admin", "eve --forget"])
    expect((await swarm.ctl(line)).exitCode, line).not.toBe(0);
  expect(JSON.stringify([swarm.cluster, swarm.view.find("resource", { by: "all" })])).toBe(before);
});

test("a removal that is cut at any request ends like one that is not", async () => {
  for (let cut = 0, wasCut = true; wasCut; cut += 1) {
    const { ann: by, kit, revoked, swarm } = aTeam();
    const first = await swarm.ctl("eve -y", { by, cut });
    wasCut = first.stderr.includes("was cut");
    const second = await swarm.ctl("eve -y", { by });
    for (const run of [first, second]) {
      expect(run.exitCode).not.toBe(0);
      expect(run.stdout).not.toContain("Removed");
    }
    expect(second.stdout).toContain("swarmctl backup enable NEW_LOCATION");
    expect(swarm.problems).toBe(1);
    const { RESTIC_PASSWORD: password } = swarm.enableBackups("b");
    expect(await swarm.ctl("eve -y", { by })).toMatchObject({ exitCode: 0 });
    expect((await swarm.ctl("eve", { by })).stdout).toMatch(/Removed eve\n$/);

    expect([swarm.rotations, swarm.problems]).toEqual([1, 0]);
    expect(revoked.map((key) => swarm.who(key).kind)).toEqual(revoked.map(() => "guest"));
    expect(listReceivers({}, swarm.view).value.receivers).toMatchObject([{ createdBy: "ann" }]);
    expect(Buffer.from(swarm.files.get(oldKitFile)).toString()).toBe(formatKit(kit));
    const readable = swarm.saved.filter((it) => it.password === kit.RESTIC_PASSWORD);
    const leaked = readable.flatMap(({ secrets }) => secrets);
    expect([...swarm.secrets, password].filter((it) => leaked.includes(it))).toEqual([]);
  }
});

test("backups stay enabled unless their kit is saved", async () => {
  const { swarm } = aTeam();
  swarm.files.set(oldKitFile, Buffer.from("something else"));
  expect((await swarm.ctl("eve -y")).stderr).toContain("--old-kit");
  expect([repository.findKit(swarm.view).ok, swarm.rotations]).toEqual([true, 0]);
  await swarm.ctl("eve -y --old-kit other.txt");
  expect([repository.findKit(swarm.view).ok, swarm.rotations]).toEqual([false, 1]);
});

test.each(["location", "password"])(
  "backups with the old %s start the rotations over",
  async (old) => {
    const { kit, swarm } = aTeam();
    await swarm.ctl("eve -y");
    if (old === "location")
      swarm.enableBackups("a", { RESTIC_PASSWORD: "added with restic key add" });
    else swarm.enableBackups("b", { RESTIC_PASSWORD: kit.RESTIC_PASSWORD });
    const leaked = swarm.saved.flatMap(({ secrets }) => secrets);
    expect(await swarm.ctl("eve -y --old-kit second.txt")).toMatchObject({ exitCode: 1 });
    const { RESTIC_PASSWORD: password } = swarm.enableBackups("c");
    expect([...swarm.secrets, password].filter((it) => leaked.includes(it))).toEqual([]);
  },
);

test.each(["a", "c"])("a finished removal reopens when %s gets the old password", async (name) => {
  const { kit, swarm } = aTeam();
  await swarm.ctl("eve -y");
  const { RESTIC_PASSWORD } = swarm.enableBackups("b");
  await swarm.ctl("eve -y");
  swarm.enableBackups("b");
  expect(swarm.problems).toBe(0);
  const more = {
    EnableBackups: ({ exposesKeys }) => ({
      variables: swarm.enableBackups(name, kit, exposesKeys),
    }),
  };
  const enable = (flags = "") => swarm.ctl(`/${name} ${flags}`, { command: "backup enable", more });
  expect((await enable()).stderr).toContain("eve could know this repository's key");
  expect([swarm.problems, repository.findRepository(swarm.view).id]).toEqual([0, "b"]);
  const { stderr } = await enable("--expose-keys");
  expect(stderr).toMatch(/Warning: eve, who has been removed.*run 'swarmctl user offboard eve'/s);
  expect(stderr).not.toMatch(/earlier kits|set the labels/);
  expect(JSON.stringify(detectOffboardings({ state: swarm.view }))).toContain("read the backups");
  // Going back does not take the keys out of that backup.
  swarm.enableBackups("b", { RESTIC_PASSWORD });
  expect((await swarm.ctl("eve -y")).stdout).toContain("--output new-recovery-kit-b.txt");
  expect(swarm.rotations).toBe(2);
  expect(explainLocked(swarm.view, "wrong password")).toMatch(/retired.*choose a new location/);
});

test("the backups go on until a receiver can report that they have stopped", async () => {
  const swarm = new Swarm();
  const eve = swarm.addUser("eve");
  swarm.addReceiver("phone", eve);
  swarm.enableBackups("a");
  expect((await swarm.ctl("eve --dry-run")).stdout).toMatch(/you +Add a receiver/);
  expect((await swarm.ctl("eve -y")).stdout).toContain("swarmctl notify add");
  expect([swarm.who(eve).kind, repository.findKit(swarm.view).ok]).toEqual(["guest", true]);
  swarm.addReceiver("team");
  await swarm.ctl("eve -y");
  expect([swarm.rotations, repository.findKit(swarm.view).ok]).toEqual([1, false]);
});

test("secrets from the time when the old CA was valid do not count", async () => {
  const { swarm } = aTeam();
  const spec = { ...swarm.cluster.spec, encryptionConfig: { autoLockManagers: true } };
  const rotateKey = () => swarm.changeCluster({ unlockKeys: [toManagerKey(randomBytes(32))] });
  const down = { role: "MANAGER", description: { hostname: "host-2" }, status: { state: "DOWN" } };
  swarm.changeCluster({ spec });
  rotateKey();
  swarm.add("node", aNode({ id: "n1", ...down }));
  const { stdout } = await swarm.ctl("eve -y");
  expect(stdout).toContain("Nothing is backed up meanwhile");
  expect(stdout).not.toMatch(/--rotate|backup enable/);
  rotateKey();
  const early = swarm.enableBackups("b");
  await swarm.ctl("eve -y");
  expect(repository.findKit(swarm.view).ok).toBe(true);

  swarm.change((tx) => tx.remove("node", "n1"));
  expect((await swarm.ctl("eve -y")).stdout).toMatch(/--rotate.*backup enable/s);
  expect(swarm.enableBackups("c").RESTIC_PASSWORD).not.toBe(early.RESTIC_PASSWORD);
  swarm.add("node", aNode({ id: "n2", ...down }));
  expect((await swarm.ctl("eve -y")).stdout).toContain("First start host-2");
  rotateKey();
  expect((await swarm.ctl("eve -y")).stdout).toMatch(/unlock-key-file.*Removed eve/s);
  // A password that was added to the first repository opens the same master key.
  expect(() => swarm.enableBackups("a", { RESTIC_PASSWORD: "added" }, false)).toThrow("eve could");
});

test.each(["before", "during"])(
  "the plan shows what a temporary location repeats, if the CA is replaced %s the run",
  async (when) => {
    const { swarm } = aTeam();
    swarm.add("node", aNode({ id: "n1", status: { state: "DOWN" } }));
    await swarm.ctl("eve -y");
    swarm.enableBackups("b");
    swarm.change((tx) => tx.remove("node", "n1"));
    if (when === "before") swarm.settle();
    const { stderr, stdout } = await swarm.ctl("eve -y");
    expect(stdout).toMatch(/swarm +Save.*temporary.*\n +swarm +Rotate both.*\n +swarm +Rotate the/);
    expect(stderr).toMatch(/Done: Save.*Done: Rotate both.*Done: Rotate the root/s);
    expect([swarm.rotations, repository.findKit(swarm.view).ok]).toEqual([2, false]);
  },
);

test("the plan names the administrators and the loans that stay", async () => {
  const { eve, swarm } = aTeam();
  swarm.addUser("carl", undefined, { role: "viewer" });
  const promotion = { name: "carl", grant: { role: "admin" } };
  swarm.serve(users.updateUser, getCodec("UpdateUserRequest").create(promotion), eve);
  const claim = toLoanClaim({ ...parseLoan("mount/@all:/srv/x").value, stack: "blog", nodeId: "" });
  swarm.change((tx) => putRecord(tx, claimRecords, claimKey(claim), claim));
  expect((await swarm.ctl("eve --dry-run")).stdout).toMatch(
    /keep the admin role.*: ann, carl\. .*Steps:.*blog mount\/@all:\/srv\/x/s,
  );
});

test("the replacement of a kept key has its lifetime", async () => {
  const swarm = new Swarm();
  const expiresAt = { seconds: testEpoch / 1000 + 365 * 86_400 + 1 };
  const ci = { name: "ci", keyId: newKey(), grant: { role: "viewer" }, expiresAt };
  swarm.serve(users.addUser, getCodec("AddUserRequest").create(ci), swarm.addUser("eve"));
  expect((await swarm.ctl("eve -y --keep ci")).stdout).toContain("add-key ci --expires 365d >");
});

test("a service without a backup in the new repository is not a success", async () => {
  const { swarm } = aTeam();
  await swarm.ctl("eve -y");
  swarm.enableBackups("b");
  const db = { ...status.findStatus(swarm.view, "db"), schedule: "@daily", repositoryId: "b" };
  swarm.change((tx) => putRecord(tx, statusRecords, "db", { ...db, error: "disk full" }));
  expect(await swarm.ctl("eve -y")).toMatchObject({
    exitCode: 1,
    stdout: expect.stringContaining("swarmctl backup run db"),
  });
});

test("the caller keeps their access, and the rotations wait for a key that Eve never had", async () => {
  const swarm = new Swarm();
  const eve = swarm.addUser("eve");
  const [bob, ci] = [swarm.addUser("bob", eve), swarm.addUser("ci", eve, { role: "viewer" })];
  const [spare, carol] = [swarm.addKey("bob", eve), swarm.addUser("carol", bob)];
  const first = await swarm.ctl("eve -y --keep ci", { by: bob });
  expect(first.stdout).toContain(`swarmctl user revoke bob --key ${bob.slice(0, 12)}`);
  expect([first.exitCode, swarm.rotations, swarm.who(spare).kind]).toEqual([1, 0, "guest"]);

  const next = swarm.addKey("bob", bob);
  swarm.serve(users.revokeUser, { name: "bob", keyId: bob }, next);
  const second = await swarm.ctl("eve -y", { by: next });
  expect([second.exitCode, swarm.rotations, swarm.who(ci).kind]).toEqual([1, 1, "user"]);

  const nextCi = swarm.addKey("ci", next);
  swarm.serve(users.revokeUser, { name: "ci", keyId: ci }, next);
  expect(await swarm.ctl("eve -y", { by: next })).toMatchObject({ exitCode: 0 });
  for (const key of [next, nextCi, carol]) expect(swarm.who(key).kind).toBe("user");
});

test("nobody can remove the person that their own access depends on", async () => {
  const { eve, swarm } = aTeam();
  const linked = newKey();
  swarm.serve(createLink, { name: "ann", digest: "d" }, eve);
  swarm.serve(useLink, { digest: "d", keyId: linked });
  for (const by of [eve, linked]) {
    expect((await swarm.ctl("eve -y", { by })).stderr).toContain("your own access depends on eve");
    expect(swarm.who(by).kind).toBe("user");
  }
});

test.each([
  ["user offboard", "eve -y"],
  ["user revoke", "eve --issued"],
])("%s ends invitations and their logins, also indirect ones", async (command, line) => {
  const swarm = new Swarm();
  const [eve, ann] = [swarm.addUser("eve"), swarm.addUser("ann")];
  const first = swarm.useLink(swarm.invite("ann", eve));
  const second = swarm.useLink(swarm.invite("ann", first));
  const [unused, unrelated] = [swarm.invite("ann", second), swarm.invite("ann", ann)];
  const { exitCode, stderr, stdout } = await swarm.ctl(line, { command });
  expect([exitCode, stdout + stderr]).toEqual([
    0,
    expect.stringMatching(/invitation link-\w+ for ann/),
  ]);
  expect([first, second, ann].map((key) => swarm.who(key).kind)).toEqual([
    "guest",
    "guest",
    "user",
  ]);
  expect(() => swarm.useLink(unused)).toThrow("has been revoked");
  swarm.useLink(unrelated);
});

test("a kept user loses an unused invitation, and the rotations wait for an invited login", async () => {
  const swarm = new Swarm();
  const eve = swarm.addUser("eve");
  swarm.serve(users.revokeUser, { name: "bob", keyId: swarm.addUser("bob", eve) });
  const [login, unused] = [swarm.useLink(swarm.invite("bob", eve)), swarm.invite("bob", eve)];
  const { stdout } = await swarm.ctl("eve -y --keep bob", { by: login });
  expect(stdout).toContain("swarmctl web link --invite --user bob");
  expect(() => swarm.useLink(unused)).toThrow("has been revoked");
  expect(swarm.rotations).toBe(0);
  const next = swarm.useLink(swarm.invite("bob", login));
  swarm.serve(users.revokeUser, { name: "bob", keyId: login }, next);
  expect([(await swarm.ctl("eve -y", { by: next })).exitCode, swarm.rotations]).toEqual([0, 1]);
});

test("more issued access than fits in a transaction is revoked", async () => {
  const swarm = new Swarm();
  const keys = [swarm.addUser("eve")];
  for (let index = 0; index < 120; index += 1)
    keys.push(swarm.addUser(`u${index}`, keys[index >> 1]));
  expect(await swarm.ctl("eve -y")).toMatchObject({ exitCode: 0 });
  expect(keys.filter((key) => swarm.who(key).kind === "user")).toEqual([]);
});

test.each([true, false])(
  "single sign-on is refused until --forget (logged in: %s)",
  async (isIn) => {
    const swarm = new Swarm();
    swarm.addRule("ops");
    if (isIn) swarm.logIn("eve", "ops");
    const run = await swarm.ctl(`eve@example.test -y${isIn ? "" : " --admin"}`);
    expect([run.exitCode, swarm.rotations]).toEqual([0, 1]);
    expect(() => swarm.logIn("eve", "ops")).toThrow(/has been removed/);
    swarm.logIn("ann", "ops");
    expect(await swarm.ctl("eve@example.test --forget")).toMatchObject({ exitCode: 0 });
    swarm.logIn("eve", "ops");
  },
);

test.each([
  [true, "eve@example.test", "eve@example.test"],
  [false, "eve@example.test", undefined],
  [false, "e.smith", "Eve@example.test"],
])("an unverified address names a person too (%s, %s, %s)", async (isIn, username, email) => {
  const swarm = new Swarm();
  swarm.addRule("ops");
  const thin = { email, email_verified: undefined, preferred_username: username };
  if (isIn) swarm.logIn("eve", "ops", thin);
  for (const _ of ["first", "repeated"]) {
    const run = await swarm.ctl(`eve@example.test -y${isIn ? "" : " --admin"}`);
    expect([run.exitCode, swarm.rotations]).toEqual([0, 1]);
  }
  expect(() => swarm.logIn("eve", "ops", thin)).toThrow(/has been removed/);
});

test("the plan shows that a mistyped name matches nobody", async () => {
  const { swarm } = aTeam();
  expect((await swarm.ctl("eev --admin --dry-run")).stdout).toContain("no user or current login");
  expect((await swarm.ctl("eve --admin --dry-run")).stdout).not.toContain("no user or");
});

test("a removal that is left or abandoned says that backups are disabled", async () => {
  const { swarm } = aTeam();
  await swarm.ctl("eve -y");
  expect(JSON.stringify(detectOffboardings({ state: swarm.view }))).toContain("disabled");
  expect((await swarm.ctl("eve --forget")).stderr).toContain("backups stay disabled");
});

test("--forget says that it ends the guard on the old repository", async () => {
  const { swarm } = aTeam();
  swarm.addUser("vic", undefined, { role: "viewer" });
  await swarm.ctl("eve -y");
  swarm.enableBackups("b");
  for (const name of ["eve", "vic"]) await swarm.ctl(`${name} -y`);
  expect((await swarm.ctl("eve --forget")).stderr).toMatch(/backup enable' no longer.* eve /);
  expect(await swarm.ctl("vic --forget")).toMatchObject({ exitCode: 0, stderr: "" });
});

test("a deployer's removal rotates nothing, but an administrator of the same name starts over", async () => {
  const swarm = new Swarm();
  const before = swarm.secrets;
  swarm.addUser("eve", undefined, { role: "deployer", stacks: ["shop"] });
  expect([(await swarm.ctl("eve -y")).exitCode, swarm.secrets]).toEqual([0, before]);
  for (const rotations of [1, 2]) {
    swarm.addUser("eve");
    expect([(await swarm.ctl("eve -y")).exitCode, swarm.rotations]).toEqual([0, rotations]);
  }
});

test("a rotation that Eve has started does not count, and one that a node blocks is no success", async () => {
  const swarm = new Swarm();
  swarm.addUser("eve");
  swarm.add(
    "node",
    aNode({ id: "n1", description: { hostname: "host-2" }, status: { state: "DOWN" } }),
  );
  swarm.changeCluster({}, { rootRotation: newRotation() });
  const run = await swarm.ctl("eve -y");
  expect([run.exitCode, swarm.rotations]).toEqual([1, 1]);
  expect(run.stdout).toMatch(/nodes that are down: host-2/);
  swarm.change((tx) => tx.remove("node", "n1"));
  expect([(await swarm.ctl("eve -y")).exitCode, swarm.rotations]).toEqual([0, 1]);
});

test("the unlock key and an external CA are left to the user", async () => {
  const swarm = new Swarm();
  swarm.addUser("eve");
  const spec = { ...swarm.cluster.spec, encryptionConfig: { autoLockManagers: true } };
  const unlockKeys = [toManagerKey(randomBytes(32))];
  swarm.changeCluster({ spec, unlockKeys }, { caKey: new Uint8Array() });
  const run = await swarm.ctl("eve -y");
  expect(run.stdout).toMatch(/old-unlock-key.*unlock-key --rotate.*your external CA/s);
  expect(run.stdout).toMatch(/old-unlock-key-([\da-f]{8})\.txt.*new-unlock-key-\1\.txt/s);
  expect([run.exitCode, swarm.rotations, swarm.cluster.unlockKeys]).toEqual([1, 0, unlockKeys]);
  swarm.changeCluster({ unlockKeys: [toManagerKey(randomBytes(32))] });
  expect(await swarm.ctl("eve -y")).toMatchObject({ exitCode: 0 });
});

test.each([
  ["runs", 0],
  ["is rolled back", 1],
])("the web UI gets the new root, and its new task %s", async (outcome, exitCode) => {
  const swarm = new Swarm();
  swarm.addUser("eve");
  const env = ["SWARM_WEB_ORIGIN=https://ops.example.test", "SWARM_WEB_ROOT_CA=old"];
  const web = aService({
    spec: { annotations: { name: "swarmkit-web" }, task: { container: { env } } },
  });
  swarm.add("service", web);
  const more = {
    ListNodes: () => ({}),
    ListServices: () => ({ services: [web] }),
    GetService: ({ serviceId }) => ({ service: swarm.view.get("service", serviceId) }),
    UpdateService: ({ spec }) => {
      if (outcome !== "runs") return {};
      swarm.change((tx) => tx.update("service", { ...tx.get("service", web.id), spec }));
      const running = { desiredState: "RUNNING", status: { state: "RUNNING" } };
      swarm.add("task", aTask({ serviceId: web.id, spec: spec.task, ...running }));
      return {};
    },
  };
  const run = await swarm.ctl("eve -y", { more });
  const stderr = expect.stringMatching(exitCode === 0 ? /Done: Restart/ : /has been undone/);
  expect(run).toMatchObject({ exitCode, stderr });
});

test("under an earlier leader, the error names the command that works", async () => {
  const run = await runSwarmctl("user offboard eve -y", { handlers: {} });
  expect(run).toMatchObject({ exitCode: 1, stderr: expect.stringContaining("revoke --issued") });
});
