// Runs a command in a virtual machine with Debian's kernel, to test features that the host's kernel lacks.
import { parseArgs } from "node:util";
import { describeError, say } from "./lib/base/run.ts";
import { quote, runInMachine } from "./lib/debian/emulated-machine.ts";

const usage = `Usage: pnpm kernel-host [OPTIONS] -- COMMAND [ARGUMENT ...]

Runs a command as root in a virtual machine with Debian's kernel (IPVS, WireGuard, netem, cgroup v2).
The machine has Docker Engine, a fresh disk and no network. The current directory is mounted at the
same path. A single argument is run as a shell command line.

  --memory MIB   memory size (default 4096)
  --cpus NUMBER  number of CPUs (default 2)
  --slowdown N   slow the guest's clock N times to match emulation (default 10); increase on a busy host
  --emulate      do not use KVM; try this if the machine never boots
  --help         show this help
`;

/** Collects the SWARMKIT_TEST_* variables, which are passed to the virtual machine. */
function collectEnvironment(): Readonly<Record<string, string>> {
  const given = Object.entries(process.env).flatMap(([name, value]) =>
    name.startsWith("SWARMKIT_TEST_") && value !== undefined ? [[name, value] as const] : [],
  );
  return { SWARMKIT_TEST_ENGINE_BINARY: "dockerd", ...Object.fromEntries(given) };
}

async function main(): Promise<number> {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      memory: { type: "string", default: "4096" },
      cpus: { type: "string", default: "2" },
      slowdown: { type: "string", default: "10" },
      emulate: { type: "boolean", default: false },
      help: { type: "boolean", default: false },
    },
  });
  if (values.help || positionals.length === 0) {
    (values.help ? process.stdout : process.stderr).write(usage);
    return values.help ? 0 : 2;
  }
  const [line = "", ...more] = positionals;
  return await runInMachine({
    command: more.length === 0 ? line : positionals.map(quote).join(" "),
    environment: collectEnvironment(),
    memoryMiB: Number(values.memory),
    processors: Number(values.cpus),
    slowdown: Number(values.slowdown),
    emulate: values.emulate,
  });
}

try {
  process.exitCode = await main();
} catch (error) {
  say(`error: ${describeError(error)}`);
  process.exitCode = 1;
}
