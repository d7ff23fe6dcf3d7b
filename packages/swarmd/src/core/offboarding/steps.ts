// The steps of a removal, in order. Each one's state is read from the swarm, so an interrupted client loses nothing.

import type { Cluster, Node, OffboardingStep, TaskSpec } from "@swarmkit/proto/types";
import { isWanted } from "@swarmkit/spec";
import {
  findWebOrigin,
  type GrantHolder,
  keyRecords,
  loginRuleRecords,
  type OffboardingRecord,
  userRecords,
  webName,
  webVariables,
} from "@swarmkit/spec/access";
import { statusRecords, swarmKey } from "@swarmkit/spec/backups";
import { nameSome } from "@swarmkit/spec/parse";
import { decodeUtf8 } from "@swarmkit/spec/template";
import { nodeName } from "@swarmkit/spec/text";
import { findStatus } from "../backups/backup-status.ts";
import { findRepository } from "../backups/repository.ts";
import { isPendingNode } from "../model/pending-node.ts";
import { findRecord, listRecords } from "../records/records.ts";
import type { ReadView } from "../store/types.ts";
import type { Issued } from "../users/issued.ts";
import type { UserContext } from "../users/keys.ts";
import { listNames } from "./advice.ts";
import { digestUnlockKey, findRootState, hasExternalCa, savesBackups } from "./exposure.ts";
import {
  hasAccessToRevoke,
  hasKeptAdminKey,
  hasReceiver,
  listKeptKeys,
  type Person,
} from "./person.ts";

type State = "done" | "due" | "running" | "manual" | "waiting";
type Progress = Pick<OffboardingStep, "commands" | "detail"> & { readonly state: State };

const phases: readonly OffboardingRecord["phase"][] = [
  "revoking",
  "revoked",
  "rotating",
  "rotated",
];
const shownKeysMax = 20;
const shownIdLength = 12;

export function listSteps(
  view: ReadView,
  cluster: Cluster,
  person: Person,
  { hash }: UserContext,
): readonly OffboardingStep[] {
  const { record } = person;
  const isRevoked = person.hasBegun && !hasAccessToRevoke(person);
  // With --admin, a mistyped name is accepted too.
  const remark =
    person.hasBegun || person.hasAccess ? "" : " (no user or current login has this name)";
  const revoke = `Revoke the access of ${record.name}${remark}${record.wasAdmin ? ", and what it has issued" : ""}`;
  const first = [
    step("access", revoke, at(isRevoked ? "done" : "due", describeAdmins(view, person))),
    ...replaceKeys(view, person),
    ...replaceReceivers(view, person),
  ];
  if (!record.wasAdmin) return first;
  const from = (phase: OffboardingRecord["phase"], find: () => Progress): Progress =>
    phases.indexOf(record.phase) < phases.indexOf(phase) ? at("waiting") : find();
  const hasBackups = record.hadBackups || savesBackups(view);
  const isTemporary = hasTemporaryBackups(view, record);
  // A step that will be repeated is not done, but the current rotation must end first.
  const unlessRepeated = (it: Progress): Progress =>
    isTemporary && it.state === "done" ? at("waiting") : it;
  const stop = isTemporary
    ? "retire the temporary backup location, which was enabled while the old CA was valid"
    : `stop the backups that ${record.name} could read`;
  const [web] = view.find("service", { by: "name", name: webName });
  const rows: readonly (false | OffboardingStep)[] = [
    hasBackups &&
      step(
        "stop-backups",
        `Save the recovery kit, and ${stop}`,
        from("revoked", () => unlessRepeated(checkOldBackups(view, person))),
      ),
    step("join-tokens", "Rotate both join tokens", unlessRepeated(checkJoinTokens(view, person))),
    !hasExternalCa(cluster) &&
      step(
        "root-ca",
        "Rotate the root CA",
        from("rotating", () =>
          unlessRepeated(checkRoot(view, findRootState(cluster, record, hash), record)),
        ),
      ),
    cluster.spec.encryptionConfig.autoLockManagers &&
      step(
        "unlock-key",
        "Rotate the unlock key",
        from("rotated", () => checkUnlockKey(view, digestUnlockKey(cluster, hash), record)),
      ),
    web !== undefined &&
      findWebOrigin(web.spec) !== undefined &&
      step(
        "web",
        "Restart the web UI with the new root CA, which ends its logins",
        from("rotated", () => checkWeb(view, cluster, web.id)),
      ),
    hasBackups &&
      step(
        "new-backups",
        "Back up to a new repository with a new password",
        from("rotated", () => checkNewBackups(view, record)),
      ),
  ];
  return [...first, ...rows.filter((it) => it !== false)];
}

