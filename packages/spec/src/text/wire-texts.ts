// The messages that one part of the swarm writes and another recognizes, where text is the only channel. Earlier
// releases, Go SwarmKit and Docker's clients write or match them too, so they must not be reworded.
import type { Finding } from "@swarmkit/proto/types";

export interface WireText {
  format(...values: readonly (number | string)[]): string;
  /** Returns the values if the message occurs in the text. */
  parse(text: string): readonly string[] | undefined;
}

export const wireTexts = {
  engineUnreachable: define("the Docker Engine at {} cannot be reached") as WireText,
  engineSilent: define("^{}'s Docker Engine is not responding: {}") as WireText,
  constraintsBroken: define("assigned node no longer meets constraints") as WireText,
  nonZeroExit: define("^task: non-zero exit ({})") as WireText,
  restartedByNode: define(
    "^restarted without a manager after exit code {}, attempt {}",
  ) as WireText,
  startFailed: define("^starting container failed") as WireText,
  repeatDeployment: define(
    "^repeat 'swarmctl stack deploy {}' with the same files and flags to finish it, or {}",
  ) as WireText,
  awaitsDependency: define("^update waits for the update of {}") as WireText,
  awaitsReplica: define(
    "^{}, waiting for replica {}, which {} (--max-unavailable {} on {} would not wait)",
  ) as WireText,
  awaitsMember: define(
    "^{}, waiting for member {}, which {} (the cluster needs its majority)",
  ) as WireText,
  startOverdue: define("it did not pass its health check in time") as WireText,
  /** A container or a process. */
  unhealthy: define("unhealthy {}") as WireText,
  imageMissing: define("No such image: {}") as WireText,
  addressHeld: define("^address {} is held for {}: {}") as WireText,
  addressLeft: define("^{}, so it leaves the address to {}") as WireText,
  keepalivedMissing: define("^keepalived is not installed") as WireText,
  portInUse: define("port '{}' is already in use by service '{}' ({}) as {}") as WireText,
  volumeNotEmpty: define("volume {} is not empty") as WireText,
  volumeInUse: define("volume {} is in use by container {}") as WireText,
  displacesFiles: define("the image's new VOLUME {} starts empty") as WireText,
  takeoverFailed: define("cannot get the files of the anonymous volume {}: {}") as WireText,
  databaseUnmounted: define("^keeps its database in {}, which is in no mount") as WireText,
  databaseHeld: define(
    "^keeps running, because a stop would delete its database in {}, which is in no mount",
  ) as WireText,
  movesDatabase: define("the image's PGDATA {} has no database") as WireText,
  linkedWriter: define("a symbolic link joins {} with {}") as WireText,
  dataEmptied: define("^{} is empty, but has had files: {}") as WireText,
  newerData: define("^the replica has newer data in {}") as WireText,
  laterImage: define(
    "its service has run the image {} since the snapshot, which has another one",
  ) as WireText,
  laterDirectory: define(
    "the replica has moved to {} since the swarm's state was saved, ",
  ) as WireText,
  contestedHome: define("the stack's home is on {} in {}, and ") as WireText,
  keysUnsaved: define("keeps running, because Redis cannot save its keys: {}") as WireText,
  /** A status message. The leader rejects such a task whether or not its node has started it already. */
  onOtherCopy: define("^task rejected by volume enforcer") as WireText,
  awaitsPeerRestore: define(
    "^waiting for the restore of {}, which is in the same cluster",
  ) as WireText,
  awaitsNewerMembers: define(
    "^waiting for the members of its cluster that have newer data to start",
  ) as WireText,
  /** Parts of the messages in the event history. */
  changedFields: define("changed: {}") as WireText,
  desiredState: define(" (desired {})") as WireText,
  backupSaved: define("^saved {} ({} bytes){}") as WireText,
  restoreChanged: define("^restore of {} {}") as WireText,
  nodeUnfit: define(" (unfit: {})") as WireText,
  nodePressure: define(" (pressure: {})") as WireText,
  /** A line of a restore's notes: what is put back, and the quoted command. */
  undoCommand: define("to put {} back, run {}") as WireText,
  noBackup: define("the service has no backup") as WireText,
  withRemedy: define("{}; {}") as WireText,
  connectionFailed: define("^connection {}") as WireText,
  proxyInvalid: define("^HTTPS_PROXY is invalid: {}") as WireText,
  proxyRefused: define("^the proxy refused to connect to {}: HTTP status {}") as WireText,
  keyExpired: define("the key of {} has expired") as WireText,
  notProxied: define("cannot be proxied to a node's engine") as WireText,
  versionUnknown: define("this manager has not heard of version {} yet") as WireText,
  versionCompacted: define("requested index is unavailable due to compaction") as WireText,
  outOfSequence: define("update out of sequence") as WireText,
  wrongRole: define("unauthorized peer role") as WireText,
  noLeader: define("swarm does not have a leader") as WireText,
  cutOff: define("^This manager has no contact with a leader") as WireText,
  diskHung: define("^This manager's disk is not responding") as WireText,
  entryTooLarge: define("raft: raft message is too large and can't be sent") as WireText,
  logsIncomplete: define(
    "^warning: incomplete log stream. some logs could not be retrieved for the following reasons: {}",
  ) as WireText,

  /** Whether a task's error says that its node will not stop it. */
  refusesStop(err: string): boolean {
    return [wireTexts.keysUnsaved, wireTexts.databaseHeld].some((it) => it.parse(err));
  },

  /** Splits the refusal of a user, or an error about a policy, for a manager that sends no finding with it. */
  parseRemedy(message: string): { readonly why?: string; readonly remedy?: string } | undefined {
    // A clause that starts with a field is another refusal.
    const ofUser = /^(?<why>.+); (?![a-z ]+ [\w.-]+: )(?<remedy>[^;]*\ban administrator\b[^;]*)$/;
    const ofPolicy = /^(?<why>.*--\S+ \(label \S+\).*): (?<remedy>.+)$/;
    return (ofUser.exec(message) ?? ofPolicy.exec(message))?.groups;
  },

  /** Returns a message for each field that the refusal of a user lists. Any other message stays whole. */
  splitRefusals(message: string): readonly string[] {
    const [head] = /^permission denied for [^()]+ \([^()]+\): /.exec(message) ?? [];
    if (head === undefined) return [message];
    return message
      .split(/; (?=[a-z ]+ [\w.-]+: )/)
      .map((it, index) => (index > 0 ? head + it : it));
  },

  /** Returns the node that each of the reasons in `logsIncomplete` is about, if any. */
  parseLogNodes(reasons: string): readonly (string | undefined)[] {
    return reasons
      .split(/, (?=node |task |and \d+ more$)/)
      .map((it) => /^node (\S+) /.exec(it)?.[1]);
  },

  /** Returns the task that an update's status blames. */
  parseFailedTask(message: string): string | undefined {
    return /\btask (\w+)/.exec(message)?.[1];
  },

  /** Returns the task and the reason, if there is one, of an update that a failure has paused or rolled back. */
  parseUpdateFailure(message: string): readonly (string | undefined)[] | undefined {
    return / due to failure or early termination of task (\w+)(?:: (.*))?/s.exec(message)?.slice(1);
  },

  /** Returns the type, name and revision of each rollback that a remedy without an action quotes. */
  parseRollbacks(remedy: string): readonly (readonly (string | undefined)[])[] {
    const quoted = / (service|stack) rollback ([\w.-]+)(?: --to (\d{1,9}))?[ ']/g;
    return [...remedy.matchAll(quoted)].map((it) => it.slice(1));
  },

  /** Returns the sidecar or step that a pod's error blames. */
  parseFailedMember(err: string): string | undefined {
    return /\b(?:sidecar|step) ([\w.-]+): /.exec(err)?.[1];
  },
} as const;

/** Why a replica is unavailable, in `awaitsReplica`. The causes that last longest come first. */
export const downReasons = {
  lostNode: define("^is on {}, which is down") as WireText,
  lostData: define("^waits for node {}") as WireText,
  stopped: define("^has stopped, and will not be restarted") as WireText,
  scaledDown: define("^has been scaled to 0") as WireText,
  unhealthy: define("^is unhealthy") as WireText,
  failing: define("^keeps failing") as WireText,
  pending: define("^cannot start: {}") as WireText,
  silentNode: define("^is on {}, which is not connected") as WireText,
  moving: define("^is being moved") as WireText,
  replaced: define("^is being replaced") as WireText,
  starting: define("^is starting") as WireText,
  unproved: define("^has only just started") as WireText,
} as const;

export function formatFinding({ reason, remedy }: Pick<Finding, "reason" | "remedy">): string {
  return remedy === "" ? reason : `${reason}; ${remedy}`;
}

/** `{}` stands for a value. After `^`, the message must start the text. */
function define(template: string): WireText {
  const parts = template.replace(/^\^/, "").split("{}");
  const source = template
    .replace(/[().]/g, "\\$&")
    .replace(/\{\}$/, "(.*)")
    .replaceAll("{}", "(.*?)");
  const pattern = new RegExp(source, "s");
  return {
    format: (...values) => parts.map((part, index) => part + (values[index] ?? "")).join(""),
    parse: (text) => pattern.exec(text)?.slice(1),
  };
}
