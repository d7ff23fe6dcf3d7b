// Makes tasks print their secrets and environment values, and searches every place where the swarm stores or shows text.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import {
  mustSucceed,
  observeSession,
} from "../../packages/swarmctl/src/testing/observed-session.ts";
import { decodeJournalRecord } from "../../packages/swarmd/src/shell/worker/agent/journal-record.ts";
import { run } from "../../scripts/lib/base/run.ts";
import { callEngine, requestEngine } from "../../scripts/lib/engine/engine-api.ts";
import { ContainerHosts } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import { toNodeCommand } from "../../scripts/lib/swarm/local-swarm.ts";
import { findSecrets, type Place, readPlaces } from "../lib/base/secret-search.ts";
import { openStore } from "../lib/swarm/stored-store.ts";

const title = "secrets and environment values appear in no error, log or event";
const isPossible = hasGoEngine("masked-values.test.ts") && hasNetworkLabFor(title);
const image = "swarmkit-test:latest";
const flags = [
  ...["--log-level", "debug", "--listen-metrics", "127.0.0.1:9323"],
  ...["--listen-docker-api", "unix:///run/docker/swarm.sock"],
  ...["--listen-docker-api-readonly", "unix:///run/docker/readonly.sock"],
];

const password = `Zq7'Wv"k3 Jx9/Lm2`;
const certificate = "Hb5Tn8Yc1Rd4\nPg6Ks0Vf3Xw7\n";
const variable = "Ue2Ni9Oa4Mz6";
/** Parts of the values that quoting and truncation leave intact. */
const planted = Object.entries({
  "start of the password": "Zq7'",
  "end of the password": "Jx9/Lm2",
  "first line": "Hb5Tn8",
  "second line": "Pg6Ks0",
  variable,
}).map(([name, value]) => ({ name, value: Buffer.from(value) }));

const settings = [
  "--no-resolve-image",
  ...["--secret", "password", "--secret", "certificate", "--restart-condition", "none"],
  ...["--env", `API_KEY=${variable}`, "--env", "STATE=unhealthy", "--env", "PORT=80"],
];
const health = ["--health-interval", "200ms", "--health-retries", "1", "--health-cmd"];
const printAll =
  'cd /run/secrets; set -x; : port "$PORT" "$(cat password)" "$API_KEY"; set +x; ' +
  'tail -n 1 certificate; echo "$API_KEY" | base64; base64 password; exit 1';
const printTruncated = "printf '%4090s' ''; cat /run/secrets/certificate; exit 1";

test.runIf(isPossible)(title, async () => {
  const hosts = await ContainerHosts.start("mv", ["one"], { flags });
  onTestFinished(() => hosts.destroy());
  const { local } = hosts;
  const places: Place[] = [];
  const note = (name: string, content: unknown): string => {
    const text = typeof content === "string" ? content : JSON.stringify(content);
    places.push({ name, content: Buffer.from(text) });
    return text;
  };
  await provokeFailures(hosts, note);
  await readCommands(hosts, note);
  await readDockerSockets(hosts, note);
  await readViewModel(hosts, note);
  const metrics = "fetch('http://127.0.0.1:9323/metrics').then((r) => r.text()).then(console.log)";
  expect(note("metrics", await hosts.runOn("one", process.execPath, "-e", metrics))).toContain(
    "swarm_node_manager",
  );

  await local.stopAll();
  expect(note("log", readFileSync(local.manager.logFile, "utf8"))).toContain("port 80");
  const store = await openStore(local.manager);
  for (const table of ["task", "service", "resource"] as const) {
    const objects = store.find(table, { by: "all" });
    note(`stored ${table}s`, JSON.stringify(objects, withoutEnvironment));
  }
  for (const file of readPlaces(local.manager.stateDirectory)) {
    if (!file.name.startsWith("worker/tasks/")) places.push(file);
    else note(file.name, JSON.stringify(decodeJournalRecord(file.content), withoutEnvironment));
  }
  // The log of a task is passed through, which also shows that the search works.
  expect(findSecrets(planted, places)).toEqual(
    ["end of the password", "second line", "start of the password", "variable"].map(
      (name) => `${name} in service logs`,
    ),
  );
});

type Note = (name: string, content: unknown) => string;

/** A spec has its variables by design. */
function withoutEnvironment(key: string, value: unknown): unknown {
  if (value instanceof Uint8Array) return Buffer.from(value).toString();
  return key === "env" || key === "Env" ? undefined : value;
}

