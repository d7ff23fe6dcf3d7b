// The swarm keeps a stack's variables and files, and a stale checkout undoes nothing.
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Compose's syntax
import { randomBytes } from "node:crypto";
import { describe, expect, test } from "vitest";
import { withIntent } from "../../../packages/spec/src/admission/index.ts";
import { compileFilter } from "../../../packages/swarmd/src/core/watch/event-filter.ts";
import { toWatchMessage } from "../../../packages/swarmd/src/core/watch/watch-message.ts";
import { aStackService, aUser } from "../../../packages/swarmd/src/testing/access-world.ts";
import { crashingCommand } from "./deploy-world.ts";
import { ann, ci, type Options, ProjectWorld, toCompose } from "./project-world.ts";

const deploy = "stack deploy -d shop";
const plain = toCompose({ environment: { KEY: "${KEY:-}" } });
const update_config = { failure_action: "rollback" };
const withSecret = (source: object) =>
  toCompose({ secrets: ["key"] }, { secrets: { key: source } });

const inFile = (name: string, compose: string, more = {}) => ({
  bare: { "compose.yaml": compose, ...more },
  having: (value: string): Options => ({
    files: { "compose.yaml": compose, ...more, [name]: `KEY='${value}'\r\n` },
  }),
});

/** Every way in which a value gets from a checkout to a service. */
const sources = {
  ".env": inFile(".env", plain),
  "the shell": {
    bare: { "compose.yaml": plain },
    having: (KEY: string): Options => ({ files: { "compose.yaml": plain }, shell: { KEY } }),
  },
  "a name without a value": inFile(".env", toCompose({ environment: ["KEY"] })),
  "env_file: .env": inFile(".env", toCompose({ env_file: ".env" })),
  "a service's env_file": inFile("conf/web.env", toCompose({ env_file: "conf/web.env" })),
  "an include's .env": inFile("web/.env", "include: [web/web.yaml]", { "web/web.yaml": plain }),
};

describe.each(Object.entries(sources))("a variable from %s", (_, { bare, having }) => {
  test("is stored, used by other checkouts, and never undone by a stale one", async () => {
    const world = await ProjectWorld.start();
    const printed = [await world.ctl(deploy, having("old $ecret"))];
    printed.push(await world.ctl("stack env set KEY=new-value", { files: bare }));
    printed.push(await world.ctl(deploy, { files: bare, user: ci }));
    expect(printed.at(-1)).toContain("stored variables (KEY)");
    expect(world.container()?.env).toEqual(["KEY=new-value"]);
    for (const [value, risk] of [
      ["old $ecret", "revert:shop:KEY"],
      ["", "clear:shop:KEY"],
    ]) {
      printed.push(await world.ctl(deploy, { ...having(value), user: ci, exitCode: 1 }));
      expect(printed.at(-1)).toContain(`--accept-risk ${risk}\n`);
      expect(world.container()?.env).toEqual(["KEY=new-value"]);
    }
    await world.ctl(`${deploy} --accept-risk revert:shop:KEY`, having("old $ecret"));
    expect(await world.ctl("stack deploy --stored shop")).toContain("up to date");
    expect(world.container()?.env).toEqual(["KEY=old $ecret"]);
    expect(printed.join()).not.toMatch(/ecret|new-value/);
    expect([...world.stored.values()].join()).not.toContain("new-value");
  });
});

test("the advice for a removed variable does not delete its last copy", async () => {
  const world = await ProjectWorld.start();
  const checkout = sources[".env"].having("only");
  await world.ctl(deploy, checkout);
  await world.ctl("stack env rm -p shop KEY");
  const printed = await world.ctl(deploy, { ...checkout, exitCode: 1 });
  expect(printed).toMatch(/KEY was removed by ann.*'swarmctl stack env set'/s);
  expect(printed).not.toMatch(/stored value|up to date/);
});

