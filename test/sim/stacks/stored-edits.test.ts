// The page deploys a stack's stored project with a user's edits.
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Compose's syntax

import { expect, test } from "vitest";
import type { ControlClient } from "../../../packages/swarmctl/src/client/control-client.ts";
import { mustSucceed } from "../../../packages/swarmctl/src/testing/observed-session.ts";
import { runSwarmctl } from "../../../packages/swarmctl/src/testing/run-swarmctl.ts";
import {
  fromExact,
  projectQueries,
  toBase,
} from "../../../packages/swarmctl/src/view-model/areas/project.ts";
import type { ViewSession } from "../../../packages/swarmctl/src/view-model/session.ts";
import { stepsOf } from "../../../packages/swarmctl/src/view-model/steps.ts";
import { aUser } from "../../../packages/swarmd/src/testing/access-world.ts";
import { type Command, crashingCommand } from "./deploy-world.ts";
import { ann, ci, ProjectWorld, toCompose } from "./project-world.ts";

const stack = "shop";
const web = { environment: { LEVEL: "${LEVEL}", KEY: "${KEY}" } };
const files = { "compose.yaml": toCompose(web), ".env": "LEVEL=info\nKEY=s3cret" };
const level = (value?: string) => ({ variables: [{ name: "LEVEL", file: "", value }] });
const file = (text: string) => ({ files: [{ path: "compose.yaml", text }] });
const withBind = file(toCompose({ ...web, volumes: ["/etc:/host"] }));

async function start(own: object = {}, user = ann, defaults = "safe"): Promise<ProjectWorld> {
  const world = await ProjectWorld.start(defaults);
  await world.ctl("stack deploy -d shop", { files: { ...files, ...own }, user });
  return world;
}

function asPage(work: (session: ViewSession) => Promise<unknown>, more: Partial<Command> = {}) {
  let result: Promise<unknown> | undefined;
  const serveWeb = async ({ session }: { session: ViewSession }) => {
    result = work(session);
    await result.catch(() => undefined);
  };
  // The simulated leader has no list of problems, and only an administrator could compute it.
  const withProblems = (client: ControlClient): ControlClient => ({
    ...client,
    call: async (name, request) =>
      name === "ListProblems" ? ({ problems: [] } as never) : await client.call(name, request),
  });
  const program: typeof runSwarmctl = (line, { world, ...options } = {}) => {
    const connect = async (...given: never[]) => withProblems(await world.connect(...given));
    return runSwarmctl(line, { ...options, world: { ...world, connect, serveWeb } });
  };
  return { command: { line: "web", user: ann, program, ...more }, result: () => result };
}

async function inPage(world: ProjectWorld, ...given: Parameters<typeof asPage>): Promise<string> {
  const { command, result } = asPage(...given);
  const { exitCode, stderr } = await world.run(command);
  expect(exitCode, stderr).toBe(0);
  return JSON.stringify(await result());
}

async function toEdits(session: ViewSession, edits: object) {
  const base = toBase(await mustSucceed(session.query("project", { stack })));
  return { base, isPasted: false, files: [], variables: [], ...edits };
}

/** Returns the plan and the outcome. */
function deploy(edits: object) {
  return async (session: ViewSession) => {
    const action = {
      kind: "deploy",
      stack,
      edits: await toEdits(session, edits),
      message: "",
      prunes: false,
    } as const;
    const plan = await session.plan(action);
    return [plan, plan.ok && (await session.apply(action, plan.value.basis))];
  };
}

const lint = (edits: object) => async (session: ViewSession) =>
  await session.query("lint", { stack, edits: await toEdits(session, edits) });
const readBase = async (world: ProjectWorld) => ({
  base: JSON.parse(await inPage(world, (session) => toEdits(session, {}))).base,
});
const values = (world: ProjectWorld) =>
  world.ctl("stack env ls -p shop --show-values --format {{.Name}}={{.Value}}");
const succeeded = /"verdict","tone":"ok"/;

