// Runs a command on Debian's own kernel, in an emulated machine that has this project's folder at the same place. Its
// disk is as new for each command; what is written to the project's folder stays.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join, resolve } from "node:path";
import { readIfThere } from "../base/read-if-there.ts";
import { lastLines } from "../base/run.ts";
import { ensureMachineDisk } from "./emulated-disk.ts";

export interface MachineOptions {
  /** A line for the shell. */
  readonly command: string;
  readonly environment: Readonly<Record<string, string>>;
  readonly memoryMiB: number;
  readonly processors: number;
  /**
   * An emulated processor is some ten times slower than ours, and so is its machine's clock: what has a time limit, a test
   * or a program, needs no other one there. Has no effect where the machine is not emulated.
   */
  readonly slowdown: number;
}

/** Shows what the command prints, and resolves with its exit status. */
export async function runInMachine(options: MachineOptions): Promise<number> {
  const { kernel, ramdisk, disk } = await ensureMachineDisk();
  const job = mkdtempSync(join(tmpdir(), "swarmkit-machine-"));
  const project = resolve();
  writeFileSync(join(job, "command"), scriptOf(project, options));
  const console = join(job, "console");
  const machine = spawn(
    "qemu-system-x86_64",
    [
      ...["-nodefaults", "-display", "none", "-no-reboot", "-net", "none"],
      ...accelerator(),
      ...["-m", `${options.memoryMiB}M`, "-smp", String(options.processors)],
      ...["-kernel", kernel, "-initrd", ramdisk, "-append", kernelWords(options.slowdown)],
      ...["-drive", `file=${disk},if=virtio,format=raw,snapshot=on`],
      ...["-device", "virtio-rng-pci", "-serial", `file:${console}`],
      ...["-virtfs", `local,path=${job},mount_tag=job,security_model=none`],
      ...["-virtfs", `local,path=${project},mount_tag=project,security_model=none,multidevs=remap`],
      ...["-device", "virtio-serial", "-chardev", "stdio,id=output,signal=off"],
      ...["-device", "virtserialport,chardev=output"],
    ],
    // An input that ends would end the output, too.
    { stdio: ["pipe", "inherit", "inherit"] },
  );
  const end = (): void => void machine.kill();
  process.once("SIGTERM", end);
  try {
    await once(machine, "exit");
    const status = readIfThere(join(job, "status")).trim();
    if (status !== "") return Number(status);
    throw new Error(`the machine has not run the command:\n${lastLines(readIfThere(console), 20)}`);
  } finally {
    process.off("SIGTERM", end);
    rmSync(job, { recursive: true, force: true });
  }
}

/** Whether processors here can run the machine by themselves: then it is as fast as this one. */
function isEmulated(): boolean {
  return !existsSync("/dev/kvm");
}

function accelerator(): readonly string[] {
  if (!isEmulated()) return ["-accel", "kvm", "-cpu", "host"];
  return ["-accel", "tcg,thread=multi", "-cpu", "max"];
}

function kernelWords(slowdown: number): string {
  const words = ["console=ttyS0", "quiet", "panic=1", "mitigations=off"];
  if (!isEmulated()) return words.join(" ");
  // The kernel takes our processor's counter, which is the emulated one's, to count so many times faster.
  const [megahertz = "1000"] = /(?<=^cpu MHz\s*:\s*)\d+/m.exec(readIfThere("/proc/cpuinfo")) ?? [];
  const kilohertz = Number(megahertz) * 1000 * slowdown;
  return [...words, "clocksource=tsc", "tsc=reliable", `tsc_early_khz=${kilohertz}`].join(" ");
}

/** The command finds the project, its Node and its packages as outside. */
function scriptOf(project: string, { command, environment }: MachineOptions): string {
  const programs = ["node_modules/.bin", ".toolchain/node_modules/.bin"];
  const path = programs.map((folder) => join(project, folder)).join(delimiter);
  const variables = Object.entries(environment).map(
    ([name, value]) => `export ${name}=${quote(value)}\n`,
  );
  return `${variables.join("")}export PATH=${quote(path)}:$PATH
mkdir -p ${quote(project)}
mount -t 9p -o trans=virtio,version=9p2000.L,cache=loose,msize=512000 project ${quote(project)}
cd ${quote(project)}
# As wherever an engine runs: networks that are made later take it over, and Docker's IPVS needs it.
sysctl -qw net.ipv4.ip_forward=1
bash -c ${quote(command)}
echo $? > /job/status
`;
}

export function quote(word: string): string {
  return `'${word.replaceAll("'", `'\\''`)}'`;
}