test("setting a variable warns of a name or a stack that may be misspelled", async () => {
  const world = await ProjectWorld.start();
  const files = { "compose.yaml": toCompose({ environment: ["PASSWORD"] }) };
  await world.ctl(deploy, { files, shell: { PASSWORD: "a" } });
  const set = (words: string) => world.ctl(`stack env set -p ${words}=b`);
  expect(await set("shop PASSWORD")).not.toContain("Warning");
  expect(await set("shop PASWORD")).toMatch(/Warning: PASWORD is new.*did you mean PASSWORD\?/);
  await world.ctl("deploy web", { files });
  expect(await set("shop PASSWORD")).not.toContain("--stored");
  expect(await set("shpo PASSWORD")).toMatch(/Warning: stack shpo is not deployed[^\n]*\n$/);
});

test("a rollback of one service names the variables that it leaves behind", async () => {
  const world = await ProjectWorld.start();
  for (const value of ["a", "b"]) await world.ctl("deploy", sources[".env"].having(value));
  expect(await world.ctl("rollback -p shop web")).toContain("uses the newer KEY");
  // This rollback's target was itself made by a rollback, after the variable had changed.
  for (const line of ["deploy -p shop --revision 2", "restart -p shop web"]) await world.ctl(line);
  expect(await world.ctl("rollback -p shop web")).toContain("uses the newer KEY");
});

test("a deployment says which values from the shell outlast it", async () => {
  const world = await ProjectWorld.start();
  const note = "stores KEY from your shell";
  expect(await world.ctl(deploy, sources[".env"].having("a"))).not.toContain(note);
  expect(await world.ctl(deploy, sources["the shell"].having("b"))).toContain(note);
  expect(await world.ctl(deploy, sources["the shell"].having("b"))).not.toContain(note);
});

test("a checkout without a secret's file learns how to do without it", async () => {
  const world = await ProjectWorld.start();
  const files = { "compose.yaml": withSecret({ file: "key" }) };
  expect(await world.ctl(deploy, { files, exitCode: 1 })).toContain("'environment: NAME'");
});

test("an earlier revision's files need the images that were pushed with them", async () => {
  const world = await ProjectWorld.start();
  for (const image of [`swarm.localhost/web@sha256:${"ab".repeat(32)}`, "web:2"])
    await world.ctl(deploy, { files: { "compose.yaml": toCompose({ image }) } });
  const printed = await world.ctl(`${deploy} --revision 1`, { exitCode: 1, user: undefined });
  expect(printed).toContain("has been removed from the swarm");
});

test("the leader judges the variables again when they are written", async () => {
  const world = await ProjectWorld.start();
  const update = (value: string, acceptedRisks: string[] = []) => {
    const request = { stack: "shop", variables: [{ name: "KEY", value }], isDeployment: true };
    return world.call(
      ci,
      "UpdateVariables",
      withIntent(request, { acceptedRisks, isReviewed: true }),
    );
  };
  await update("a");
  await update("b");
  await expect(update("a", ["revert:shop:OTHER"])).rejects.toThrow("KEY would return");
  await update("a", ["revert:shop:KEY"]);
  await expect(update("b")).rejects.toThrow("most recently by ci");
});

test("Docker's defaults store nothing, and refuse nothing", async () => {
  const world = await ProjectWorld.start("docker");
  const files = { "compose.yaml": withSecret({ environment: "KEY" }) };
  for (const KEY of ["a", "b", "a"]) await world.ctl(deploy, { files, shell: { KEY } });
  for (const value of ["a", ""]) await world.ctl(deploy, sources[".env"].having(value));
  expect(world.stored.size).toBe(0);
});

test("only what the files use is stored, without a build's secrets or the shell's own variables", async () => {
  const world = await ProjectWorld.start();
  const web = {
    build: { context: ".", secrets: ["npm"] },
    labels: ["by=${USER}${TERM}", "tag=${TAG}"],
  };
  const files = {
    "compose.yaml": toCompose(web, { secrets: { npm: { environment: "NPM" } } }),
    ".env": "UNUSED=1",
  };
  await world.ctl(deploy, {
    files,
    shell: { NPM: "n", USER: "ann", TERM: "vt", TAG: "1", OTHER: "o" },
  });
  expect(await world.ctl("stack env ls -q -p shop")).toBe("TAG\n");
});

