// Random histories of users, rules, logins and links, against a model that keeps no records and never forgets anything.
import { createHash } from "node:crypto";
import { getCodec } from "@swarmkit/proto";
import { keyRecords } from "@swarmkit/spec/access";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { aCluster, aNode, testEpoch } from "../../testing/builders.ts";
import { ControlCaller } from "../../testing/control-caller.ts";
import { authenticate } from "../access/authenticate.ts";
import type { Outcome } from "../lib/outcome.ts";
import { toTimestamp } from "../lib/time.ts";
import { localPrincipal, type Principal } from "../model/principal.ts";
import { listRecords } from "../records/records.ts";
import type { WriteTransaction } from "../store/types.ts";
import { listIssued, traceIssued } from "./issued.ts";
import type { UserContext } from "./keys.ts";
import { createLink, useLink } from "./links.ts";
import { logInWithToken, logOut } from "./login.ts";
import { addLoginRule, removeLoginRule, updateLoginRule } from "./login-rules.ts";
import { describeRestoredAccess, findRestoredAccess, revokeLogins } from "./restore.ts";
import { addUser, addUserKey, listUsers, revokeUser, updateUser } from "./users.ts";

const [minute, hour] = [60_000, 3_600_000];
const issuer = "https://issuer.example.test";
const digest = (text: string): string => createHash("sha256").update(text).digest("hex");
const grantOf = (role: string) => getCodec("UserGrant").create({ role });

class World {
  readonly control = new ControlCaller().add("cluster", aCluster());
  now = testEpoch;
  #keys = 0;

  newKey(): string {
    this.#keys += 1;
    return digest(String(this.#keys));
  }

  principalOf(keyId: string) {
    return authenticate(this.control.store.view(), keyId, this.now);
  }

  contextOf(principal: Principal = localPrincipal): UserContext {
    return { hash: String, wallNow: this.now, ids: this.control.context.ids, principal };
  }

  run<Request, Response>(
    handler: (request: Request, tx: WriteTransaction, context: UserContext) => Outcome<Response>,
    request: Request,
    principal?: Principal,
  ): Outcome<Response> {
    return this.control.write((tx) => handler(request, tx, this.contextOf(principal)));
  }

  rule(name: string, role: string, group: string) {
    const parts = {
      name,
      kind: "people",
      issuer,
      clientId: "swarm",
      claims: { group },
      grant: { role },
    };
    return { rule: getCodec("LoginRule").create(parts) };
  }

  logIn(keyId: string, sub: string, group: string) {
    const nonce = `swarmkit:${aCluster().id}:${keyId}`;
    const claims = { iss: issuer, aud: "swarm", iat: this.now / 1000, nonce, sub, group };
    return this.run(logInWithToken, { claims, keyId, rule: "", digest });
  }
}

interface Holder {
  role: string;
  group?: string;
  isGone?: boolean;
}

interface Key {
  readonly id: string;
  readonly owner: string;
  readonly holder: Holder;
  readonly kind: "added" | "login" | "link" | "token";
  readonly until: number;
  readonly parent?: Key | undefined;
  /** The key to which an added key, an invitation or its login is attributed. */
  readonly issuer?: Key | "root";
  isGone?: boolean;
}

const anyStep = fc.record({
  kind: fc.constantFrom(
    ...(
      "add add add-key update revoke revoke-key rule rule rule-update rule-rm login login login link link link " +
      "invite invite invite use use use use logout wait wait"
    ).split(" "),
  ),
  name: fc.constantFrom("a", "A", "b"),
  role: fc.constantFrom("viewer", "admin"),
  group: fc.constantFrom("x", "x", "y"),
  span: fc.constantFrom(
    0,
    1,
    10 * minute - 1,
    10 * minute,
    3 * hour,
    12 * hour,
    24 * hour,
    1000 * hour,
  ),
  pick: fc.nat(),
  isOwn: fc.boolean(),
});

type Step = typeof anyStep extends fc.Arbitrary<infer T> ? T : never;

class Model {
  readonly world = new World();
  readonly users = new Map<string, Holder>();
  readonly rules = new Map<string, Holder>();
  readonly keys: Key[] = [];

  isLive(key: Key): boolean {
    const { owner, parent } = key;
    const mayLend = parent?.owner === owner || parent?.holder.role === "admin";
    const isParentLive = parent === undefined || (this.isLive(parent) && mayLend);
    return !key.isGone && !key.holder.isGone && this.world.now < key.until && isParentLive;
  }

  /** Returns the real outcome, and whether the model expects success. */
  apply(step: Step): readonly [Outcome<unknown>, boolean] | undefined {
    if (step.kind === "wait") this.world.now += step.span;
    return (
      this.#changeUser(step) ??
      this.#changeRule(step) ??
      this.#logIn(step) ??
      this.#invite(step) ??
      this.#link(step)
    );
  }

  #changeUser({ kind, name, pick, role, span }: Step): ReturnType<Model["apply"]> {
    const { keys, users, world } = this;
    const [owner, keyId, grant] = [name.toLowerCase(), world.newKey(), grantOf(role)];
    const user = users.get(owner);
    if (kind === "add" || kind === "add-key") {
      const holder = kind === "add" ? user === undefined && { role } : user;
      if (holder) users.set(owner, holder);
      if (holder)
        keys.push({
          id: keyId,
          owner,
          holder,
          kind: "added",
          issuer: "root",
          until: world.now + (span || Infinity),
        });
      const expiresAt = span === 0 ? undefined : toTimestamp(world.now + span);
      return [
        world.run(kind === "add" ? addUser : addUserKey, { name, grant, keyId, expiresAt }),
        Boolean(holder),
      ];
    }
    if (kind === "update") {
      if (user) user.role = role;
      return [world.run(updateUser, { name, grant, version: 0 }), user !== undefined];
    }
    const key = keys.filter((it) => it.kind !== "token")[pick % (keys.length || 1)];
    if (key === undefined || !kind.startsWith("revoke")) return undefined;
    const live = keys.filter((it) => it.owner === key.owner && this.isLive(it));
    const revoked = kind === "revoke" ? live : live.filter((it) => it === key);
    for (const it of revoked) it.isGone = true;
    const isRemoved = kind === "revoke" && users.delete(key.owner);
    return [
      world.run(revokeUser, { name: key.owner, keyId: kind === "revoke" ? "" : key.id }),
      isRemoved || revoked.length > 0,
    ];
  }

  #changeRule({ group, kind, name, role }: Step): ReturnType<Model["apply"]> {
    const { rules, world } = this;
    const old = rules.get(name.toLowerCase());
    if (!kind.startsWith("rule")) return undefined;
    if (kind === "rule") {
      rules.set(name.toLowerCase(), old ?? { role, group });
      return [world.run(addLoginRule, world.rule(name, role, group)), old === undefined];
    }
    if (old) Object.assign(old, { role, isGone: kind === "rule-rm" || old.group !== group });
    if (old?.isGone) rules.set(name.toLowerCase(), { role, group });
    if (kind === "rule-update")
      return [world.run(updateLoginRule, world.rule(name, role, group)), old !== undefined];
    rules.delete(name.toLowerCase());
    return [world.run(removeLoginRule, { name }), old !== undefined];
  }

