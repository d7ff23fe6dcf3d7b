import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import { ControlCaller } from "../../scripts/lib/swarm/control-caller.ts";
import { serviceTests } from "../lib/swarm/service-suite.ts";
import { TestSwarm } from "../lib/swarm/test-swarm.ts";
import { processWorkload } from "../lib/swarm/workload.ts";

/** Runs tasks of kind `wasm`: says what it was given. */
const runtime = `#!/bin/sh
echo "$SWARMKIT_PAYLOAD_TYPE $(cat "$SWARMKIT_PAYLOAD") $(cat "$SWARMKIT_FILES/run/secrets"/*)"
exec sleep 1000
`;

let swarm: TestSwarm;
let folder: string;
beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), "runtimes-"));
  const program = join(folder, "swarmkit-runtime-wasm");
  writeFileSync(program, runtime);
  chmodSync(program, 0o755);
  process.env["PATH"] += `${delimiter}${folder}`;
  swarm = await TestSwarm.start(processWorkload, 2);
});
afterEach(() => swarm.clear());
afterAll(async () => {
  await swarm?.destroy();
  rmSync(folder, { recursive: true });
});

for (const { name, run } of serviceTests) test(name, () => run(swarm));

test("a service of a kind of its own is run by the nodes' program for it", async () => {
  const { controlSocket } = swarm.local.manager;
  const secret = await swarm.local.mustCtl("secret", "create", "key", "--file", "/etc/hostname");
  const caller = new ControlCaller({ socketPath: controlSocket, timeoutMs: 10_000 });
  const payload = { typeUrl: "example.com/module", value: Buffer.from("add 1 2") };
  const created = await caller.call("CreateService", {
    spec: {
      annotations: { name: "module" },
      replicated: { replicas: 1 },
      task: {
        generic: { kind: "wasm", payload },
        resourceReferences: [{ resourceId: secret.trim(), resourceType: "SECRET" }],
      },
    },
  });
  caller.close();
  expect(created.kind, JSON.stringify(created)).toBe("ok");
  const said = await swarm.until("the task to say what it was given", async () => {
    const logs = await swarm.local.mustCtl("service", "logs", "module");
    return logs === "" ? undefined : logs;
  });
  expect(said).toMatch(/ \| example.com\/module add 1 2 \S+\n$/);
});