test.each([
  ["an image's tag", { image: "web:${V}", environment: ["RELEASE=${V}"] }, "shell", 0],
  ["a build's argument", { build: { context: ".", args: ["V"] }, labels: ["v=${V}"] }, "shell", 0],
  ["a password that a build uses too", { build: { args: ["V"] }, environment: ["V"] }, "shell", 1],
  ["a commit", { environment: ["RELEASE=${GITHUB_SHA}"] }, "shell", 0],
  ["an image's tag", { image: "web:${V}" }, ".env", 1],
])(
  "only a version from the shell returns without consent: %s, row %#",
  async (_, web, source, exitCode) => {
    const world = await ProjectWorld.start();
    const having = (V: string): Options => ({
      files: { "compose.yaml": toCompose(web), ".env": source === ".env" ? `V=${V}` : "" },
      shell: source === "shell" ? { V, GITHUB_SHA: V } : {},
    });
    for (const V of ["1", "2"]) await world.ctl(deploy, having(V));
    await world.ctl(deploy, { ...having("1"), exitCode });
  },
);

test("a deployment that leaves no service changed takes its variables back", async () => {
  const world = await ProjectWorld.start();
  const web = { command: "${RUN}", environment: ["NEW"], deploy: { update_config } };
  const files = { "compose.yaml": toCompose(web) };
  const list = () => world.ctl("stack env ls -p shop --show-values --format json");
  await world.ctl("stack deploy shop", { files, shell: { RUN: "serve" } });
  const before = await list();
  const shell = { RUN: crashingCommand, NEW: "1" };
  await world.ctl("stack deploy shop", { files, shell, user: ci, exitCode: 8 });
  expect(await list()).toBe(before);
  await world.ctl("stack deploy shop", { files, shell: { RUN: "serve" } });
  world.isCauseFixed = true;
  await world.ctl("stack deploy shop", { files, shell, user: ci });
});

test("taking variables back restores only the caller's last deployment", async () => {
  const world = await ProjectWorld.start();
  const update = (user: typeof ci, value: string, flags: object) =>
    world.call(user, "UpdateVariables", {
      stack: "shop",
      variables: [{ name: "KEY", value }],
      ...flags,
    });
  const stored = () => world.call(ann, "RevealProject", { stack: "shop" });
  await update(ann, "a", {});
  await update(ann, "b", { isDeployment: true });
  const before = await stored();
  await update(ci, "a", { isUndo: true });
  await update(ci, "c", { isDeployment: true });
  for (const value of ["a", "other", "b", "a"]) await update(ci, value, { isUndo: true });
  expect(await stored()).toEqual(before);
});

test.each([
  ["the swarm", sources[".env"].bare, 5],
  ["an env file", sources[".env"].having("old").files, 1],
])(
  "a value from %s that is replaced during the build does not return",
  async (_, files, exitCode) => {
    const world = await ProjectWorld.start();
    await world.ctl(deploy, sources[".env"].having("old"));
    const requests: string[] = [];
    await world.ctl(deploy, {
      files,
      observe: (name) => requests.push(name),
      async meanwhile() {
        if (requests.at(-1) !== (exitCode === 5 ? "RevealProject" : "CheckVariables")) return;
        await world.ctl("stack env set -p shop KEY=new");
        await world.ctl(deploy, { files: sources[".env"].bare });
      },
      exitCode,
    });
    expect(world.container()?.env).toEqual(["KEY=new"]);
  },
);

test("a deployment says how to unset a variable that its env file no longer has", async () => {
  const world = await ProjectWorld.start();
  const { bare, having } = sources["a service's env_file"];
  await world.ctl(deploy, having("1"));
  expect(await world.ctl(deploy, { files: bare })).not.toContain("env rm");
  expect(await world.ctl(deploy, { files: { ...bare, "conf/web.env": "" } })).toContain(
    "stored variables (KEY); to unset one, run 'swarmctl stack env rm'",
  );
});

