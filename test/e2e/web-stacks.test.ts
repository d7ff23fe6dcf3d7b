// A stack's whole life in Chromium, without a terminal. The tests share a swarm, in order.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeAll, describe, expect, test } from "vitest";
import { mustSucceed } from "../../packages/swarmctl/src/testing/observed-session.ts";
import { toBase } from "../../packages/swarmctl/src/view-model/areas/project.ts";
import { volume, WebLab } from "../lib/swarm/web-lab.ts";
import type { WebCommand } from "../lib/swarm/web-page.ts";
import type { Visitor } from "../lib/swarm/web-visitor.ts";

const lab = new WebLab({ what: "stacks in the web UI", programs: ["restic"], secrets: /hunter2/ });
const { ctl, isPossible } = lab;
const serverSecret = "only-the-server-knows-this";
const markup = "<img src=x onerror=alert(1)>";
const file = `# ${markup}
services:
  api:
    image: swarmkit-test:latest
    command: [sleep, "100000"]
    environment: { MODE: "\${MODE}" }
    network_mode: none
    stop_signal: SIGKILL
    volumes: ["${volume}:/data"]
    secrets: [token]
    configs: [settings]
    deploy:
      labels: { swarmkit.ts.backup-method: pause, swarmkit.ts.keep-project: "true" }
      update_config: { monitor: 1s }
volumes: { ${volume}: }
secrets: { token: { environment: TOKEN } }
configs: { settings: { content: "color = blue" } }
`;

let server: WebCommand;
/** The user of the current tests. */
let user: Visitor;

const inTask = (script: string) => ctl("task exec shop_api.1 sh -c", script);
const editor = () => user.page.getByRole("textbox", { name: "compose.yaml" });
const upload = (label: string, buffer: Buffer) =>
  user.field(label).setInputFiles({ name: "a", mimeType: "", buffer });

async function logIn(words: string): Promise<void> {
  if (user) await lab.close(user);
  server = await lab.serveUser(words, { OF_SERVER: serverSecret });
  user = await lab.open(server.url);
  await user.page.getByRole("heading", { name: "Overview" }).waitFor();
}

/** Returns the action that deploys a pasted file. */
async function toDeployment(session: ReturnType<WebLab["connect"]>, text: string) {
  const project = await session.query("project", { stack: "shop" });
  const base = toBase(project.ok ? project.value : { variables: [] });
  const edits = { base, isPasted: true, files: [{ path: "compose.yaml", text }], variables: [] };
  return { kind: "deploy", stack: "shop", edits, message: "", prunes: false };
}

beforeAll(async () => {
  if (!isPossible) return;
  const { directory } = lab.swarm;
  await ctl("image push --stack shop swarmkit-test:latest");
  await ctl(`backup enable ${directory}/repository --output ${directory}/kit.txt`);
  await logIn("dana --role deployer --stack shop");
});

afterEach(() => expect(user?.messages.join() ?? "").not.toContain(serverSecret));