  #logIn({ group, isOwn, kind, pick }: Step): ReturnType<Model["apply"]> {
    const { keys, rules, world } = this;
    const key = keys[pick % (keys.length || 1)];
    if (kind === "logout" && key !== undefined && key.kind !== "token") {
      const isAllowed = this.isLive(key) && key.kind !== "added";
      if (isAllowed) key.isGone = true;
      return [world.run(logOut, {}, world.principalOf(key.id)), isAllowed];
    }
    if (kind !== "login") return undefined;
    const matching = ["a", "b"]
      .flatMap((name) => rules.get(name) ?? [])
      .filter((rule) => rule.group === group);
    const holder = matching.find(({ role }) => role === "admin") ?? matching[0];
    const [id, owner] = [world.newKey(), isOwn ? "ann" : "ben"];
    if (holder) keys.push({ id, owner, holder, kind: "login", until: world.now + 12 * hour });
    return [world.logIn(id, owner, group), holder !== undefined];
  }

  #invite({ isOwn, kind, name, pick }: Step): ReturnType<Model["apply"]> {
    const { keys, users, world } = this;
    if (kind !== "invite") return undefined;
    const creators = keys.filter((key) => key.kind !== "token" && this.isLive(key));
    const creator = creators[pick % (creators.length + 1)];
    const [id, owner] = [world.newKey(), isOwn ? (creator?.owner ?? "") : name.toLowerCase()];
    // Exactly when AddUserKey succeeds.
    const holder = (creator === undefined || creator.holder.role === "admin") && users.get(owner);
    const issuer = creator?.parent ?? creator ?? "root";
    if (holder)
      keys.push({ id, owner, holder, kind: "token", until: world.now + 24 * hour, issuer });
    const request = { name: isOwn ? "" : name, digest: id, isInvitation: true };
    const principal = creator && world.principalOf(creator.id);
    return [world.run(createLink, request, principal), Boolean(holder)];
  }

  #link({ isOwn, kind, name, pick }: Step): ReturnType<Model["apply"]> {
    const { keys, users, world } = this;
    const id = world.newKey();
    if (kind === "link") {
      const creators = keys.filter((key) => key.kind !== "token" && this.isLive(key));
      const parent = creators[pick % (creators.length + 1)];
      const owner = isOwn ? parent?.owner : name.toLowerCase();
      const mayName = parent === undefined || parent.holder.role === "admin";
      const holder = owner === parent?.owner ? parent?.holder : mayName && users.get(owner ?? "");
      const isAllowed = Boolean(holder) && parent?.kind !== "link";
      if (owner && holder && isAllowed)
        keys.push({ id, owner, holder, kind: "token", until: world.now + 10 * minute, parent });
      return [
        world.run(
          createLink,
          { name: isOwn ? "" : name, digest: id },
          parent && world.principalOf(parent.id),
        ),
        isAllowed,
      ];
    }
    const tokens = keys.filter((key) => key.kind === "token");
    const token = tokens[pick % (tokens.length || 1)];
    if (kind !== "use" || token === undefined) return undefined;
    const isLive = this.isLive(token);
    if (isLive) keys.push({ ...token, id, kind: "link", until: world.now + 12 * hour });
    token.isGone = true;
    return [world.run(useLink, { digest: token.id, keyId: id }), isLive];
  }

  check(): void {
    const { world } = this;
    const keys = this.keys.filter(({ kind }) => kind !== "token");
    const actual = keys
      .map(({ id }) => world.principalOf(id))
      .map((it) => it.kind === "user" && `${it.name.split("#")[0]} ${it.role}`);
    expect(actual).toEqual(
      keys.map((key) => this.isLive(key) && `${key.owner} ${key.holder.role}`),
    );
    const listed = listUsers({ name: "" }, world.control.store.view(), world.contextOf());
    const listedIds = listed.ok
      ? listed.value.users.flatMap((user) =>
          user.keys.flatMap((key) => (key.isExpired ? [] : key.id)),
        )
      : [];
    const live = this.keys.filter((key) => this.isLive(key));
    const toIds = (some: readonly Key[]): readonly string[] =>
      some.map(({ id, kind }) => (kind === "token" ? `link-${id}` : id)).sort();
    expect(listedIds.sort()).toEqual(toIds(live.filter((it) => it.kind !== "token" || it.issuer)));
    // Root has added every user and rule, so only keys lead from a person to what they have issued.
    const isFrom = ({ issuer }: Key, owner: string): boolean =>
      typeof issuer === "object" && (issuer.owner === owner || isFrom(issuer, owner));
    const all = listIssued(world.control.store.view(), world.contextOf());
    for (const name of new Set(all.map(({ createdBy }) => createdBy)).difference(
      new Set(["root"]),
    )) {
      const traced = traceIssued(all, name, "").items.map(({ id }) => id);
      expect(traced.sort()).toEqual(
        toIds(live.filter((it) => isFrom(it, name.split("#")[0] ?? ""))),
      );
    }
    const issued = all.filter(({ isValid, kind }) => isValid && /key|invitation/.test(kind));
    expect(issued.map(({ id }) => id).sort()).toEqual(toIds(live.filter((it) => it.issuer)));
  }
}