test("after 'secret update', a stored variable does not bring the secret back", async () => {
  const world = await ProjectWorld.start();
  const files = { "compose.yaml": withSecret({ environment: "KEY" }) };
  await world.ctl(deploy, { files, shell: { KEY: "leaked" } });
  await world.ctl("secret update -d shop_key", { stdin: "new" });
  for (const line of [deploy, `${deploy} --stored`])
    expect(await world.ctl(line, { files, user: ci, exitCode: 1 })).toContain("stack env set");
  await world.ctl("stack env set -p shop KEY=new");
  await world.ctl(deploy, { files, user: ci });
  expect(world.secretOf()).toBe("new");
});

describe("a replaced secret", () => {
  const files = (data: string) => ({ "compose.yaml": withSecret({ file: "key" }), key: data });
  const risk = "--accept-risk revert:shop:secret/shop_key";
  const replacements = {
    "a rotation": (world) => world.ctl("secret update -d shop_key", { stdin: "new" }),
    "a deployment": (world) => world.ctl(deploy, { files: files("new") }),
    "so many deployments that it is pruned": async (world) => {
      for (const data of ["1", "2", "3", "4", "new"])
        await world.ctl("stack deploy shop", { files: files(data) });
      const kept = world.view
        .find("secret", { by: "all" })
        .map(({ spec }) => Buffer.from(spec.data));
      expect(kept.join()).not.toContain("leaked");
    },
    "a removal and a deployment": async (world) => {
      await world.ctl("stack rm shop");
      await world.ctl(deploy, { files: files("new") });
    },
  };

  test.each(Object.entries(replacements))(
    "needs consent to return after %s",
    async (_, replace) => {
      const world = await ProjectWorld.start();
      await world.ctl("stack deploy shop", { files: files("leaked") });
      await replace(world);
      expect(await world.ctl(deploy, { files: files("leaked"), exitCode: 1 })).toContain(risk);
      await world.ctl("stack deploy --stored -d shop");
      expect(world.secretOf()).toBe("new");
      await world.ctl(`${deploy} ${risk}`, { files: files("leaked") });
      expect(world.secretOf()).toBe("leaked");
    },
  );

  test("does not return with a deployment that was planned before the rotation", async () => {
    const world = await ProjectWorld.start();
    await world.ctl(deploy, { files: files("leaked") });
    const requests: string[] = [];
    await world.ctl(deploy, {
      files: files("leaked"),
      observe: (name) => requests.push(name),
      async meanwhile() {
        if (requests.at(-1) === "CheckVariables") await replacements["a rotation"](world);
      },
      exitCode: 5,
    });
    expect(world.secretOf()).toBe("new");
  });

  test("is refused to a client without an intent, and so is an emptied variable", async () => {
    const world = await ProjectWorld.start();
    await world.ctl(deploy, { files: files("leaked") });
    const [{ id: serviceId, spec }] = world.view.find("service", { by: "all" });
    await replacements["a rotation"](world);
    await world.ctl("service update -d --env-add KEY=set shop_web");
    const { meta, spec: current } = world.view.get("service", serviceId);
    const update = (next) =>
      world.call(ann, "UpdateService", { serviceId, serviceVersion: meta.version, spec: next });
    await expect(update(spec)).rejects.toThrow(risk);
    const task = { ...current.task, container: { ...current.task.container, env: ["KEY="] } };
    await expect(update({ ...current, task })).rejects.toThrow("--accept-risk clear:shop:KEY");
  });

  test("returns with a rollback, which warns, and restores the files but not the variables", async () => {
    const world = await ProjectWorld.start();
    const compose = (image: string) =>
      toCompose({ image, secrets: ["key"] }, { secrets: { key: { environment: "KEY" } } });
    const release = (image: string, KEY: string) =>
      world.ctl("stack deploy shop", { files: { "compose.yaml": compose(image) }, shell: { KEY } });
    await release("web:1", "old");
    await release("web:2", "new");
    const printed = await world.ctl("stack rollback shop");
    expect(printed).toContain("Warning: secret shop_key returns to data that was replaced");
    expect(printed).toContain("the next deployment uses the newer KEY");
    expect(await world.ctl("stack files show -p shop")).toBe(compose("web:1"));
    await world.ctl("stack deploy --stored shop");
    expect([world.container()?.image, world.secretOf()]).toEqual(["web:1", "new"]);
  });
});

