import { beginScript, dpkgFunction, quoteWord, type Step } from "../up/steps.ts";

/** Seconds in which a manager that was demoted becomes a worker, which may leave. */
const demotionPatience = 30;

/** Has a manager move the nodes' tasks elsewhere. */
export function drainStep(nodeIds: readonly string[]): Step {
  const names = nodeIds.map(quoteWord).join(" ");
  return { script: `${beginScript}swarmctl node update --availability drain ${names} >&2\n` };
}

/** Tells their tasks. */
export function tasksStep(nodeIds: readonly string[]): Step {
  return {
    script: `${beginScript}swarmctl node ps --format json ${nodeIds.map(quoteWord).join(" ")}\n`,
  };
}

export function demoteStep(nodeId: string): Step {
  return { script: `${beginScript}swarmctl node update --role worker ${quoteWord(nodeId)} >&2\n` };
}

export function removeNodesStep(nodeIds: readonly string[]): Step {
  const names = nodeIds.map(quoteWord).join(" ");
  return { script: `${beginScript}swarmctl node remove --force ${names} >&2\n` };
}

export interface LeaveOptions {
  /** Leaves even as a manager. */
  readonly isForced: boolean;
  /** Removes what is left of the state directory, too. */
  readonly purges: boolean;
}

/**
 * Has the host leave its swarm, which ends its tasks, and removes what `up` or a package has put there. What is gone already
 * is passed over.
 */
export function leaveStep({ isForced, purges }: LeaveOptions): Step {
  const leave = isForced ? "swarmctl swarm leave --force" : "swarmctl swarm leave";
  const script = `${beginScript}${dpkgFunction}folder=$(read_setting state-dir)
folder=\${folder:-/var/lib/swarmd}
if [ -e "$folder/certificates/swarm-node.crt" ]; then
  systemctl start swarmd.service
  end=$(($(date +%s) + ${demotionPatience}))
  until answer=$(${leave} 2>&1 </dev/null); do
    if [ "$(date +%s)" -ge "$end" ]; then echo "$answer" >&2; exit 1; fi
    sleep 1
  done
fi
systemctl disable --now swarmd.service >&2 2>/dev/null || true
if [ -e /usr/local/lib/swarmkit/files.txt ]; then
  cd /usr/local
  xargs rm -f <lib/swarmkit/files.txt
  rmdir lib/swarmkit 2>/dev/null || true
fi
if dpkg-query --show swarmkit >/dev/null 2>&1; then run_dpkg --remove swarmkit || fail "$why"; fi
systemctl daemon-reload
rm -rf /etc/swarmkit
${purges ? 'rm -rf "$folder"\n' : ""}`;
  return { script };
}
