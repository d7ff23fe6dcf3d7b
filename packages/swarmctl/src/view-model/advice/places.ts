// Where the page does what a command does. A test requires a row here for every command that a message quotes.
import type { Right } from "../tables.ts";

export interface Place {
  /** What the screen shows, or the text of the button on it. */
  readonly label: string;
  /** Set for a button. */
  readonly right?: Right;
  /** Such as `services/ID/logs`. Without a known object, the link leads to the first segment. */
  readonly path: string;
  /** The flags that the place covers. With any other flag, the command needs a terminal. */
  readonly flags: readonly string[];
}

function view(label: string, path: string, ...flags: readonly string[]): Place {
  return { label, path, flags };
}

function button(right: Right, label: string, path: string, ...flags: readonly string[]): Place {
  return { label, right, path, flags: [...flags, "--detach", "-d"] };
}

function names(list: string): readonly string[] {
  return list.split(/,\s+/);
}

const service = "services/ID";
const data = "services/ID/data";
const editor = "stacks/ID/edit";

/** A key is a command, and may end with the flag that selects the place. */
export const places: Readonly<Record<string, Place>> = {
  audit: view("the audit log", "audit"),
  "backup check": button("swarm", "Check backups", "backups"),
  "backup ls": view("the backups", data, "--all"),
  "backup repair": button("swarm", "Repair backups", "backups"),
  "backup restore": button("swarm", "Restore", data, "--id"),
  "backup run": button("services", "Back up now", data),
  "backup status": view("the backup status", "backups"),
  "backup verify": button("services", "Verify", data),
  "config ls": view("the list of configs", "configs"),
  events: view("the events", "events"),
  "gateway enable": button("swarm", "Enable HTTPS", "routes", "--email"),
  "gateway status": view("the list of routes", "routes"),
  "job logs": view("the logs", "services/ID/logs"),
  "job ls": view("the list of jobs", "jobs"),
  "job run": button("services", "Run now", service),
  "network ls": view("the list of networks", "networks"),
  "node activate": button("swarm", "Activate", "nodes/ID"),
  "node drain": button("swarm", "Drain", "nodes/ID"),
  "node drain --move-volumes": button("swarm", "Drain with its volumes", "nodes/ID"),
  "node inspect": view("the details", "nodes/ID/inspect"),
  "node ls": view("the list of nodes", "nodes"),
  "node prune": button("swarm", "Remove unused images", "nodes/ID"),
  "node ps": view("the tasks", "nodes/ID/tasks"),
  "node update --label-add": button("swarm", "Change labels", "nodes/ID"),
  "node update --label-rm": button("swarm", "Change labels", "nodes/ID"),
  "notify add": button("swarm", "Add receiver", "notifications", "--url-file"),
  "notify ls": view("the list of receivers", "notifications"),
  "notify rm": button("swarm", "Remove", "notifications"),
  "notify test": button("swarm", "Send test", "notifications"),
  "route ls": view("the list of routes", "routes"),
  "secret create": button("services", "Create secret", "secrets"),
  "secret ls": view("the list of secrets", "secrets"),
  "secret update": button("services", "Rotate", "secrets"),
  "image update": button("services", "Update image", service),
  "service history": view("the history", "services/ID/history"),
  "service inspect": view("the details", "services/ID/inspect"),
  "service logs": view("the logs", "services/ID/logs", "-f", "--container"),
  "service ls": view("the list of services", "services"),
  "service promote": button("services", "Promote", service),
  "service ps": view("the tasks", "services/ID/tasks", "--usage"),
  "service resume": button("services", "Resume update", service),
  "service rm": button("services", "Remove", service),
  "service rollback": button("services", "Roll back", service),
  "service scale": button("services", "Scale", service),
  "service update": button("services", "Change image or Change environment", service),
  "service update --env-add": button("services", "Change environment", service),
  "service update --force": button("services", "Restart", service),
  "service update --image": button("services", "Change image", service),
  "stack deploy": button("services", "Edit", editor),
  "stack env ls": button("services", "Variables", "stacks/ID", "-p", "--show-values"),
  "stack env rm": button("services", "Variables", "stacks/ID", "-p"),
  "stack env set": button("services", "Variables", "stacks/ID", "-p"),
  "stack history": view("the history", "stacks/ID/history"),
  "stack logs": view("the logs", "stacks/ID/logs"),
  "stack ls": view("the list of stacks", "stacks"),
  "stack promote": button("services", "Promote", "stacks/ID"),
  "stack ps": view("the services", "stacks/ID"),
  "stack rm": button("services", "Remove stack", "stacks/ID"),
  "stack rollback": button("services", "Roll back", "stacks/ID/history", "--to", "--dry-run"),
  status: view("the overview", "overview"),
  "task exec": button("shell", "Console", "tasks/ID/console"),
  "task inspect": view("the details", "tasks/ID/inspect"),
  "task logs": view("the logs", "tasks/ID/logs", "--container"),
  "task ls": view("the list of services", "services"),
  "task why": view("the status", "tasks/ID"),
  "user add": button("swarm", "Invite a person", "users", "--role", "--stack"),
  "user ls": view("the list of users", "users", "--keys"),
  "user revoke": button("swarm", "Remove", "users"),
  "user update": button("swarm", "Change role", "users", "--role"),
  "volume ls": view("the list of volumes", "volumes", "--local", "--old"),
  "volume revert": button("swarm", "Put back", data, "--node", "--to"),
  "web link": button("swarm", "Login link", "users", "--user", "--invite"),
};

/** The messages in which a command does more than its place. */
export const exceptions: ReadonlyMap<string, RegExp> = new Map([
  // The page deploys the stored project, and not the user's own files.
  ["stack deploy", /\b(?:build|checkout|directory|push|relative path|same files)/],
  // The page refuses a restart that would continue a paused update.
  ["service update --force", /\b(?:deploy the new version|run it again|hook again)/],
  // The button is there only while the gateway is disabled.
  ["gateway enable", /\bnew default\b/],
  // These need a pipe.
  ["service logs", /\bgrep\b/],
  ["task exec", /\b(?:dump|save)\b/],
  ["volume revert", /\bcommand that\b/],
]);

/** The commands that the page cannot replace, by the right that they need. */
export const terminalCommands: Readonly<Record<Right | "none", readonly string[]>> = {
  none: names(`COMMAND, context, doctor, image ls, image outdated, login, network inspect, node df, ps,
    stack config, stack resources, task stats, top, volume inspect, web, whoami`),
  shell: names(`exec, port-forward, task cp`),
  services: names(`deploy, image push, network rm, restart, rollback, service create, service pause,
    service rebalance, service run, stack diff, stack env, stack files, start, stop,
    task rm, volume create`),
  swarm: names(`backup disable, backup enable, backup recover, backup rm, backup take-over,
    backup unpin, certificate add, certificate renew, cluster ca, cluster inspect,
    cluster join-token, cluster snapshot, cluster token, cluster unlock-key, cluster update,
    down, gateway disable, image prune, login-rule, network doctor, node accept, node demote,
    node promote, node reject, node remove, node rm, node update, node-group, user add-key,
    service move, stack lend, stack release, swarm, up, volume choose, volume export,
    volume import, volume rm, user offboard, web enable`),
};