async function provokeFailures(hosts: ContainerHosts, note: Note): Promise<void> {
  const { local } = hosts;
  const socket = join(hosts.engine("one").path, "run", "swarm.sock");
  for (const [Name, data] of Object.entries({ password: `${password}\n`, certificate })) {
    const body = { Name, Data: Buffer.from(data).toString("base64") };
    await callEngine(socket, { method: "POST", path: "/secrets/create", body });
  }
  const create = (name: string, ...words: readonly string[]) =>
    local.ctl("service", "create", "--name", name, ...settings, ...words, image, "sleep", "999");
  const quick = ["--stop-grace-period", "1ms", ...health];
  const results = await Promise.all([
    create("traced", ...quick, printAll),
    create("truncated", ...quick, printTruncated),
    create("late", ...quick, `test -e /sick || exit 0; ${printAll}`),
    create("hooked", "--pre-deploy", `sh -c '${printAll}'`),
  ]);
  const [traced, truncated, , hooked] = results.map(({ stdout, stderr }, index) =>
    note(`service create ${index}`, stdout + stderr),
  );
  expect(traced).toMatch(/unhealthy container: .* : port 80 '\*\*\*' \*\*\*/);
  expect(truncated).toContain("unhealthy container: ***...");
  expect(hooked).toMatch(/^ {2}Last log lines of hooked-.*\n {4}(.*\n)*.*port 80 '\*\*\*' \*\*\*/m);

  // The next swarmd finds the container unhealthy before it has received any secret.
  await local.manager.stop("SIGKILL");
  await hosts.exec("late", "touch", "/sick");
  const list = () => hosts.engine("one").docker("ps", "--filter", "name=late");
  await hosts.until("the container to be unhealthy", list, /unhealthy/);
  local.manager.start();
  await local.waitUntilServing();
  await local.untilOutput(["service", "ps", "--no-trunc", "late"], /FAILED.*port 80 '\*\*\*'/is);

  const ContainerSpec = { Image: "127.0.0.1:1/none", Env: [`PW=${variable}\0z`] };
  const body = { Name: "nul", TaskTemplate: { ContainerSpec } };
  const refusal = await requestEngine(socket, { method: "POST", path: "/services/create", body });
  expect(note("refusal", refusal.text)).toContain("PW contains a NUL byte");
}

async function readCommands(hosts: ContainerHosts, note: Note): Promise<void> {
  const { local } = hosts;
  const show = async (...words: readonly string[]): Promise<string> => {
    const { stdout, stderr } = await local.ctl(...words);
    return note(words.join(" "), stdout + stderr);
  };
  expect(await show("events", "--since", "1h", "--until", "0s")).toContain("port 80");
  for (const name of ["traced", "late"]) {
    expect(await show("service", "ps", "--no-trunc", name)).toContain("port 80");
    expect(await show("task", "why", name)).toMatch(/health check (failed|has never passed)/);
  }
  expect(await show("job", "ls", "hooked")).toContain("hooked-");
  const { tasks, services } = await local.api.read();
  note("statuses", JSON.stringify([tasks, services], withoutEnvironment));
  const hook = services.find(({ spec }) => spec.annotations.name.startsWith("hooked-"));
  const logs = await local.ctl("service", "logs", hook?.id ?? "");
  note("service logs", logs.stdout + logs.stderr);

  const { words, environment } = toNodeCommand(local.manager, ["doctor"]);
  const onHost = ["--target", String(hosts.engine("one").pid), "--mount", "--net", "--"];
  const doctor = await run("nsenter", [...onHost, process.execPath, ...words], { environment });
  expect(note("doctor", doctor.stdout + doctor.stderr)).toContain("swarmd");
}

async function readDockerSockets(hosts: ContainerHosts, note: Note): Promise<void> {
  const events = `/events?since=1&until=${Math.floor(Date.now() / 1000)}`;
  for (const name of ["swarm.sock", "readonly.sock"]) {
    const socket = join(hosts.engine("one").path, "run", name);
    for (const path of ["/tasks", "/services", "/containers/json?all=1", "/info", events]) {
      const text = await callEngine(socket, { method: "GET", path });
      const hasSpecs = name === "swarm.sock" && ["/tasks", "/services"].includes(path);
      note(
        `${name} ${path}`,
        hasSpecs ? JSON.stringify(JSON.parse(text), withoutEnvironment) : text,
      );
      if (path === "/tasks") expect(text).toContain("unhealthy container");
    }
  }
}

async function readViewModel({ local }: ContainerHosts, note: Note): Promise<void> {
  const session = await observeSession(local.manager.controlSocket);
  try {
    await session.until(({ tasks }) => tasks.rows.size > 0);
    const { problems, services, tasks } = session.mirror;
    const rows = [problems, services, tasks].map((table) => [...table.rows.values()]);
    expect(note("view tables", rows)).toContain("port 80");
    note("view events", await mustSucceed(session.query("events", {})));
    note("view jobs", await mustSucceed(session.query("jobs", {})));
    for (const id of tasks.rows.keys()) {
      note(`view why ${id}`, await mustSucceed(session.query("explain", { taskId: id })));
      note(`view task ${id}`, await mustSucceed(session.query("describe", { kind: "task", id })));
    }
  } finally {
    await session.close();
  }
}
