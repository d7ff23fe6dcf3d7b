// Turns an audit entry into a sentence, such as "alice rolled back service shop_web".

import type { AuditEntry } from "@swarmkit/proto/types";

/** The requests whose names do not read as a verb and its object. `%` stands for the object's name. */
const phrases: ReadonlyMap<string, string> = new Map(
  Object.entries({
    AddUserKey: "add a key for user %",
    AnnounceChanges: "prepare the deployment of %",
    ApplyChanges: "deploy %",
    AttachContainer: "attach a container to network %",
    CallEngine: "call a node's engine",
    CancelMove: "cancel the data move of %",
    CancelRestore: "cancel the restore of %",
    CheckBackups: "check the backup repository",
    CheckChanges: "plan a change to %",
    CheckRecovery: "check the recovery of the swarm",
    CheckVariables: "compare the variables of %",
    ChooseCopy: "choose the current data of %",
    ClearMoves: "clear the data moves of %",
    CommitImage: "push image %",
    ConfigureAcme: "change the certificate settings",
    ConfigureAcmeDns: "change the DNS provider of the certificates",
    CreateExtension: "register record type %",
    CreateLoginLink: "create a login link for %",
    CreateResource: "create record %",
    EndOneOff: "end a one-off command of %",
    GetRecoveryKit: "read the recovery kit",
    GetUnlockKey: "read the unlock key",
    ListAudit: "read the audit log",
    Login: "log in",
    Logout: "log out",
    MoveTask: "move the data of %",
    OffboardUser: "remove user %",
    PauseUpdate: "pause the update of %",
    PlanChanges: "plan a change to %",
    PlanOffboarding: "plan the removal of user %",
    PlanRecreation: "plan the restore of %",
    PromoteUpdate: "promote the update of %",
    Rebalance: "rebalance the tasks of %",
    RecreateServices: "recreate services from backup %",
    ReleaseCopy: "release a copy of the data of %",
    RemoveExtension: "remove record type %",
    RemoveResource: "remove record %",
    RestoreBackup: "start a restore of %",
    RestoreService: "roll back service %",
    ResumeRecovery: "resume the recovery of the swarm",
    ResumeUpdate: "resume the update of %",
    RevealProject: "read the stored files or variables of %",
    RevertCopy: "start a revert to old copy %",
    RevokeUser: "revoke one or all keys of user %",
    RunBackup: "start a backup of %",
    RunOneOff: "run a one-off command in %",
    SaveProjectFiles: "store the files of %",
    SaveSnapshot: "save a snapshot of the swarm",
    StageService: "stage an update of %",
    SubscribeLogs: "read logs",
    TakeOverRepository: "take over the backup repository",
    UpdateCluster: "change the swarm's settings",
    UpdateResource: "update record %",
    UpdateUser: "change the rights of user %",
    UpdateVariables: "change the variables of %",
    VerifyBackup: "verify a backup of %",
    Watch: "watch the swarm",
    WhoAmI: "connect",
  }),
);

const irregularPasts: ReadonlyMap<string, string> = new Map(
  Object.entries({
    choose: "chose",
    debug: "debugged",
    get: "read",
    log: "logged",
    pin: "pinned",
    plan: "planned",
    read: "read",
    run: "ran",
    send: "sent",
    take: "took",
    verify: "verified",
  }),
);

const foldedGapMsMax = 60_000;

export function toAuditSentence(entry: AuditEntry): string {
  const phrase = toPhrase(entry);
  const user = entry.user || "An unknown client";
  // A client that has lost its key keeps polling, and none of those requests is of interest.
  if (entry.result.endsWith("-key") && entry.request !== "Login")
    return `${user} tried to use a key that is not valid`;
  if (entry.result.toLowerCase() !== "ok")
    return `${user} ${entry.type === "refusal" ? "was not allowed" : "failed"} to ${phrase}`;
  return `${user} ${phrase.replace(/^\w+/, toPast)}`;
}

function toPast(verb: string): string {
  return irregularPasts.get(verb) ?? `${verb.replace(/e$/, "")}ed`;
}

function toPhrase({ kind, name, request, stack, type }: AuditEntry): string {
  const object = name || (stack && `stack ${stack}`);
  // The requests of the Docker API are methods with routes.
  if (!/^(?:[A-Z][a-z]*)+$/.test(request)) {
    const target = name && `${kind} ${name}`.trim();
    if (type === "exec" && target) return `access ${target} (${request})`;
    return `send ${request}${target && ` for ${target}`}`;
  }
  const phrase = phrases.get(request);
  if (phrase === undefined)
    return `${request.replace(/\B[A-Z]/g, " $&").toLowerCase()} ${name}`.trim();
  // A function, because a name may contain the patterns of a replacement.
  return object
    ? phrase.replace("%", () => object)
    : phrase.replace(/(?: (?:for|in|of|to))? %/, "");
}

/** Merges a burst of entries that read the same. `entries` is ordered from the oldest. */
export function foldAuditEntries(entries: readonly AuditEntry[]): readonly AuditEntry[] {
  const toKey = ({ address, fields, keyId, result, stack }: AuditEntry): string =>
    JSON.stringify([address, fields, keyId, result, stack]);
  const folded: AuditEntry[] = [];
  for (const entry of entries) {
    const last = folded.at(-1);
    const isRepeated =
      last !== undefined &&
      entry.timeMs - last.timeMs <= foldedGapMsMax &&
      toKey(last) === toKey(entry) &&
      toAuditSentence(last) === toAuditSentence(entry);
    if (isRepeated) folded.splice(-1, 1, { ...entry, count: last.count + entry.count });
    else folded.push(entry);
  }
  return folded;
}
