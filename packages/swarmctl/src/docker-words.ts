// Commands that Docker has and swarmctl does not, each with what to do in its place.

const noChange = "it cannot be changed: create another, and give it to its services with";
const severalNames = "takes several names; what is in use stays";

const answers: Readonly<Record<string, string>> = {
  "swarmctl container":
    "'swarmctl task ls' shows the tasks, and each node's engine has their containers",
  "swarmctl exec": "'swarmctl task exec TASK COMMAND' runs a command in a task's container",
  "swarmctl info": "'swarmctl swarm inspect default' shows the swarm, 'swarmctl node ls' its nodes",
  "swarmctl inspect": "say what it is, as in 'swarmctl service inspect NAME'",
  "swarmctl login":
    "'docker login' does it, and 'swarmctl service create --with-registry-auth' uses it",
  "swarmctl logs": "'swarmctl service logs NAME' shows what a service writes",
  "swarmctl ps":
    "'swarmctl task ls' shows all tasks, 'swarmctl service ps NAME' those of a service",
  "swarmctl run": "'swarmctl service create' starts containers that are kept running",
  "swarmctl stats": "'swarmctl task stats' shows what tasks use",
  "swarmctl config update": `${noChange} 'swarmctl service update NAME --config-add'`,
  "swarmctl network connect": "a service joins it by 'swarmctl service create --network'",
  "swarmctl network disconnect": "a service is in the networks that its '--network' names",
  "swarmctl network prune": `'swarmctl network rm' ${severalNames}`,
  "swarmctl node availability": "'swarmctl node update NODE --availability' sets it",
  "swarmctl node label": "'swarmctl node update NODE --label-add' gives it one",
  "swarmctl node prune":
    "'swarmctl node rm NODE' removes a node that is down; 'swarmctl node df' shows disk usage, and 'docker image prune' on a node frees space",
  "swarmctl secret update": `${noChange} 'swarmctl service update NAME --secret-add'`,
  "swarmctl service restart": "'swarmctl service update NAME --force' replaces its tasks",
  "swarmctl service start": "'swarmctl service scale NAME=1' does it",
  "swarmctl service stop": "'swarmctl service scale NAME=0' does it",
  "swarmctl volume prune": `'swarmctl volume rm' ${severalNames}`,
};

/** What to do instead of a command that Docker has; undefined for other words. */
export function answerDockerWord(path: string, word: string): string | undefined {
  const words = `${path} ${word}`;
  return Object.hasOwn(answers, words) ? answers[words] : undefined;
}
