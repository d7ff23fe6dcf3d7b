// Tries the command that `up` suggests, as the user who would run it.

import { defaultSocketPath } from "../../base/parse/socket-path.ts";
import { toCliError } from "../../client/report-error.ts";
import { describeSshCommand } from "../../client/ssh/explain-ssh.ts";
import { describeTarget } from "../../client/ssh/target.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { readFactLines } from "../facts/fact-lines.ts";
import { factMark } from "../facts/facts-script.ts";
import { isLocal } from "../up/desired-host.ts";
import type { UpPlan } from "../up/plan.ts";
import { chooseGroup, groupSetting } from "../up/plan-access.ts";
import { findFutureSettings } from "../up/plan-settings.ts";
import { beginScript } from "../up/steps.ts";
import type { SurveyedHost } from "../up/survey.ts";
import { checkInterruption } from "./survey-hosts.ts";

const script = `${beginScript}as_user() { runuser -u "\${SUDO_USER:-root}" -- "$@" </dev/null; }
cd /
as_user swarmctl node ls --quiet >/dev/null
unset SWARM_SOCKET
echo "${factMark}context $(as_user swarmctl context show)"
[ ! -S /run/docker.sock ] || as_user test -w /run/docker.sock || echo "${factMark}no-engine yes"
`;

/** Warns of each manager that the user cannot use, and returns a command that works. */
export async function findNextStep(context: CommandContext, plan: UpPlan): Promise<string> {
  const managers = plan.hosts.filter(({ role }) => role === "manager").map(({ host }) => host);
  const steps = await Promise.all(managers.map((host) => tryManager(context, host)));
  const local = managers.findIndex(({ wanted }) => isLocal(wanted));
  return `${steps[local] ?? steps[0] ?? "swarmctl"} node ls`;
}

/** Returns the words that run swarmctl against this manager. */
async function tryManager(context: CommandContext, host: SurveyedHost): Promise<string> {
  const { wanted } = host;
  const user = host.facts.sudoUser;
  const warn = (text: string): void => {
    checkInterruption(context);
    context.tell(`Warning: ${wanted.name}: ${text}\n`);
  };
  const socket = findFutureSettings(host).get("listen-control-api")?.[0]?.replace("unix://", "");
  const program = socket ? `swarmctl --socket ${socket}` : "swarmctl";
  const login = isLocal(wanted) ? "" : `${describeSshCommand(wanted.target)} `;
  const isNeeded = user !== undefined || isLocal(wanted);
  const answer = isNeeded ? await context.hosts.run(wanted.target, { script }) : undefined;
  if (user !== undefined && answer?.exitCode !== 0) {
    warn(
      `${user} cannot use swarmctl without sudo; to grant that root-equivalent access, ${adviseAccess(host)}`,
    );
    return `${login}sudo ${program}`;
  }
  if (isLocal(wanted)) {
    const all = readFactLines(answer?.output ?? "");
    if (all("no-engine").length > 0)
      warn(`${user} cannot use Docker Engine, so run 'stack deploy' with sudo if it builds images`);
    const current = all("context")[0] || "default";
    if (current === "default" || socket) return program;
    warn(
      `your commands go to the context ${current}; to change that, run 'swarmctl context use default'`,
    );
    return "swarmctl --context default";
  }
  const { host: name, ...rest } = wanted.target;
  const url = `ssh://${describeTarget({ ...rest, host: name.includes(":") ? `[${name}]` : name })}${socket ?? ""}`;
  try {
    await context.hosts.tryManager({ ssh: wanted.target, socketPath: socket ?? defaultSocketPath });
    return `swarmctl --host ${url}`;
  } catch (error) {
    warn(toCliError(error, "node ls").message);
    return login + program;
  }
}

function adviseAccess(host: SurveyedHost): string {
  const current = findFutureSettings(host).get(groupSetting)?.[0];
  const join = `run 'sudo usermod -aG ${current ?? "docker"} ${host.facts.sudoUser}' there and log in again`;
  if (current !== undefined) return join;
  const group = chooseGroup(host);
  const set = `repeat this command with --setting ${groupSetting}=${group ?? "docker"}`;
  return group === undefined ? `${join}, then ${set}` : set;
}
