// Runs a command in a virtual machine with Debian's kernel and the project directory mounted at the same path. Each
// command starts with a fresh disk. Only changes to the project directory persist.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join, resolve } from "node:path";
import { readIfThere } from "../base/read-if-there.ts";
import { lastLines } from "../base/run.ts";
import { ensureMachineDisk } from "./emulated-disk.ts";

export interface MachineOptions {
  /** A shell command line. */
  readonly command: string;
  readonly environment: Readonly<Record<string, string>>;
  readonly memoryMiB: number;
  readonly processors: number;
  /**
   * The factor by which the guest's clock is slowed. An emulated CPU is about ten times slower than the host's, so
   * slowing the clock to match lets tests and programs keep their usual timeouts. Has no effect with KVM.
   */
  readonly slowdown: number;
  /** Emulates the CPU even if the host has KVM. Under some hypervisors, a nested KVM guest never boots. */
  readonly emulate?: boolean;
}

/** Streams the command's output and resolves with its exit status. */
export async function runInMachine(options: MachineOptions): Promise<number> {
  const { kernel, ramdisk, disk } = await ensureMachineDisk();
  const job = mkdtempSync(join(tmpdir(), "swarmkit-machine-"));
  const project = resolve();
  writeFileSync(join(job, "command"), scriptOf(project, options));
  const console = join(job, "console");
  const emulated = options.emulate === true || !existsSync("/dev/kvm");
  const machine = spawn(
    "qemu-system-x86_64",
    [
      "-nodefaults",
      "-display",
      "none",
      "-no-reboot",
      "-net",
      "none",
      ...accelerator(emulated),
      "-m",
      `${options.memoryMiB}M`,
      "-smp",
      String(options.processors),
      "-kernel",
      kernel,
      "-initrd",
      ramdisk,
      "-append",
      kernelWords(emulated, options.slowdown),
      "-drive",
      `file=${disk},if=virtio,format=raw,snapshot=on`,
      "-device",
      "virtio-rng-pci",
      "-serial",
      `file:${console}`,
      "-virtfs",
      `local,path=${job},mount_tag=job,security_model=none`,
      "-virtfs",
      `local,path=${project},mount_tag=project,security_model=none,multidevs=remap`,
      "-device",
      "virtio-serial",
      "-chardev",
      "stdio,id=output,signal=off",
      "-device",
      "virtserialport,chardev=output",
    ],
    // Keep stdin open, because QEMU closes the output too when its input reaches EOF.
    { stdio: ["pipe", "inherit", "inherit"] },
  );
  const end = (): void => void machine.kill();
  process.once("SIGTERM", end);
  try {
    await once(machine, "exit");
    const status = readIfThere(join(job, "status")).trim();
    if (status !== "") return Number(status);
    throw new Error(
      `the virtual machine did not run the command:\n${lastLines(readIfThere(console), 20)}`,
    );
  } finally {
    process.off("SIGTERM", end);
    rmSync(job, { recursive: true, force: true });
  }
}

function accelerator(emulated: boolean): readonly string[] {
  if (!emulated) return ["-accel", "kvm", "-cpu", "host"];
  return ["-accel", "tcg,thread=multi", "-cpu", "max"];
}

function kernelWords(emulated: boolean, slowdown: number): string {
  const words = ["console=ttyS0", "quiet", "panic=1", "mitigations=off"];
  if (!emulated) return words.join(" ");
  // The guest reads the host's TSC. Overstating the TSC frequency slows the guest's clock by the same factor.
  const [megahertz = "1000"] = /(?<=^cpu MHz\s*:\s*)\d+/m.exec(readIfThere("/proc/cpuinfo")) ?? [];
  const kilohertz = Number(megahertz) * 1000 * slowdown;
  return [...words, "clocksource=tsc", "tsc=reliable", `tsc_early_khz=${kilohertz}`].join(" ");
}

/** Returns a script that runs the command with the same project path, Node and packages as on the host. */
function scriptOf(project: string, { command, environment }: MachineOptions): string {
  const programs = ["node_modules/.bin", ".toolchain/node_modules/.bin"];
  const path = programs.map((dir) => join(project, dir)).join(delimiter);
  const variables = Object.entries(environment).map(
    ([name, value]) => `export ${name}=${quote(value)}\n`,
  );
  return `${variables.join("")}export PATH=${quote(path)}:$PATH
mkdir -p ${quote(project)}
mount -t 9p -o trans=virtio,version=9p2000.L,cache=loose,msize=512000 project ${quote(project)}
cd ${quote(project)}
# Enable forwarding, as on any Docker host. New network namespaces inherit it, and Docker's IPVS needs it.
sysctl -qw net.ipv4.ip_forward=1
bash -c ${quote(command)}
echo $? > /job/status
`;
}

export function quote(word: string): string {
  return `'${word.replaceAll("'", `'\\''`)}'`;
}
