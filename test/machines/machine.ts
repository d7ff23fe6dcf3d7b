// An emulated machine that is reached only by SSH and through one published port. It cannot reach any other host.
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readIfThere } from "../../scripts/lib/base/read-if-there.ts";
import { lastLines, run, runOrThrow, waitUntil } from "../../scripts/lib/base/run.ts";
import { findProgram } from "../../scripts/lib/base/search-path.ts";
import { freePort } from "../../scripts/lib/swarm/local-swarm.ts";
import type { MachineKind } from "./kinds.ts";

export const publishedPort = 8080;
/** In real time, on a busy host. The guest's clock runs 10 to 30 times slower than that. */
export const stepTimeoutMs = 45 * 60_000;

/** The newest CPU models have vector and pointer instructions that are slow to emulate. */
const emulators = {
  amd64: { words: ["qemu-system-x86_64", "-cpu", "Westmere"], console: "ttyS0" },
  arm64: { words: ["qemu-system-aarch64", "-M", "virt", "-cpu", "cortex-a72"], console: "ttyAMA0" },
} as const;

export class Machine {
  /** Its `ssh` reaches this machine under any name. */
  readonly directory: string = mkdtempSync(join(tmpdir(), "swarmkit-machine-"));
  url = "";
  #process: ChildProcess | undefined;

  /** Writes go to a temporary snapshot of the disk. */
  async boot({ architecture, kernelFlags = "" }: MachineKind, files: string): Promise<void> {
    const [sshPort, webPort] = [await freePort(), await freePort()];
    this.url = `http://127.0.0.1:${webPort}`;
    const options = [
      ...["HostName=127.0.0.1", `Port=${sshPort}`, `IdentityFile=${files}/key`, "LogLevel=ERROR"],
      ...["StrictHostKeyChecking=no", "UserKnownHostsFile=/dev/null", "ConnectTimeout=60"],
    ];
    const ssh = `#!/bin/sh\nexec ${findProgram("ssh")} -F /dev/null -o ${options.join(" -o ")} "$@"\n`;
    writeFileSync(join(this.directory, "ssh"), ssh, { mode: 0o755 });
    const { console, words } = emulators[architecture];
    const ports = `hostfwd=tcp:127.0.0.1:${sshPort}-:22,hostfwd=tcp:127.0.0.1:${webPort}-:${publishedPort}`;
    const flags = [
      ...["-nodefaults", "-display", "none", "-m", "2G"],
      // The clock advances 1 ns per instruction, so the guest's timeouts hold however slow the emulation is.
      ...["-icount", "shift=0"],
      ...["-kernel", `${files}/kernel`, "-initrd", `${files}/ramdisk`],
      ...["-append", `root=/dev/vda console=${console} mitigations=off ${kernelFlags}`],
      ...["-drive", `file=${files}/disk,if=virtio,format=raw,snapshot=on`],
      ...["-netdev", `user,id=uplink,restrict=on,${ports}`],
      ...["-device", "virtio-net-pci,netdev=uplink,romfile=", "-device", "virtio-rng-pci"],
      ...["-serial", `file:${this.#console}`],
    ];
    this.#process = spawn("setpriv", ["--pdeathsig", "KILL", ...words, ...flags], {
      stdio: ["ignore", "inherit", "inherit"],
    });
    await this.#untilBooted("");
  }

  /** Runs a shell script as root, and returns its output. */
  async run(script: string): Promise<string> {
    const options = { input: `{\n${script}\n} </dev/null\n`, timeoutMs: stepTimeoutMs };
    return (await runOrThrow(this.#ssh, ["root@machine", "sh", "-e"], options)).stdout.trim();
  }

  async reboot(): Promise<void> {
    const bootId = await this.run("cat /proc/sys/kernel/random/boot_id");
    await this.run("systemd-run --quiet --on-active=1 systemctl reboot");
    await this.#untilBooted(bootId);
  }

  async destroy(): Promise<void> {
    if (this.#process?.kill("SIGKILL")) await once(this.#process, "exit");
    rmSync(this.directory, { recursive: true });
  }

  async #untilBooted(previousId: string): Promise<void> {
    const script = "systemctl is-system-running --wait >&2; cat /proc/sys/kernel/random/boot_id";
    const check = async (): Promise<true | undefined> => {
      if (this.#process?.exitCode !== null) throw new Error("the emulator has exited");
      const { stdout } = await run(this.#ssh, ["root@machine", script], {
        timeoutMs: stepTimeoutMs,
      });
      return ["", previousId].includes(stdout.trim()) ? undefined : true;
    };
    await waitUntil(check, { what: "the machine to boot", timeoutMs: stepTimeoutMs }).catch(
      (error) => {
        throw new Error(
          `${error}; its console ends:\n${lastLines(readIfThere(this.#console), 20)}`,
        );
      },
    );
  }

  get #ssh(): string {
    return join(this.directory, "ssh");
  }

  get #console(): string {
    return join(this.directory, "console");
  }
}