test("a changed variable is deployed and stored, and the home and the secrets stay", async () => {
  const more = { ...web, volumes: ["./data:/data"], secrets: ["s"] };
  const compose = toCompose(more, { secrets: { s: { file: "s.txt" } } });
  const world = await start({ "compose.yaml": compose, "s.txt": "from-file" });
  for (const value of ["debug", "info"]) {
    const output = await inPage(world, deploy(level(value)));
    expect(output).toMatch(succeeded);
    expect(output).not.toMatch(/s3cret|"risk"|"warning"/);
    expect(world.container()?.env).toEqual(["KEY=s3cret", `LEVEL=${value}`]);
    expect(await values(world)).toContain(`LEVEL=${value}`);
  }
  expect([world.secretOf(), world.container()?.mounts[0]?.source]).toEqual([
    "from-file",
    "/shop/data",
  ]);
  const imported = { variables: [{ name: "LEVEL", file: "", value: "debug", isImported: true }] };
  expect(await inPage(world, deploy(imported))).toContain("revert:shop:LEVEL");
});

test("an included file opens exactly, and keeps its line endings", async () => {
  const part = "# \u202e\r\nservices: {db: {image: 'db:1'}}\r\n";
  const world = await start({
    "compose.yaml": toCompose(web, { include: ["db.yaml"] }),
    "db.yaml": part,
  });
  await inPage(world, async (session) => {
    const { digest } = (await toEdits(session, {})).base;
    const json = await mustSucceed(session.query("composeFiles", { stack, digest }));
    expect(json).toMatch(/^[ -~]+$/);
    const [, { path = "", text = "" } = {}] = fromExact(json);
    await deploy({ files: [{ path, text: text.replace("db:1", "db:2") }] })(session);
  });
  expect(await world.ctl("stack files show -p shop db.yaml")).toBe(part.replace("db:1", "db:2"));
});

test("an administrator who edits a deployer's files does not adopt them", async () => {
  const world = await start({}, ci);
  for (const edits of [level("debug"), file(toCompose({ ...web, user: "a" }))])
    expect(await inPage(world, deploy(edits))).toMatch(
      /only the rights of ci.*"verdict","tone":"ok"/,
    );
  expect(await inPage(world, deploy(withBind))).toMatch(
    /"ok":false.*permission denied.*rights of ci/,
  );
  // The deployer's other variable still limits a file that the administrator has supplied.
  const pasted = { ...withBind, isPasted: true };
  expect(await inPage(world, deploy(pasted))).toMatch(
    /"ok":false.*stored KEY has only the rights of ci/,
  );
  const variables = [{ name: "KEY", file: "", value: "s3cret" }];
  expect(await inPage(world, deploy({ ...pasted, variables }))).toMatch(succeeded);
});

test("a deployer's edit of an administrator's files limits later deployments", async () => {
  const world = await start();
  await inPage(world, deploy(file(toCompose({ ...web, user: "a" }))), { user: ci });
  expect(await inPage(world, deploy(withBind))).toMatch(/"ok":false.*rights of ci/);
});

test.each([
  ["stack env set -p shop KEY=other", /ci changed KEY/],
  ["stack deploy -d shop", /ci stored other files/, { "compose.yaml": `# new\n${toCompose(web)}` }],
  [
    "stack deploy -d shop",
    /ci deployed revision 2/,
    { "compose.yaml": toCompose({ ...web, user: "b" }) },
  ],
])("after %s, an earlier draft is refused", async (line, reason, theirs = {}) => {
  const world = await start();
  const base = await readBase(world);
  await world.ctl(line, { user: ci, files: theirs });
  expect(await inPage(world, deploy({ ...base, ...level("debug") }))).toMatch(reason);
  expect(await values(world)).toContain("LEVEL=info");
});

test("a variable that is set after the last check is not overwritten", async () => {
  const world = await start();
  const theirs = { stack, variables: [{ name: "LEVEL", value: "theirs" }] };
  let write: Promise<unknown> | undefined;
  const observe = (name: string) => {
    if (name === "UpdateVariables") write ??= world.call(ci, name, theirs);
  };
  expect(await inPage(world, deploy(level("mine")), { observe })).toMatch(
    /another client has changed the variable LEVEL/,
  );
  await write;
  expect(await values(world)).toContain("LEVEL=theirs");
});

test("of two simultaneous edits with equal services, the overwritten one fails", async () => {
  const world = await start();
  for (let round = 0; round < 5; round += 1) {
    const base = await readBase(world);
    const texts = ["a", "b"].map((name) => `# ${name}${round}\n${toCompose(web)}`);
    const pages = texts.map((text) => asPage(deploy({ ...base, ...file(text) })));
    await world.runTogether(pages.map(({ command }) => command));
    const stored = await world.ctl("stack files show -p shop");
    for (const [index, page] of pages.entries())
      if (texts[index] !== stored)
        expect(JSON.stringify(await page.result())).toContain('"ok":false');
  }
});

