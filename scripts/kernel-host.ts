// Runs a command on Debian's own kernel, in an emulated machine: for what this machine's kernel lacks.
import { parseArgs } from "node:util";
import { describeError, say } from "./lib/base/run.ts";
import { quote, runInMachine } from "./lib/debian/emulated-machine.ts";

const usage = `Usage: pnpm kernel-host [OPTIONS] -- COMMAND [ARGUMENT ...]

Runs a command as root on Debian's own kernel (IPVS, WireGuard, netem, control groups 2), in an emulated machine
without a network. It has this folder at the same place, Docker's engine, and a disk that is as new each time.
A single word is a line for the shell.

  --memory MIB   the machine's memory (4096)
  --cpus NUMBER  its processors (2)
  --slowdown N   its clock is N times slower than ours, as its programs are (10); more where others work, too
  --help         print this
`;

/** What the tests are told by way of the environment goes along. */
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
  });
}

try {
  process.exitCode = await main();
} catch (error) {
  say(`error: ${describeError(error)}`);
  process.exitCode = 1;
}