/** The old CA's key gives access to their password, so the removal starts over once that CA has been replaced. */
function hasTemporaryBackups(view: ReadView, { phase }: OffboardingRecord): boolean {
  return phase === "rotating" && savesBackups(view);
}

function step(kind: string, summary: string, progress: Progress): OffboardingStep {
  return { kind, summary, ...progress };
}

function at(state: State, detail = "", ...commands: readonly string[]): Progress {
  return { state, detail, commands };
}

/** The swarm records who has added a user or a rule, but not who has changed its role. */
function describeAdmins(view: ReadView, { issued, record }: Person): string {
  const leaving = new Set(issued.flatMap(({ id, isKept }) => (isKept ? [] : id)));
  const stays = ({ id, role }: GrantHolder): boolean => role === "admin" && !leaving.has(id);
  const names = [
    ...[...listRecords(view, userRecords)].flatMap(([name, it]) =>
      stays(it) && name !== record.name ? name : [],
    ),
    ...[...listRecords(view, loginRuleRecords)].flatMap(([name, it]) =>
      stays(it) ? `login rule ${name}` : [],
    ),
  ];
  if (!record.wasAdmin || names.length === 0) return "";
  return `These keep the admin role, and can read the new keys: ${listNames(names)}. First demote any that ${record.name} should not have promoted.`;
}

function replaceKeys(view: ReadView, person: Person): readonly OffboardingStep[] {
  const keys = listKeptKeys(person);
  if (keys.length === 0) return [];
  const commands = [...Map.groupBy(keys.slice(0, shownKeysMax), ({ name }) => name)].flatMap(
    ([name, own]) => [
      own.every(({ id }) => findRecord(view, keyRecords, id)?.origin === "link")
        ? `swarmctl web link --invite --user ${name}`
        : `(umask 077; swarmctl user add-key ${name}${formatLifetime(view, own)} > ${name}.credential)`,
      ...own.map(({ id }) => `swarmctl user revoke ${name} --key ${id.slice(0, shownIdLength)}`),
    ],
  );
  const detail = [
    "Switch to each new key before you revoke the old one.",
    keys.length > shownKeysMax && `These are the first ${shownKeysMax} of ${keys.length} keys.`,
    hasKeptAdminKey(view, person) && "The rotations wait until no such key is an administrator's.",
  ];
  const summary = `Replace the kept keys, which ${person.record.name} could have copied`;
  return [step("kept-keys", summary, at("manual", detail.filter(Boolean).join(" "), ...commands))];
}

/** A replacement lasts as long as the longest-lived key was meant to. */
function formatLifetime(view: ReadView, keys: readonly Issued[]): string {
  const lifetimes = keys.map(({ id }) => {
    const key = findRecord(view, keyRecords, id);
    return key?.expiresAt ? key.expiresAt - key.createdAt : Infinity;
  });
  const hours = Math.max(1, Math.round(Math.max(...lifetimes) / 3_600_000));
  if (hours === Infinity) return "";
  return ` --expires ${hours % 24 === 0 ? `${hours / 24}d` : `${hours}h`}`;
}

function replaceReceivers(view: ReadView, person: Person): readonly OffboardingStep[] {
  if (!awaitsReceiver(view, person)) return [];
  const summary = "Add a receiver, because no other would report that the backups have stopped";
  const detail =
    "The rotations wait for it. To do without one, save the recovery kit and disable the backups yourself.";
  const command = "swarmctl notify add NAME --url-file FILE";
  return [step("receiver", summary, at("manual", detail, command))];
}

function awaitsReceiver(view: ReadView, { issued, record }: Person): boolean {
  const willStop = record.phase !== "rotated" && savesBackups(view);
  return record.wasAdmin && record.hadReceivers && willStop && !hasReceiver(view, issued);
}

function checkOldBackups(view: ReadView, person: Person): Progress {
  const { record } = person;
  if (record.phase !== "revoked") return at("done");
  if (savesBackups(view)) return at(awaitsReceiver(view, person) ? "waiting" : "due");
  return findStatus(view, swarmKey).isRunning
    ? at("running", "Waiting for the last backup of the swarm to end")
    : at("done");
}

/** The leader rotates them in the transaction that ends the phase `revoked`. */
function checkJoinTokens(view: ReadView, person: Person): Progress {
  const { hasBegun, record } = person;
  if (record.phase === "rotating" || record.phase === "rotated") return at("done");
  if (!hasBegun || hasAccessToRevoke(person) || hasKeptAdminKey(view, person)) return at("waiting");
  const backups = checkOldBackups(view, person);
  // The last backup can outlast `backup disable`, after which no other step waits for it.
  return backups.state === "running" ? backups : at(backups.state === "done" ? "due" : "waiting");
}

