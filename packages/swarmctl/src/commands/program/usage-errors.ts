import { suggest } from "@swarmkit/spec/parse";
import type { CommanderError } from "commander";
import { type CliError, usageError } from "../../base/errors.ts";
import { suggestFlag } from "./suggest-flag.ts";

const severalNames = "with several names; objects in use are not removed";

const deploy = "use 'swarmctl stack deploy' in the directory of your Compose file";
const stop =
  "use 'swarmctl service scale NAME=0' to stop a service, or 'swarmctl stack rm STACK' to remove a stack and keep its volumes";
const restart = "use 'swarmctl service update NAME --force' to replace a service's tasks";

const answers: Readonly<Record<string, string>> = {
  "swarmctl build": deploy,
  "swarmctl compose": `${deploy}; 'swarmctl stack --help' lists the other commands`,
  "swarmctl deploy": deploy,
  "swarmctl init":
    "use 'sudo swarmctl up --local' for this host, or 'swarmctl up HOST...' over SSH",
  "swarmctl join": "use 'swarmctl up MANAGER NEW-HOST' to add a host",
  "swarmctl restart": restart,
  "swarmctl scale": "use 'swarmctl service scale NAME=COUNT'",
  "swarmctl start": deploy,
  "swarmctl stop": stop,
  "swarmctl stack restart": restart,
  "swarmctl stack start": deploy,
  "swarmctl stack stop": stop,
  "swarmctl container":
    "use 'swarmctl task ls' to list tasks, or 'docker' on a node to manage its containers",
  "swarmctl exec": "use 'swarmctl task exec TASK COMMAND' to run a command in a task's container",
  "swarmctl info":
    "use 'swarmctl swarm inspect default' for the swarm and 'swarmctl node ls' for its nodes",
  "swarmctl inspect": "specify the kind of object, as in 'swarmctl service inspect NAME'",
  "swarmctl login": "use 'docker login', then 'swarmctl service create --with-registry-auth'",
  "swarmctl logs": "use 'swarmctl service logs NAME' to see a service's logs",
  "swarmctl ps":
    "use 'swarmctl task ls' for all tasks, or 'swarmctl service ps NAME' for one service",
  "swarmctl run": "use 'swarmctl service create' to run containers as a service",
  "swarmctl stats": "use 'swarmctl task stats' to see the resource usage of tasks",
  "swarmctl network connect": "attach a service with 'swarmctl service create --network'",
  "swarmctl network disconnect":
    "detach a service with 'swarmctl service update NAME --network-rm'",
  "swarmctl network prune": `use 'swarmctl network rm' ${severalNames}`,
  "swarmctl node availability": "use 'swarmctl node update NODE --availability'",
  "swarmctl node label": "use 'swarmctl node update NODE --label-add'",
  "swarmctl service restart": "use 'swarmctl service update NAME --force' to replace its tasks",
  "swarmctl service start": "use 'swarmctl service scale NAME=1'",
  "swarmctl service stop": "use 'swarmctl service scale NAME=0'",
  "swarmctl volume prune": `use 'swarmctl volume rm' ${severalNames}`,
};

/** The command that a parse error refers to. */
export interface Complained {
  /** For example `swarmctl service create`. */
  readonly path: string;
  /** The command's flags, including dashes. */
  readonly flags: readonly string[];
  /** The subcommands, including aliases. */
  readonly commands: readonly string[];
}

/** Converts a Commander parse error to a usage error. */
export function explainCommanderError(error: CommanderError, about: Complained): CliError {
  const { path } = about;
  const complaint = error.message.replace(/^error: /, "");
  const help = `run '${path} --help' for usage`;
  const word = /'([^'=]*)/.exec(complaint)?.[1] ?? "";
  const offer = (near: string | undefined): string =>
    near === undefined ? help : `did you mean ${near}?`;
  switch (error.code) {
    case "commander.unknownOption":
      return usageError(complaint, `'${path}' has no such flag`, offer(suggestFlag(word, about)));
    case "commander.unknownCommand":
      return usageError(
        complaint,
        `'${path}' has no such command`,
        answerDockerWord(path, word) ?? offer(suggest(word, about.commands)),
      );
    case "commander.missingArgument":
      return usageError(complaint, `'${path}' requires it`, help);
    case "commander.optionMissingArgument":
      return usageError(complaint, "the flag requires a value", help);
    case "commander.excessArguments":
      return usageError(
        complaint.replace(/\. Expected.*$/, ""),
        "the command does not accept the extra arguments",
        help,
      );
    default:
      return usageError("invalid command line", complaint, help);
  }
}

/** Returns the alternative to a Docker command, or undefined for any other word. */
function answerDockerWord(path: string, word: string): string | undefined {
  const words = `${path} ${word}`;
  return Object.hasOwn(answers, words) ? answers[words] : undefined;
}