test("exactly the keys that the model expects are valid, with its roles", async () => {
  const succeeded = new Set<string>();
  await fc.assert(
    fc.property(fc.array(anyStep, { minLength: 20, maxLength: 60 }), (steps) => {
      const model = new Model();
      for (const step of steps) {
        const [outcome, isExpected] = model.apply(step) ?? [];
        expect(outcome?.ok, JSON.stringify([step, outcome])).toBe(isExpected);
        if (isExpected) succeeded.add(step.kind);
        model.check();
      }
      const { world } = model;
      const restored = findRestoredAccess(world.control.store.save(), world.now);
      const added = model.keys.filter((key) => key.kind === "added" && model.isLive(key));
      expect((restored?.keys ?? []).toSorted()).toEqual(
        added.map(({ id, owner }) => `${owner}:${id.slice(0, 12)}`).sort(),
      );
      expect(restored?.rules ?? []).toEqual([...model.rules.keys()].sort());
      const notes = describeRestoredAccess(world.control.store.view(), world.now);
      expect(notes.join().includes("root CA")).toBe(added.length + model.rules.size > 0);
      world.control.change((tx) => revokeLogins(tx, world.now));
      const kept = world.control.store
        .save()
        .resources.filter(({ kind }) => kind === keyRecords.kind)
        .map(keyRecords.read);
      expect(kept.filter(({ isRevoked, origin }) => origin !== "added" && !isRevoked)).toEqual([]);
    }),
    { seed: 20_261_231, numRuns: 400 },
  );
  expect(succeeded.size).toBe(13);
});