describe.runIf(isPossible)("the deployer of a new stack", () => {
  test("gets no file and no variable of the server", async () => {
    const path = join(lab.swarm.directory, "private");
    writeFileSync(path, `LEAK=${serverSecret}\n`);
    const service = (keys: string) => `services: { a: { image: "swarmkit-test:latest", ${keys} } }`;
    const session = lab.connect(server);
    const plan = async (text: string) =>
      JSON.stringify(await session.plan(await toDeployment(session, text)));
    for (const text of [
      service(`env_file: [${path}]`),
      `${service("secrets: [s]")}\nsecrets: { s: { file: ${path} } }`,
      `include: [${path}]`,
      service(`extends: { file: ${path}, service: b }`),
    ])
      expect(await plan(text)).toMatch(/^{"ok":false.*deploy from the project's directory/);
    expect(await plan(service('command: "echo $OF_SERVER"'))).toMatch(/OF_SERVER.* is not set/);
    const optional = service(`env_file: [{ path: ${path}, required: false }]`);
    expect(await plan(optional)).not.toContain("LEAK");
  });

  test("deploys an uploaded file with its variables", async () => {
    await user.visit("stacks");
    await user.check("No stacks yet");
    await user.link("Deploy a stack").click();
    await user.field("Stack name").fill("shop");
    await upload(
      "Upload Compose file",
      Buffer.from(`\ufeff${file.replaceAll("\n", "\r\n")}`, "utf16le"),
    );
    await user.check(/TOKEN.* is not set/);
    await upload("Upload .env", Buffer.from("MODE=hunter2-old\r\nTOKEN=hunter2-first\r\n"));
    await user.field("Message").fill("the first release");
    await user.begin("Deploy", "shop_api");
    expect(await lab.swarm.services()).toEqual([]);
    await user.confirm("Deploy", "Deployed");
    await user.check("1/1 tasks running");
    await user.escape();
    expect(await ctl("stack files show -p shop")).toBe(file);
    expect(await inTask("echo kept > /data/value; cat /run/secrets/token")).toBe("hunter2-first");
    await user.visit("stacks/shop/history");
    await user.see("the first release");
  });

  test("changes one variable and deploys it, in four clicks from the overview", async () => {
    await user.visit("overview");
    const clicks = await user.countClicks(async () => {
      await user.link("shop").click();
      await user.button("Change: MODE").click();
      await user.page.keyboard.type("hunter2-new");
      await user.check("Changed");
      await user.begin("Deploy", "shop_api");
      await user.finish("Deploy", "Deployed");
    });
    expect(clicks).toBe(4);
    expect(await inTask("echo $MODE; cat /run/secrets/token")).toBe("hunter2-new\nhunter2-first");
  });
});

describe.runIf(isPossible)("the editor", () => {
  test("shows a user's text as text, and a value only on request", async () => {
    await user.link("Edit").click();
    await user.see("No problems found");
    await user.see(markup);
    expect(user.messages.join()).not.toContain("hunter2");
    await user.button("Show: MODE").click();
    await user.check("hunter2-new");
  });

  test("keeps a draft through Escape and a reload, but not in the browser's storage", async () => {
    await editor().fill(file.replace("command:", `"${markup}": hunter2-literal\n    comand:`));
    await user.field("New variables").fill(`EXTRA='hunter2${markup}'`);
    await user.button("Add").click();
    await user.see(/did you mean .*command/);
    await user.page.keyboard.press("Escape");
    // A reload would overtake the request that saves the draft.
    const session = lab.connect(server);
    const readDraft = () => mustSucceed(session.query("draft", { stack: "shop" }));
    await expect.poll(readDraft, { timeout: 30_000 }).toContain("EXTRA");
    expect(await user.readStorage()).not.toContain("hunter2");
    await user.page.reload();
    await user.see("hunter2-literal");
    await user.button("Show: EXTRA").click();
    await user.see(`hunter2${markup}`);
    await user.button(/^Line 6/).waitFor();
    await user.begin("Discard draft", "Your changes");
    await user.button("Discard").click();
    await user.check("No problems found");
  });

  test("completes a key, shows a conflict and deploys, by keyboard alone", async () => {
    const { keyboard } = user.page;
    const clicks = await user.countClicks(async () => {
      await user.press(editor(), "");
      await keyboard.press("Control+End");
      await keyboard.type("netw");
      await user.page.getByRole("option", { name: "networks" }).waitFor();
      await user.check("networks");
      await keyboard.press("Escape");
      await keyboard.press("Shift+Home");
      await keyboard.type("# by keyboard");
      await user.press(user.button("Change: MODE"), "\nhunter2-typed\n");
      await ctl("stack env set -p shop TOKEN=hunter2-other");
      await user.check(/changed TOKEN/);
      expect(await user.button("Deploy").isDisabled()).toBe(true);
      await user.press(user.button("Update my draft"));
      await user.press(user.button("Deploy"));
      await user.press(user.dialog.getByRole("button", { name: "Deploy", exact: true }));
      await user.seeVerdict("Deployed");
      await user.press(user.button("Close"));
    });
    expect(clicks).toBe(0);
    expect(await ctl("stack files show -p shop")).toBe(`${file}# by keyboard`);
    expect(await inTask("echo $MODE; cat /run/secrets/token")).toBe("hunter2-typed\nhunter2-other");
  });
});

describe.runIf(isPossible)("the deployer of a running stack", () => {
  test("rotates a secret, saves a backup that is not theirs to restore, and reads a config", async () => {
    await user.visit("stacks/shop/data");
    await user.button(/^Rotate: shop_token/).click();
    await user.field("New value").fill("hunter2-rotated");
    await user.begin("Show plan", "switches to this version");
    await user.finish("Rotate", /^Rotated secret/);
    expect(await inTask("cat /run/secrets/token")).toBe("hunter2-rotated");
    expect(user.messages.join()).not.toMatch(/hunter2-(first|other|rotated)/);
    await user.begin("Back up now: shop_api", "Equivalent command");
    await user.finish("Back up now", "Backed up shop_api");
    await user.check(/^Today, /);
    expect(await user.button(/^Restore/).count()).toBe(0);
    await user.link(/^shop_settings/).click();
    await user.check("color = blue");
  });

  test("is warned of what a deployment takes away, and must accept a risk", async () => {
    // The warnings may not depend on the latest revision, which then has only this service.
    const other = join(lab.swarm.directory, "other.yaml");
    const idle = "{ image: swarmkit-test:latest, network_mode: none, deploy: { replicas: 0 } }";
    writeFileSync(other, `services: { other: ${idle} }`);
    await ctl(`stack deploy --file ${other} shop`);
    await user.visit("stacks/shop/edit");
    await editor().fill(file.replace(/environment: \{ MODE.*/, ""));
    await user.begin("Deploy", "removes MODE from the environment of shop_api");
    const risk = user.dialog.getByRole("checkbox", { name: /shop_token would return to data/ });
    await user.button("Deploy").click();
    await risk.and(user.page.locator(":invalid:focus")).waitFor();
  });
});

describe.runIf(isPossible)("a viewer", () => {
  beforeAll(() => logIn("vic --role viewer"));

  test("has no button, and gets no stored file or value in any message", async () => {
    const actions = user.page
      .getByRole("main")
      .getByRole("button", { name: /^(Roll|Re[ms]|Back up|Rot|Change|Show:|Deploy)/ });
    for (const path of ["stacks/shop", "stacks/shop/history", "stacks/shop/data", "backups"]) {
      await user.visit(path);
      await user.see(/shop_api/);
      expect(await actions.count()).toBe(0);
    }
    await user.visit("services/shop_api/inspect");
    await user.see("MODE");
    await user.visit("stacks/shop/edit");
    await user.check("Files and variables are hidden");
    expect(user.messages.join()).not.toMatch(/hunter2|onerror|by keyboard|color = blue/);
  });

  test("is refused every action and every secret by the managers", async () => {
    const session = lab.connect(server);
    const backupId = (await ctl("backup ls shop_api --format {{.ID}}")).split("\n")[0];
    for (const action of [
      await toDeployment(session, file),
      { kind: "rollback-stack", stack: "shop", revision: 1 },
      { kind: "rotate-secret", name: "shop_token", data: "x" },
      { kind: "back-up", name: "shop_api" },
      { kind: "verify", name: "shop_api", backupId },
      { kind: "restore", name: "shop_api", backupId },
      { kind: "revoke", name: "dana", keyId: "", includesIssued: false },
    ]) {
      const planned = await session.plan(action);
      const outcome = planned.ok ? await session.apply(action, planned.value.basis) : planned;
      expect.soft(JSON.stringify(outcome), action.kind).toMatch(/"ok":false.*viewer/);
    }
    for (const [name, request] of Object.entries({
      users: {},
      audit: { text: "" },
      variableValue: { stack: "shop", name: "MODE", file: "" },
    }))
      expect.soft(JSON.stringify(await session.query(name, request))).toMatch(/"ok":false.*viewer/);
  });
});

describe.runIf(isPossible)("an admin", () => {
  beforeAll(() => logIn("ada --role admin"));

  test("restores yesterday's data in four clicks from the overview, and undoes it in two", async () => {
    await inTask("echo later > /data/value");
    // The manager stamps a backup with the real time, so the browser's clock moves forward instead.
    const { backups } = await lab.swarm.local.api.use((it) =>
      it.call("ListBackups", { service: "shop_api" }),
    );
    const date = new Date(backups[0]?.timeMs ?? 0);
    await user.page.clock.setFixedTime(date.setDate(date.getDate() + 1));
    const restore = await user.countClicks(async () => {
      await user.link("shop").click();
      await user.link("Data").click();
      await user.begin(/^Restore: shop_api, Yesterday/, "replaced by the backup");
      await user.confirm("Restore", "Restored shop_api");
    });
    expect(await inTask("cat /data/value")).toBe("kept\n");
    const undo = await user.countClicks(async () => {
      await user.begin("Undo restore", "replaced by the old copy");
      await user.finish("Undo restore", "Undid the restore of shop_api");
    });
    expect(await inTask("cat /data/value")).toBe("later\n");
    expect({ restore, undo }).toEqual({ restore: 4, undo: 2 });
    await user.check("Before data was put back");
  });

  test("verifies a backup by keyboard, and reaches a restore", async () => {
    await user.press(user.button("Verify: shop_api"));
    await user.check("Equivalent command");
    await user.press(user.button("Verify"));
    await user.seeVerdict("Verified the backup of shop_api");
    await user.escape();
    await user.see(/verified/);
    await user.press(user.button(/^Restore: shop_api/));
    await user.press(user.dialog.getByRole("button", { name: "Restore", exact: true }), "");
  });
});
