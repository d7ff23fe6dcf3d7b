// Two runs of `up`, possibly on different machines, must not restart two managers at once. The lock is a config,
// because every release can create one and config names are unique. The host holds the lock, so it is released even if
// the run is interrupted.
import { beginScript, type Step } from "./steps.ts";
import { handshakeCommand, nodeFunctions } from "./swarmd-steps.ts";

const lockName = "swarmctl-up-restart-lock";
/** A lock that has had the same holder for this long is assumed to be left by a host that lost power. */
const staleSeconds = 180;

/** Runs the step while no other manager restarts. `others` are the other managers, as `host:port`. */
export function withRestartLock(step: Step, others: readonly string[]): Step {
  if (others.length === 0) return step;
  const script = `${beginScript}${nodeFunctions}trap '' HUP PIPE
holder= since=$(date +%s)
until lock=$(hostname | swarmctl config create ${lockName} - 2>&1); do
  current=$(swarmctl config ls --quiet --filter name=${lockName} 2>&1 </dev/null) || fail "$current"
  [ "$current" = "$holder" ] || { holder=$current; since=$(date +%s); }
  if [ $(($(date +%s) - since)) -ge ${staleSeconds} ]; then
    [ -n "$holder" ] || fail "$lock"
    swarmctl config rm "$holder" >/dev/null 2>&1 </dev/null || true
  fi
  sleep 1
done
release() {
${beginScript}swarmctl config rm "$lock" >/dev/null 2>&1 </dev/null || true
}
trap release EXIT
[ -z "$(${handshakeCommand(others)})" ] || fail "another manager has stopped responding, so a restart could cost the swarm its quorum"
(
${step.script})
`;
  return { ...step, script };
}