test("many logins stay within the limits, are revoked in one transaction, and are swept by later writes", () => {
  const world = new World();
  const count = () => listRecords(world.control.store.view(), keyRecords).size;
  world.run(addLoginRule, world.rule("a", "viewer", "x"));
  const keys = Array.from({ length: 1001 }, () => world.newKey());
  const outcomes = keys.map((key) => {
    world.now += 1;
    return world.logIn(key, "ann", "x");
  });
  expect(outcomes.filter(({ ok }) => !ok)).toMatchObject([{ code: "resource-exhausted" }]);
  expect(keys.filter((key) => world.principalOf(key).kind === "user")).toEqual(
    keys.slice(900, 1000),
  );
  world.now += 3 * hour;
  const list = () => world.control.store.view().find("resource", { by: "all" });
  const before = list();
  expect(world.run(revokeUser, { name: "ann", keyId: "" }).ok).toBe(true);
  expect(new Set(before).difference(new Set(list())).size).toBe(150);
  world.now += 3 * hour;
  for (let index = 0; index < 19; index += 1) world.logIn(world.newKey(), "ben", "x");
  expect(count()).toBe(19);
});

test("a link's key stays revoked when its creator's key is registered again", () => {
  const world = new World();
  const [parent, child] = [world.newKey(), world.newKey()];
  for (const name of ["admin", "other"])
    world.run(addUser, {
      name,
      grant: grantOf("admin"),
      keyId: world.newKey(),
      expiresAt: undefined,
    });
  world.run(addLoginRule, world.rule("a", "admin", "x"));
  world.logIn(parent, "ann", "x");
  world.run(createLink, { name: "other", digest: "d" }, world.principalOf(parent));
  expect(world.run(useLink, { digest: "d", keyId: child }).ok).toBe(true);
  world.run(revokeUser, { name: "ann", keyId: "" });
  world.now += 3 * hour;
  expect(world.logIn(parent, "ann", "x").ok).toBe(true);
  expect(world.principalOf(child).kind).toBe("guest");
});

test("a manager without the feature prevents new access, but not a revocation", () => {
  const world = new World();
  const add = (name: string) =>
    world.run(addUser, {
      name,
      grant: grantOf("viewer"),
      keyId: world.newKey(),
      expiresAt: undefined,
    });
  add("a");
  const old = getCodec("Node").create({
    ...aNode(),
    role: "MANAGER",
    description: { hostname: "old" },
  });
  world.control.add("node", old);
  expect(world.run(createLink, { name: "a", digest: "d", isInvitation: true })).toMatchObject({
    code: "failed-precondition",
    message: expect.stringContaining("invitations: old"),
  });
  for (const outcome of [add("b"), world.run(addLoginRule, world.rule("a", "viewer", "x"))])
    expect(outcome).toMatchObject({
      code: "failed-precondition",
      message: expect.stringContaining("users: old"),
    });
  expect(world.run(revokeUser, { name: "a", keyId: "" }).ok).toBe(true);
});

test("a link for another user ends when its creator is no longer an administrator", () => {
  const world = new World();
  const [creator, other, child] = [world.newKey(), world.newKey(), world.newKey()];
  world.run(addUser, { name: "creator", grant: grantOf("admin"), keyId: creator });
  world.run(addUser, { name: "other", grant: grantOf("admin"), keyId: other });
  world.run(createLink, { name: "other", digest: "d" }, world.principalOf(creator));
  world.run(useLink, { digest: "d", keyId: child });
  expect(world.principalOf(child).kind).toBe("user");
  world.run(updateUser, { name: "creator", grant: grantOf("viewer"), version: 0 });
  expect(world.principalOf(child).kind).toBe("guest");
});

test("a chain of invitations is traced after its logins have expired, and a used one is still revoked by its ID", () => {
  const world = new World();
  const [eve, ann, ben] = [world.newKey(), world.newKey(), world.newKey()];
  for (const name of ["eve", "ann", "ben"])
    world.run(addUser, {
      name,
      grant: grantOf("admin"),
      keyId: name === "eve" ? eve : world.newKey(),
    });
  const invite = (name: string, by: string) =>
    world.run(createLink, { name, digest: name, isInvitation: true }, world.principalOf(by));
  invite("ann", eve);
  world.run(useLink, { digest: "ann", keyId: ann });
  invite("ben", ann);
  world.now += 24 * hour - 1;
  expect(world.run(revokeUser, { name: "eve", keyId: "" })).toMatchObject({
    value: { issued: { items: [{ kind: "invitation", id: "link-ben", createdBy: "ann" }] } },
  });
  expect(world.run(useLink, { digest: "ben", keyId: ben }).ok).toBe(true);
  invite("ann", ben);
  expect(world.run(revokeUser, { name: "ben", keyId: "link-ben" })).toMatchObject({
    value: { issued: { items: [{ kind: "invitation", id: "link-ann", createdBy: "ben" }] } },
  });
  expect(world.principalOf(ben).kind).toBe("guest");
});
