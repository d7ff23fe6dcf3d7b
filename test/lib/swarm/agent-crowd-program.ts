// Runs many nodes in one process to save memory, each with its own state directory and the fake executor.
// Usage: agent-crowd-program.ts COUNT DIRECTORY ADDRESS TOKEN
import { join } from "node:path";
import { createLogger } from "../../../packages/swarmd/src/shell/base/log.ts";
import { parseFlags } from "../../../packages/swarmd/src/shell/node/flags.ts";
import { SwarmNode } from "../../../packages/swarmd/src/shell/node/node.ts";

const [count = "0", directory = "", address = "", token = ""] = process.argv.slice(2);

await Promise.all(
  Array.from({ length: Number(count) }, async (_, index) => {
    const name = `agent-${index + 1}`;
    const command = parseFlags([
      ...["--state-dir", join(directory, name), "--listen-control-api", join(directory, name, "s")],
      ...["--hostname", name, "--executor", "fake", "--listen-remote-api", "127.0.0.1:0"],
      ...["--join-addr", address, "--join-token", token],
    ]);
    if (command.kind !== "run") throw new Error("the flags of a node do not run it");
    const log = createLogger({ level: "warn" });
    const fatal = (error: Error): void => {
      throw error;
    };
    await new SwarmNode({ flags: command.flags, log, fatal, left: () => undefined }).start();
  }),
);
process.stdout.write("all are members\n");
