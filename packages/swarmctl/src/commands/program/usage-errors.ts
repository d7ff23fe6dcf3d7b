import { suggest } from "@swarmkit/spec/parse";
import type { CommanderError } from "commander";
import { type CliError, usageError } from "../../base/errors.ts";
import { suggestFlag } from "./suggest-flag.ts";

const severalNames = "with several names; objects in use are not removed";

const answers: Readonly<Record<string, string>> = {
  "swarmctl compose": "omit 'compose', as in 'swarmctl ps'; for 'up', use 'swarmctl deploy'",
  "swarmctl cp": "use 'swarmctl task cp'",
  "swarmctl kill": "use 'swarmctl stop' or 'swarmctl restart'",
  "swarmctl ls": "use 'swarmctl stack ls' to list the projects",
  "swarmctl pause": "use 'swarmctl stop'",
  "swarmctl unpause": "use 'swarmctl start'",
  "swarmctl port": "use 'swarmctl ps' to see the published ports",
  "swarmctl rm": "use 'swarmctl stack rm STACK' or 'swarmctl service rm NAME'",
  "swarmctl init":
    "use 'sudo swarmctl up --local' for this host, or 'swarmctl up HOST...' over SSH",
  "swarmctl join": "use 'swarmctl up MANAGER NEW-HOST' to add a host",
  "swarmctl scale": "use 'swarmctl service scale NAME=COUNT'",
  "swarmctl stack restart": "use 'swarmctl restart -p STACK'",
  "swarmctl stack start": "use 'swarmctl start -p STACK'",
  "swarmctl stack stop": "use 'swarmctl stop -p STACK'",
  "swarmctl container":
    "use 'swarmctl task ls' to list tasks, or 'docker' on a node to manage its containers",
  "swarmctl info":
    "use 'swarmctl swarm inspect default' for the swarm and 'swarmctl node ls' for its nodes",
  "swarmctl inspect": "specify the kind of object, as in 'swarmctl service inspect NAME'",
  "swarmctl login": "use 'docker login', then 'swarmctl service create --with-registry-auth'",
  "swarmctl stats": "use 'swarmctl task stats' to see the resource usage of tasks",
  "swarmctl network connect": "attach a service with 'swarmctl service create --network'",
  "swarmctl network disconnect":
    "detach a service with 'swarmctl service update NAME --network-rm'",
  "swarmctl network prune": `use 'swarmctl network rm' ${severalNames}`,
  "swarmctl node availability": "use 'swarmctl node update NODE --availability'",
  "swarmctl node label": "use 'swarmctl node update NODE --label-add'",
  "swarmctl service restart": "use 'swarmctl restart NAME'",
  "swarmctl service start": "use 'swarmctl start NAME'",
  "swarmctl service stop": "use 'swarmctl stop NAME'",
  "swarmctl volume prune": `use 'swarmctl volume rm' ${severalNames}`,
};

const gracePeriod = "set stop_grace_period in the Compose file";
const forwardPort = "use 'swarmctl port-forward' to reach a port of the service";

/** Compose's flags that the project commands lack. */
const flagAnswers: Readonly<Record<string, string>> = {
  "swarmctl deploy --force-recreate": "deploy without it, then run 'swarmctl restart'",
  "swarmctl deploy --scale": "deploy without it, then run 'swarmctl service scale NAME=COUNT'",
  "swarmctl ps --status": "omit it, and see the Status column",
  "swarmctl restart -t": gracePeriod,
  "swarmctl stop -t": gracePeriod,
  "swarmctl run --build": "run 'swarmctl deploy SERVICE' first",
  "swarmctl run -p": forwardPort,
  "swarmctl run --service-ports": forwardPort,
  "swarmctl run -d": "use 'swarmctl exec -d', or 'swarmctl job run' for a job",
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
      return usageError(
        complaint,
        `'${path}' has no such flag`,
        flagAnswers[`${path} ${word}`] ?? offer(suggestFlag(word, about)),
      );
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
