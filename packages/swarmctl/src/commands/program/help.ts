// The parts of the help that Commander does not generate: the groups of the main help, and examples.

import type { Command, Help } from "commander";
import type { Example } from "../../operations/command/define-command.ts";

/** The top-level commands, in the order of the main help. */
export const commandGroups: Readonly<Record<string, readonly string[]>> = {
  "Project commands": [
    "deploy",
    "ps",
    "logs",
    "exec",
    "run",
    "restart",
    "stop",
    "start",
    "rollback",
  ],
  "Common commands": ["up", "stack", "service", "task", "node", "status", "top", "doctor"],
  "Application commands": ["config", "image", "job", "secret"],
  "Network commands": ["certificate", "gateway", "network", "port-forward", "route"],
  "Data commands": ["backup", "volume"],
  "Swarm commands": ["cluster", "down", "events", "node-group", "notify", "web"],
  "Access commands": ["audit", "context", "login", "login-rule", "logout", "user", "whoami"],
  "Other commands": ["completion", "help", "version"],
};

const getStarted = `Get started:
  sudo swarmctl up --local    Make this host a swarm
  swarmctl deploy             Deploy the Compose file in this directory`;

const epilogue = `Run 'swarmctl COMMAND --help' for the options of a command.

Exit codes: 0 success, 1 failure, 2 usage error, 3 not found,
4 permission denied, 5 conflict, 6 unavailable, 7 service did not converge,
8 rolled back, 9 timeout, 130 interrupted.`;

export function formatMainHelp(program: Command, help: Help): string {
  const commands = help.visibleCommands(program);
  const nameWidth = Math.max(...commands.map((command) => formatNames(command).length));
  const groups = Object.entries(commandGroups).map(([heading, names]) => {
    const lines = names
      .flatMap((name) => commands.filter((command) => command.name() === name))
      .map((it) => help.formatItem(formatNames(it), nameWidth, it.description(), help));
    return [`${heading}:`, ...lines].join("\n");
  });
  const flagWidth = help.longestOptionTermLength(program, help);
  const options = help
    .visibleOptions(program)
    .map(({ flags, description }) => help.formatItem(flags, flagWidth, description, help));
  const sections = [
    `Usage: ${help.commandUsage(program)}`,
    program.description(),
    getStarted,
    ...groups,
    ["Options:", ...options].join("\n"),
    epilogue,
  ];
  return `${sections.join("\n\n")}\n`;
}

export function formatNames(command: Command): string {
  return [command.name(), ...command.aliases()].join("|");
}

/** Formats examples as a shell script. */
export function formatExamples(examples: readonly Example[]): string {
  return examples.map(([purpose, line]) => `# ${purpose}\n${line}`).join("\n\n");
}