test.each([
  ["safe", "LEVEL=1\n"],
  ["docker", ""],
])("with %s defaults, a pasted stack stores what a checkout would", async (defaults, stored) => {
  const world = await ProjectWorld.start(defaults);
  const variables = ["LEVEL", "UNUSED"].map((name) => ({ name, file: "", value: "1" }));
  const pasted = (more: object) => deploy({ isPasted: true, variables, ...file(toCompose(more)) });
  for (const [more, reason] of [
    [{ volumes: ["./data:/data"] }, /mount of .\/data needs/],
    [{ volumes: ["$PWD/data:/data"] }, /mount of .*data needs/],
    [{ volumes: ["$HOME/data:/data"] }, /HOME is not set/],
    [{ image: undefined, build: "." }, /build needs/],
  ] as const)
    expect(await inPage(world, pasted(more))).toMatch(reason);
  const output = await inPage(world, pasted({ user: "${LEVEL}" }));
  expect(output).toMatch(/does not store (LEVEL.*)?UNUSED.*"verdict","tone":"ok"/);
  expect([world.container()?.user, await values(world)]).toEqual(["1", stored]);
});

const run = (value: string) => ({ variables: [{ name: "RUN", file: "", value }] });

/** Without `edits`, the file is what fails. */
async function failRelease(edits: object | undefined, action: string) {
  const more = { command: "${RUN:-serve}", deploy: { update_config: { failure_action: action } } };
  const world = await ProjectWorld.start();
  const compose = toCompose({ ...web, ...more });
  await world.ctl("stack deploy shop", { files: { ...files, "compose.yaml": compose } });
  const crashing = file(compose.replace("serve", crashingCommand));
  const [, outcome] = JSON.parse(await inPage(world, deploy(edits ?? crashing)));
  return { world, base: outcome.failure.base };
}

test.each(["pause", "rollback"])(
  "a draft continues after its own failure and a %s",
  async (action) => {
    const { base, world } = await failRelease(run(crashingCommand), action);
    const output = await inPage(world, deploy({ base, ...run("fixed") }));
    expect(output).toMatch(succeeded);
    expect(output).not.toContain('"risk"');
  },
);

test.each([
  ["a variable", run(crashingCommand), "pause", "stack rollback shop"],
  ["a file", undefined, "pause", "service rollback shop_web"],
  ["a file", undefined, "rollback", "stack ls"],
])("%s that has failed comes back only with consent (%#)", async (_, edits, action, line) => {
  const { world } = await failRelease(edits, action);
  await world.ctl(line);
  const [plan] = JSON.parse(await inPage(world, deploy(level("debug"))));
  expect(stepsOf(plan.value.steps, "risk")).toMatchObject([
    { text: expect.stringMatching(/changes shop_web \(command\), which/) },
  ]);
});

test("a failure offers its rollback even if that needs consent", async () => {
  const compose = (more: object) =>
    toCompose({ volumes: ["data:/data"], ...more }, { volumes: { data: {} } });
  const world = await ProjectWorld.start();
  await world.ctl("stack deploy shop", { files: { "compose.yaml": compose({}) } });
  const edits = file(compose({ image: "web:2", command: crashingCommand }));
  const [, { failure }] = JSON.parse(await inPage(world, deploy(edits)));
  expect(failure.remedy).toContain("--accept-risk downgrade:");
  expect(failure.wayBack).toEqual({ kind: "rollback-stack", name: stack });
});

test("a rollback to a rollback names the variables that both have left", async () => {
  const { world } = await failRelease(run(crashingCommand), "pause");
  await world.ctl("stack rollback shop");
  await inPage(world, deploy(level("debug")));
  expect(await world.ctl("stack rollback shop --to 3")).toMatch(/newer (RUN.*LEVEL|LEVEL.*RUN);/);
  const rows = await inPage(world, async (session) =>
    (await mustSucceed(session.query("project", { stack }))).variables
      .flatMap((it) => (it.isLeftOver ? it.name : []))
      .sort(),
  );
  expect(rows).toBe('["LEVEL","RUN"]');
});

test("a plan warns of a stored change that is not the draft's", async () => {
  const world = await start();
  await world.ctl("stack env set -p shop KEY=other");
  expect(await inPage(world, deploy(level("debug")))).toMatch(
    /"warning","text":"[^"]*shop_web \(environment KEY\)"/,
  );
});