test("a replaced secret needs consent to return while another service still uses it", async () => {
  const world = await ProjectWorld.start();
  const shared = (key: string, ...names: readonly string[]) => {
    const services = names.map((name) => [name, { image: "web:1", secrets: ["key"] }]);
    const compose = { services: Object.fromEntries(services), secrets: { key: { file: "key" } } };
    return { files: { "compose.yaml": JSON.stringify(compose), key } };
  };
  await world.ctl("deploy", shared("leaked", "web", "worker"));
  expect(await world.ctl("deploy web", shared("new", "web", "worker"))).toContain(
    "another version of secret shop_key stays in use by shop_worker",
  );
  for (const names of [["web", "worker"], ["added"]])
    expect(await world.ctl("deploy", { ...shared("leaked", ...names), exitCode: 1 })).toContain(
      "revert:shop:secret/shop_key",
    );
  await world.ctl("deploy", shared("new", "web", "worker"));
  await world.ctl("stack rollback shop --to 1");
  await world.ctl("deploy", shared("leaked", "web", "worker", "added"));
});

describe("the stored files of a larger project", () => {
  const files = {
    "compose.yaml": toCompose(
      {
        extends: { file: "../base.yaml", service: "base" },
        volumes: ["./site:/site:ro"],
        configs: ["conf"],
        "x-upload-binds": true,
      },
      { configs: { conf: { file: "web.conf" } } },
    ),
    "live.yaml": "services:\n  job: {image: job, profiles: [jobs]}\n",
    "web.conf": "a\nb\nc\n",
    "site/a.sh": "echo",
    "site/empty": "",
    "site/b/c": "c",
    ".env": "",
  };
  const inCheckout = (more = {}): Options => ({
    files: Object.fromEntries([
      ...Object.entries({ ...files, ...more }).map(([name, text]) => [`shop/${name}`, text]),
      ["base.yaml", "services: {base: {user: app}}"],
    ]),
  });
  const flags =
    "--project-directory shop --env-file shop/.env -f shop/compose.yaml -f shop/live.yaml";

  test("deploy the same stack again without reading this machine, and can be compared", async () => {
    const world = await ProjectWorld.start();
    await world.ctl(`stack deploy --profile jobs ${flags} shop`, inCheckout());
    world.reads.length = 0;
    const again = await world.run({ line: "stack deploy --stored --prune shop" });
    expect([again.stdout, again.writes]).toEqual([expect.stringContaining("up to date"), []]);
    expect(
      (await world.ctl("stack files ls -p shop --format '{{.Name}}'")).split("\n").sort(),
    ).toEqual([
      "",
      "../base.yaml",
      "compose.yaml",
      "live.yaml",
      "site/a.sh",
      "site/b/c",
      "site/empty",
      "web.conf",
    ]);
    const edited = inCheckout({ "web.conf": "a\r\nB\r\nc\r\n" });
    const hunk = "@@ -1,3 +1,3 @@\n a\n-b\n+B\n c\n";
    expect(await world.ctl(`stack files diff ${flags}`, edited)).toBe(
      `--- web.conf\trevision 1, by ann\n+++ web.conf\tcheckout\n${hunk}`,
    );
    await world.ctl(`stack deploy --profile jobs ${flags} shop`, edited);
    expect(await world.ctl("stack files diff -p shop --revision 1 --to 2")).toContain(hunk);
    world.reads.length = 0;
    expect(await world.ctl("stack deploy --revision 1 shop")).toContain("~ service shop_web");
    expect(await world.ctl("stack history shop")).toContain("stored files of revision 1");
    expect(world.reads).toEqual([]);
  });
});

