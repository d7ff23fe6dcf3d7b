// Checks that no secret leaks into a swarm's files, logs, command output or publicly visible process information.
import { createPrivateKey } from "node:crypto";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { findCluster } from "../../packages/spec/src/swarm-state.ts";
import { parseUnlockKey } from "../../packages/swarmd/src/core/model/unlock-key.ts";
import { statePaths } from "../../packages/swarmd/src/shell/identity/state-dir/state-paths.ts";
import { openKeyStore } from "../../packages/swarmd/src/shell/identity/testing/open-key-store.ts";
import { ControlCaller } from "../../scripts/lib/swarm/control-caller.ts";
import type { LocalNode } from "../../scripts/lib/swarm/local-swarm.ts";
import { findSecrets, type Place, readPlaces, type Secret } from "../lib/base/secret-search.ts";
import { endWithTest } from "../lib/swarm/own-world.ts";
import { openStore } from "../lib/swarm/stored-store.ts";
import { TestSwarm } from "../lib/swarm/test-swarm.ts";
import { lasting, processWorkload } from "../lib/swarm/workload.ts";

const password = "password-of-a-task-5d0c7a";
const secretData = "data-of-a-secret-97be20";
const registryAuth = Buffer.from('{"username":"u","password":"of-a-registry-81fe"}').toString(
  "base64",
);

/** Where a secret is on purpose; whatever else is found is a leak. */
const meant: readonly RegExp[] = [
  // How users get them.
  /^(worker|manager) join token in swarmctl cluster inspect/,
  /^unlock key in swarmctl cluster unlock-key/,
  // Flags are visible to the host's other users, as docs/reference/security.md says.
  /^worker join token in command line of worker-1$/,
  /^unlock key in command line of manager-1$/,
  // A spec is shown as it was given, and the task has to have it.
  /^environment of a task in swarmctl (service|task) (inspect|ls)/,
  /^environment of a task in environment of a task's process$/,
  /^environment of a task in \S+\/worker\/tasks\/\w+\.pb$/,
  // A worker's key file is never locked: nobody could unlock it.
  /^private key of worker-1 in worker-1\/certificates\/swarm-node\.key$/,
];

test("secrets appear only in the expected files, outputs and processes", async () => {
  const flags = [...processWorkload.flags, "--log-level", "debug"];
  const swarm = await TestSwarm.start({ ...processWorkload, flags }, 1);
  endWithTest(swarm, () => swarm.destroy());
  const [manager, worker] = swarm.local.nodes as [LocalNode, LocalNode];
  const places: Place[] = [];
  const ctl = async (...words: readonly string[]): Promise<void> => {
    const { stdout, stderr } = await swarm.ctl(...words);
    places.push({ name: `swarmctl ${words.join(" ")}`, content: Buffer.from(stdout + stderr) });
  };

  const serviceId = await createService(manager);
  await swarm.untilRunning(serviceId, 2);
  await swarm.local.mustCtl("cluster", "update", "default", "--autolock");
  const unlockKey = (await swarm.local.mustCtl("cluster", "unlock-key", "default", "-q")).trim();
  const message = "rotated the data key of the Raft log";
  await manager.waitFor("replace its data key", () =>
    manager.hasLogged(message) ? true : undefined,
  );
  for (const node of [manager, worker]) await swarm.kill(node);
  manager.start(["--unlock-key", unlockKey]);
  worker.start();
  await swarm.local.waitUntilServing();
  await swarm.untilNodesReady();
  await provokeErrors(swarm, unlockKey);

  const [task] = await swarm.tasks(serviceId);
  for (const words of [
    ["cluster", "inspect", "default"],
    ["cluster", "ls"],
    ["cluster", "unlock-key", "default"],
    ["node", "ls"],
    ["node", "inspect", "worker-1"],
    ["service", "ls"],
    ["service", "inspect", "web"],
    ["secret", "ls"],
    ["secret", "inspect", "key"],
    ["task", "ls", "--all"],
    ["task", "inspect", task?.id ?? ""],
  ]) {
    await ctl(...words, "--format", "json");
    // Tables have no more than their objects.
    if (!words.includes("ls")) await ctl(...words);
  }
  await ctl("cluster", "snapshot", "save", join(swarm.directory, "backup"));
  places.push(...readProcesses(swarm));
  const secrets = await readOnlineSecrets(swarm, unlockKey);
  await swarm.local.stopAll();

  secrets.push(...(await readStoredSecrets(swarm.local.nodes, unlockKey)));
  places.push(...readPlaces(swarm.directory));
  const found = findSecrets(secrets, places);
  expect(found.filter((line) => !meant.some((pattern) => pattern.test(line)))).toEqual([]);
  // The search can find what is there.
  for (const pattern of meant)
    expect(
      found.some((line) => pattern.test(line)),
      `${pattern}`,
    ).toBe(true);
});