function listDown(view: ReadView): readonly Node[] {
  return view
    .find("node", { by: "all" })
    .filter((node) => !isPendingNode(node) && node.status.state === "DOWN");
}

function checkRoot(
  view: ReadView,
  state: "due" | "running" | "done",
  record: OffboardingRecord,
): Progress {
  if (state !== "running") return at(state);
  const down = listDown(view);
  const backups =
    record.hadBackups && !savesBackups(view)
      ? " Nothing is backed up meanwhile. If that takes long, enable backups in a temporary location, after which the rotations start over."
      : "";
  if (down.length === 0) return at("running", "Waiting for all nodes to renew their certificates");
  return at(
    "manual",
    `The old CA stays valid until every node has a new certificate. Start or remove the nodes that are down: ${nameSome(down.map(nodeName))}.${backups}`,
    "swarmctl node ls",
  );
}

/** If the swarm did this, a manager could not restart, and old snapshot files would lose their only key. */
function checkUnlockKey(
  view: ReadView,
  digest: string,
  { unlockKey }: OffboardingRecord,
): Progress {
  if (digest !== unlockKey) return at("done");
  const down = listDown(view).filter(({ role }) => role === "MANAGER");
  const first =
    down.length > 0
      ? `First start ${nameSome(down.map(nodeName))}, because a manager that is down keeps the old key. `
      : "";
  return at(
    "manual",
    `${first}Keep the old key, which opens existing snapshot files. Copy the new key to each running manager's unlock-key-file.`,
    `(umask 077; set -C; swarmctl cluster unlock-key --quiet > ${nameFile("old-unlock-key", digest)})`,
    `(umask 077; set -C; swarmctl cluster unlock-key --rotate --quiet > ${nameFile("new-unlock-key", digest)})`,
  );
}

/** The files of an earlier removal may still be there. `id` identifies what is being replaced. */
function nameFile(stem: string, id: string): string {
  return `${stem}${id && `-${id.replace(/^sha256:|\W/g, "").slice(0, 8)}`}.txt`;
}

function checkWeb(view: ReadView, { rootCa }: Cluster, serviceId: string): Progress {
  const prefix = `${webVariables.rootCa}=`;
  const root = decodeUtf8(rootCa.caCert)?.trim();
  const hasRoot = ({ container }: TaskSpec): boolean =>
    container?.env.some((it) => it.startsWith(prefix) && it.slice(prefix.length).trim() === root) ??
    false;
  const web = view.get("service", serviceId);
  if (web === undefined || !hasRoot(web.spec.task)) return at("due");
  if (web.updateStatus?.state === "PAUSED")
    return at("manual", "Its update has failed.", `swarmctl task why ${webName}`);
  const tasks = view.find("task", { by: "service", serviceId }).filter(isWanted);
  const isCurrent =
    tasks.every(({ spec }) => hasRoot(spec)) &&
    (web.spec.replicated?.replicas === 0 || tasks.some(({ status }) => status.state === "RUNNING"));
  return isCurrent ? at("done") : at("running", `Waiting for the new task of ${webName}`);
}

function checkNewBackups(view: ReadView, record: OffboardingRecord): Progress {
  if (!savesBackups(view))
    return at(
      "manual",
      "Nothing is backed up until you do this. Create a location with new storage credentials, and export them. Leave RESTIC_PASSWORD unset to get a new password.",
      `swarmctl backup enable NEW_LOCATION --output ${nameFile("new-recovery-kit", record.repositoryId)}`,
    );
  const { id } = findRepository(view);
  const lacking = [...listRecords(view, statusRecords)].filter(
    ([key, it]) => key !== swarmKey && it.schedule && (it.repositoryId !== id || it.savedAt === 0),
  );
  const failed = lacking.filter(([, it]) => it.repositoryId === id && it.error && !it.isRunning);
  const [name] = failed[0] ?? [];
  if (name !== undefined) {
    const detail = `The first backup has failed for ${nameSome(failed.map(([key]) => key))}.`;
    return at("manual", detail, "swarmctl backup status", `swarmctl backup run ${name}`);
  }
  if (lacking.length > 0)
    return at(
      "running",
      `Waiting for the first backup of ${nameSome(lacking.map(([key]) => key))}`,
    );
  // A recovery from an earlier backup would bring the old keys back.
  const { error, repositoryId, savedAt, served } = findStatus(view, swarmKey);
  const isSaved = served > record.backupTicket && repositoryId === id && savedAt > 0;
  return at(isSaved && error === "" ? "done" : "due");
}