describe("stored files", () => {
  test("go with their revisions, and a removal keeps only the variables", async () => {
    const world = await ProjectWorld.start();
    for (let version = 1; version <= 12; version += 1)
      await world.ctl(deploy, sources["the shell"].having(String(version)));
    expect([...world.stored.keys()].filter((it) => it.startsWith("stack-files"))).toHaveLength(10);
    expect(await world.ctl("stack rm shop")).toContain("stack env rm --all -p shop");
    expect([...world.stored.keys()]).toEqual(["stack-project/shop"]);
    await world.ctl("stack deploy --stored shop", { exitCode: 3 });
    await world.ctl(deploy, { files: sources["the shell"].bare });
    expect(world.container()?.env).toEqual(["KEY=12"]);
    await world.ctl("stack rm shop");
    await world.ctl("stack env rm --all -p shop");
    expect(world.stored.size).toBe(0);
  });

  test("that are too large are left out, which makes the earlier ones outdated", async () => {
    const world = await ProjectWorld.start();
    await world.ctl(deploy, { files: { "compose.yaml": plain } });
    const large = `${toCompose({ image: "web:2" })}\n# ${randomBytes(300_000).toString("base64")}`;
    expect(await world.ctl(deploy, { files: { "compose.yaml": large } })).toContain("256 KiB");
    expect(await world.ctl("stack history shop")).toContain("the stored files are outdated");
    expect(await world.ctl("stack deploy --stored shop", { exitCode: 1 })).toContain(
      "--revision 1",
    );
  });
});

test("variables are bounded, and stacks that differ in case share none", async () => {
  const world = await ProjectWorld.start();
  await world.ctl("stack env set -p shop A=1");
  await world.ctl("stack env set -p Shop --stdin A", { stdin: "2\r\n" });
  const stdin = "x".repeat(512 * 1024);
  expect(await world.ctl("stack env set -p shop --stdin B", { stdin, exitCode: 1 })).toContain(
    "512 KiB",
  );
  await world.ctl("stack env rm -p shop B", { exitCode: 3 });
  const list = (stack: string) =>
    world.ctl(`stack env ls -p ${stack} --show-values --format {{.Value}}`);
  expect([await list("shop"), await list("Shop")]).toEqual(["1\n", "2\n"]);
});

test("nobody else reads a project, and nobody reaches it as a secret", async () => {
  const world = await ProjectWorld.start();
  const filter = compileFilter([{ kind: "secret", action: 7, filters: [] }]).value;
  const watched: unknown[] = [];
  world.onCommit = (commit) =>
    watched.push(toWatchMessage(commit, { filter, includeOldObject: true }));
  const files = { "compose.yaml": withSecret({ environment: "KEY" }) };
  await world.ctl(deploy, { files, shell: { KEY: "hunter2" } });
  const names = [...world.stored.keys()];
  expect(names).toHaveLength(3);
  expect(JSON.stringify(watched)).toContain("shop_key");
  const [viewer, rival] = [aUser({ role: "viewer" }), aUser({ stacks: ["bank"] })];
  const request = { stack: "shop", variables: [{ name: "KEY", value: "hunter2" }] };
  for (const rpc of ["RevealProject", "CheckVariables", "UpdateVariables", "SaveProjectFiles"])
    for (const user of [viewer, rival])
      await expect(world.call(user, rpc, request)).rejects.toThrow("permission denied");
  await expect(world.call(rival, "GetProject", request)).rejects.toThrow("permission denied");
  expect(JSON.stringify(await world.call(viewer, "GetProject", request))).not.toMatch(/KEY|sha256/);
  expect(JSON.stringify(await world.call(ci, "GetProject", request))).not.toContain("hunter2");
  for (const user of [ann, ci]) {
    const shown = JSON.stringify([watched, await world.call(user, "ListSecrets", {})]);
    for (const secretId of names) {
      expect(shown).not.toContain(secretId);
      const secrets = [
        { secretId, secretName: secretId, file: { name: "stolen", uid: "0", gid: "0" } },
      ];
      const resourceReferences = [{ resourceId: secretId, resourceType: "SECRET" }];
      const attempts = [
        ["GetSecret", { secretId }],
        ["RemoveSecret", { secretId }],
        [
          "CreateService",
          { spec: aStackService("shop", "x", { task: { container: { secrets } } }) },
        ],
        ["CreateService", { spec: aStackService("shop", "x", { task: { resourceReferences } }) }],
      ];
      for (const [rpc, attempt] of attempts)
        await expect(world.call(user, rpc, attempt)).rejects.toThrow(/not found|permission denied/);
    }
  }
});
