// Tests the built package on whole emulated machines: `pnpm machines [--hold] [NAME ...]`. See docs/inside/testing.md.
import { once } from "node:events";
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { describeError, runOrThrow, say } from "../../scripts/lib/base/run.ts";
import { ensurePrograms } from "../../scripts/lib/debian/debian-packages.ts";
import { readManifest } from "../../scripts/release/manifest.ts";
import { node } from "../../scripts/test/static-checks.ts";
import { defaultKinds, type MachineKind, machineKinds } from "./kinds.ts";
import { Machine, stepTimeoutMs } from "./machine.ts";
import { ensureDisk } from "./machine-disk.ts";
import { listSteps, type Step } from "./steps.ts";

const describePlatform = `. /etc/os-release
echo "$PRETTY_NAME, Linux $(uname -rm), $(systemctl --version | head -n 1)," \\
  "$(docker info --format 'Docker {{.ServerVersion}}, cgroup v{{.CgroupVersion}}')"`;
const showLogs = "journalctl -n 40 --no-pager -u swarmd -u docker; swarmctl stack ps app || true";

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { hold: { type: "boolean", default: false } },
});

async function testMachine(name: string, kind: MachineKind): Promise<boolean> {
  const files = await ensureDisk(name, kind);
  using output = mkdtempDisposableSync(join(tmpdir(), "swarmkit-package-"));
  const [program = "", ...flags] = node;
  const order = ["--only=deb", `--arch=${kind.architecture}`, `--output=${output.path}`];
  await runOrThrow(program, [...flags, "scripts/release.ts", ...order], {
    timeoutMs: stepTimeoutMs,
  });
  const file = join(output.path, `swarmkit_${readManifest().version}_${kind.architecture}.deb`);
  const machine = new Machine();
  const steps: readonly Step[] = [
    ["boot", () => machine.boot(kind, files)],
    ...listSteps(machine, kind, file),
  ];
  try {
    for (const [step, run] of steps) {
      const startMs = performance.now();
      await run();
      say(`${name}: ${step}: ok, ${Math.round((performance.now() - startMs) / 1000)} s`);
    }
    say(`${name}: PASSED on ${await machine.run(describePlatform)}`);
    return true;
  } catch (error) {
    say(
      `${name}: FAILED: ${describeError(error)}\n${await machine.run(showLogs).catch(describeError)}`,
    );
    if (!values.hold) return false;
    say(`Log in with: ${machine.directory}/ssh root@machine. Press Ctrl-C to stop the machine.`);
    await once(process, "SIGINT");
    return false;
  } finally {
    await machine.destroy();
  }
}

const chosen = (positionals.length > 0 ? positionals : defaultKinds).map((name) => {
  const kind = machineKinds[name];
  if (kind !== undefined) return [name, kind] as const;
  throw new Error(
    `there is no machine ${name}: choose from ${Object.keys(machineKinds).join(", ")}`,
  );
});
await ensurePrograms({
  mke2fs: "e2fsprogs",
  mmdebstrap: "mmdebstrap",
  "qemu-aarch64-static": "qemu-user-static",
  "qemu-system-aarch64": "qemu-system-arm",
  "qemu-system-x86_64": "qemu-system-x86",
  ssh: "openssh-client",
});
for (const [name, kind] of chosen) if (!(await testMachine(name, kind))) process.exitCode = 1;