test("a service that changes after the plan's last check stops the deployment", async () => {
  const world = await start();
  let isApplying = false;
  let scaling: Promise<unknown> | undefined;
  const output = await inPage(
    world,
    async (session) => {
      const action = {
        kind: "deploy",
        stack,
        edits: await toEdits(session, level("debug")),
        message: "",
        prunes: false,
      } as const;
      const { basis } = await mustSucceed(session.plan(action));
      isApplying = true;
      return await session.apply(action, basis);
    },
    {
      observe(name) {
        if (!isApplying || name !== "PlanChanges") return;
        const [service] = world.view.find("service", { by: "name", name: "shop_web" });
        const spec = { ...service?.spec, replicated: { replicas: 2 } };
        scaling ??= world.call(ann, "UpdateService", {
          serviceId: service?.id,
          serviceVersion: service?.meta.version,
          spec,
        });
      },
    },
  );
  await scaling;
  expect(output).toContain("was modified after the plan was made");
});

test("an edit that needs the project's directory is not passed off as deployed", async () => {
  const toText = (path: string) =>
    toCompose({ ...web, secrets: ["s"] }, { secrets: { s: { file: path } } });
  const world = await start({ "compose.yaml": toText("s.txt"), "s.txt": "from-file" });
  const output = await inPage(world, deploy(file(toText("new.txt"))));
  expect(output).toContain("secrets.s.file has no effect");
  expect(output).not.toContain("up to date");
});

test("errors speak of merge markers and of the editor's options", async () => {
  const world = await start();
  const marked = "services:\n<<<<<<< yours\n  a: {}\n=======\n  b: {}\n>>>>>>> ann\n";
  expect(await inPage(world, lint(file(marked)))).toMatch(/"line":2,.*merge conflict/);
  const renamed = toCompose({ volumes: ["v:/v"] }, { volumes: { v: {} } });
  await world.ctl("stack deploy shop", { files: { "compose.yaml": renamed } });
  const output = await inPage(world, deploy(file(renamed.replace('"web"', '"app"'))));
  expect(output).toContain("Remove what is no longer in the files");
  expect(output).not.toContain("--prune");
});

test("lint lists every missing variable, and reads no stored value", async () => {
  const world = await start();
  const more = { ports: ["${KEY}"], user: "${A}:${B}", hostname: "${E}${C:?}", secrets: ["s"] };
  const text = toCompose({ ...more, ports: undefined }, { secrets: { s: { environment: "D" } } });
  const calls: string[] = [];
  const observe = (name: string) => void calls.push(name);
  const output = await inPage(
    world,
    async (session) => [
      await lint(file(text))(session),
      await lint(file(toCompose({ ports: more.ports, imag: 1 })))(session),
    ],
    { observe },
  );
  const [first, second] = JSON.parse(output);
  expect(first.value.missing).toEqual(["A", "B", "C", "D", "E"]);
  expect(second.value.problems).toMatchObject([
    { path: "compose.yaml", line: 8, text: expect.stringContaining('"image"') },
  ]);
  // The one reading is that of the files.
  expect(calls.filter((it) => it === "RevealProject")).toHaveLength(1);
});

test.each([
  ["a viewer", { user: aUser({ role: "viewer" }) }],
  ["another stack's deployer", { user: aUser({ stacks: ["bank"] }) }],
  ["--read-only", { line: "web --read-only" }],
])("%s gets no file and no value", async (_, more) => {
  const world = await start();
  const { base } = await readBase(world);
  const edits = { base, isPasted: false, files: [], variables: [] };
  const request = { stack, digest: base.digest, name: "KEY", file: "", files: [], path: [], edits };
  const ask = (session: ViewSession) =>
    Promise.all(Object.keys(projectQueries).map((name) => session.query(name as "lint", request)));
  const stored = /s3cret|web:1|LEVEL/;
  expect(await inPage(world, ask)).toMatch(stored);
  expect(await inPage(world, ask, more)).not.toMatch(stored);
});

test("drafts are bounded, and belong to one login", async () => {
  const world = await ProjectWorld.start();
  const next = "x".repeat(800_000);
  await inPage(world, async (session) => {
    const keep = async (name: string) => (await session.query("draft", { stack: name, next })).ok;
    expect([await keep("a"), await keep("b"), await keep("c")]).toEqual([true, true, false]);
    expect(await mustSucceed(session.query("draft", { stack: "a" }))).toBe(next);
  });
  const read = (session: ViewSession) => mustSucceed(session.query("draft", { stack: "a" }));
  expect(await inPage(world, read)).toBe('""');
});