async function createService({ controlSocket }: LocalNode): Promise<string> {
  const caller = new ControlCaller({ socketPath: controlSocket, timeoutMs: 10_000 });
  const data = Buffer.from(secretData);
  const { secret } = await caller.must("CreateSecret", {
    spec: { annotations: { name: "key" }, data },
  });
  const file = { name: "key", uid: "0", gid: "0", mode: 0o400 };
  const [, command = "", , args = ""] = lasting;
  const container = {
    image: "none",
    command: command.split(","),
    args: [args],
    env: [`PASSWORD=${password}`],
    pullOptions: { registryAuth },
    secrets: [{ secretId: secret?.id ?? "", secretName: "key", file }],
  };
  const { service } = await caller.must("CreateService", {
    spec: {
      annotations: { name: "web" },
      task: { container },
      replicated: { replicas: 2 },
    },
  });
  caller.close();
  return service?.id ?? "";
}

/** Errors that have a secret at hand when they are made. */
async function provokeErrors(swarm: TestSwarm, unlockKey: string): Promise<void> {
  const { local } = swarm;
  await local.ctl(
    "service",
    "create",
    "-d",
    "--name",
    "web",
    "--image",
    "x",
    "--env",
    `P=${password}`,
  );
  await local.ctl("service", "update", "web", "--env", `P=${password}`, "--replicas", "-1");
  const token = await local.joinToken("worker");
  const wrong = `${token.slice(0, -1)}${token.endsWith("0") ? "1" : "0"}`;
  const flags = ["--join-addr", local.managerAddress, "--listen-remote-api", "127.0.0.1:0"];
  const refused = Object.entries({
    "wrong-token": ["--join-token", wrong],
    "cut-token": ["--join-token", token.slice(0, -1)],
    "wrong-flag": ["--join-token", token, "--unlock-key", unlockKey.slice(0, -1)],
  }).map(([name, more]) => local.addNode(name, [...flags, ...more]));
  for (const node of refused) node.start();
  await Promise.all(refused.map((node) => node.waitUntilEnded()));
}

/** What other users of the host can see, or could if they were us. */
function readProcesses(swarm: TestSwarm): readonly Place[] {
  const names = new Map(swarm.local.nodes.map((node) => [node.process?.pid, node.name]));
  return readdirSync("/proc")
    .filter((pid) => /^\d+$/.test(pid))
    .flatMap((pid) => {
      const [command, environment] = [`/proc/${pid}/cmdline`, `/proc/${pid}/environ`].map(
        readIfThere,
      );
      if (command === undefined || !command.includes(swarm.directory)) return [];
      const who = names.get(Number(pid)) ?? "a task's process";
      return [
        { name: `command line of ${who}`, content: command },
        { name: `environment of ${who}`, content: environment ?? Buffer.of() },
      ];
    });
}

function readIfThere(path: string): Buffer | undefined {
  try {
    return readFileSync(path);
  } catch {
    // Processes come and go between being listed and being read.
    return undefined;
  }
}

async function readOnlineSecrets(swarm: TestSwarm, unlockKey: string): Promise<Secret[]> {
  const secretOf = (token: string): Uint8Array =>
    Buffer.from(token.slice(token.lastIndexOf("-") + 1));
  return [
    { name: "worker join token", value: secretOf(await swarm.local.joinToken("worker")) },
    { name: "manager join token", value: secretOf(await swarm.local.joinToken("manager")) },
    { name: "unlock key", value: parseUnlockKey(unlockKey) ?? Buffer.of() },
    { name: "environment of a task", value: Buffer.from(password) },
    { name: "data of a secret", value: Buffer.from(secretData) },
    { name: "credentials of a registry", value: Buffer.from(registryAuth) },
    { name: "password of a registry", value: Buffer.from("of-a-registry-81fe") },
  ];
}

/** Keys that nobody is shown: from the files of nodes that do not run, with the key that locks them. */
async function readStoredSecrets(
  nodes: readonly LocalNode[],
  unlockKey: string,
): Promise<readonly Secret[]> {
  const secrets: Secret[] = [];
  for (const node of nodes) {
    const { nodeKey } = statePaths(node.stateDirectory);
    if (!existsSync(nodeKey)) continue;
    const keys = await openKeyStore(nodeKey, parseUnlockKey(unlockKey));
    secrets.push({ name: `private key of ${node.name}`, value: scalarOf(keys.privateKeyPem) });
    if (keys.dataKeys === undefined) continue;
    secrets.push({ name: `data key of ${node.name}`, value: keys.dataKeys.current });
    const store = await openStore(node, parseUnlockKey(unlockKey));
    const rootKey = findCluster(store)?.rootCa.caKey ?? Buffer.of();
    secrets.push({ name: "root key", value: scalarOf(Buffer.from(rootKey).toString()) });
  }
  return secrets;
}

/** The number that a private key consists of, without the frame that its public key shares. */
function scalarOf(privateKeyPem: string): Uint8Array {
  const { d = "" } = createPrivateKey(privateKeyPem).export({ format: "jwk" });
  return Buffer.from(d, "base64url");
}
