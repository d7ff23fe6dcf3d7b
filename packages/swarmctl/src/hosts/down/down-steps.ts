import type { Task } from "@swarmkit/proto/types";
import { formatShellLine } from "@swarmkit/spec/parse";
import type { ComposeRisk } from "../../stack/adopt/compose-risks.ts";
import { readFactLines } from "../facts/fact-lines.ts";
import { factMark } from "../facts/facts-script.ts";
import { toKind } from "../facts/installation.ts";
import { findSwarmdFunction } from "../facts/installation-script.ts";
import { removeExemptionScript } from "../up/host-files.ts";
import { removeRulesScript } from "../up/preparation-steps.ts";
import { beginScript, dpkgFunction, type Step } from "../up/steps.ts";

/** How many seconds to wait for a demoted manager to become a worker, which is allowed to leave. */
const demotionTimeoutSeconds = 30;

/** Runs on a manager and drains the nodes. */
export function drainStep(nodeIds: readonly string[]): Step {
  const names = formatShellLine(nodeIds);
  return { script: `${beginScript}swarmctl node update --availability drain ${names} >&2\n` };
}

/** A stopped swarmd cannot stop its tasks or report that it has. */
export const startSwarmdStep: Step = {
  script: `${beginScript}since=$(date +%s)
systemctl start swarmd.service && exit
journalctl --sync >/dev/null 2>&1 || true
journalctl --unit=swarmd.service --since="@$since" --output=cat --no-pager --quiet | grep 'swarmd: error: ' | tail -n 1 >&2
exit 1
`,
};

/** Lists the tasks of the nodes. */
export function tasksStep(nodeIds: readonly string[]): Step {
  return {
    script: `${beginScript}swarmctl node ps --format json ${formatShellLine(nodeIds)}\n`,
  };
}

/** Parses the output of `tasksStep`. */
export function readTasks(output: string): readonly Task[] {
  const lines = output.split("\n").filter((line) => line.startsWith("{"));
  return lines.map((line) => JSON.parse(line) as Task);
}

/** An earlier release lacks the flag, which is a usage error. */
export const composeRisksStep: Step = {
  script: `${beginScript}swarmctl stack ls --compose-risks || [ $? -eq 2 ]\n`,
};

/** Parses the output of `composeRisksStep`. */
export function readComposeRisks(output: string): readonly ComposeRisk[] {
  const lines = output.split("\n").filter((line) => line.startsWith("[{"));
  return lines.flatMap((line) => JSON.parse(line) as ComposeRisk[]);
}

export function demoteStep(nodeId: string): Step {
  return {
    script: `${beginScript}swarmctl node update --role worker ${formatShellLine([nodeId])} >&2\n`,
  };
}

export function removeNodesStep(nodeIds: readonly string[]): Step {
  const names = formatShellLine(nodeIds);
  return { script: `${beginScript}swarmctl node remove --force ${names} >&2\n` };
}

/** Only names the containers, because they may belong to another node that uses the same engine. */
export const reportContainersScript: string = `engine=$(read_setting engine-addr)
engine=\${engine#unix://}
engine=\${engine:-/var/run/docker.sock}
if [ -S "$engine" ]; then
  names=$(PATH=$PATH:/snap/bin timeout 10 docker -H "unix://$engine" ps --filter label=com.docker.swarm.task --format '{{.Names}}' </dev/null) ||
    echo "${factMark}containers-unknown yes"
  for name in $names; do echo "${factMark}container $name"; done
fi
`;

const uninstallScript = `if dpkg-query --show swarmkit >/dev/null 2>&1; then run_dpkg --purge swarmkit || fail "$why"; fi
for prefix in /usr/local /usr; do
  cd $prefix
  if [ -e lib/swarmkit/files.txt ]; then xargs rm -f <lib/swarmkit/files.txt; fi
  # A release that was extracted over another leaves files that no list names.
  if [ -d lib/swarmkit ]; then rm -rf lib/systemd/system/swarmd-standby* lib/swarmkit; fi
  rm -rf lib/swarmkit.old lib/swarmkit.old.making share/doc/swarmkit
done
${removeExemptionScript}`;

const stopStandbyScript = "systemctl stop swarmd-standby.socket 2>/dev/null || true\n";

export interface LeaveOptions {
  readonly keepsPrograms?: boolean;
  /** Leave the swarm even if the node is a manager. */
  readonly isForced: boolean;
  /** Also remove the rest of the state directory. */
  readonly purges: boolean;
}

/**
 * Makes the host leave its swarm, which stops its tasks, and removes what `up` or a package installed. The step is
 * idempotent.
 */
export function leaveStep({ isForced, keepsPrograms, purges }: LeaveOptions): Step {
  const leave = isForced ? "swarmctl swarm leave --force" : "swarmctl swarm leave";
  const script = `${beginScript}${dpkgFunction}${findSwarmdFunction}directory=$(read_setting state-dir)
directory=\${directory:-/var/lib/swarmd}
if [ -e "$directory/certificates/swarm-node.crt" ]; then
  systemctl start swarmd.service
  end=$(($(date +%s) + ${demotionTimeoutSeconds}))
  until answer=$(${leave} 2>&1 </dev/null); do
    if [ "$(date +%s)" -ge "$end" ]; then echo "$answer" >&2; exit 1; fi
    sleep 1
  done
fi
systemctl disable --now swarmd.service >&2 2>/dev/null || true
rm -f "$directory/worker/executor"
${removeRulesScript}${reportContainersScript}${keepsPrograms ? stopStandbyScript : uninstallScript}{ umount /run/swarmkit-files && rmdir /run/swarmkit-files; } 2>/dev/null || true
systemctl daemon-reload
rm -rf /etc/swarmkit /var/cache/swarmd /var/cache/swarmctl
${purges ? 'rm -rf "$directory" /var/cache/swarmkit\n' : ""}if find_swarmd; then echo "${factMark}remains $program"; fi
`;
  return { script };
}

const uninstallRemedies: Readonly<Record<string, string>> = {
  npm: "run 'npm uninstall --global swarmkit'",
  archive: "if you no longer need swarmctl, uninstall the swarmkit package or archive",
};

/** Describes what `leaveStep` has left on the host. */
export function describeRemains(output: string): readonly string[] {
  const all = readFactLines(output);
  const texts = all("remains").map((program) => {
    const remedy = uninstallRemedies[toKind(program)] ?? "delete it";
    return `swarmd is disabled, but ${program} is still installed; ${remedy} on that host`;
  });
  if (all("container").length > 0) {
    const command = formatShellLine(["docker", "stop", ...all("container")]);
    texts.push(
      `task containers are still running; to stop them, run this on that host: ${command}`,
    );
  }
  if (all("containers-unknown").length > 0) {
    texts.push(
      "cannot check whether task containers are still running; run 'docker ps' on that host",
    );
  }
  return texts;
}
