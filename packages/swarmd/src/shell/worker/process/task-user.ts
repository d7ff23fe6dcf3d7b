// Resolves the user that a task runs as. Names are looked up with the host's tools, because users may come from a
// directory service.
import { execFile } from "node:child_process";
import { userInfo } from "node:os";
import { promisify } from "node:util";
import { parseUserNumber } from "../../../core/container/user-number.ts";
import { ExecutorError } from "../executor/port.ts";

/** A user's numeric IDs. */
export interface TaskUser {
  readonly uid: number;
  readonly gid: number;
  /** Supplementary groups. */
  readonly groups: readonly number[];
  /** The home directory, if the host has one for this user. */
  readonly home?: string | undefined;
}

/** The result of a user lookup. The group is known only if the user is in the host's database. */
type FoundUser = Omit<TaskUser, "gid"> & { readonly gid?: number | undefined };

const run = promisify(execFile);

/**
 * Resolves `user` (`NAME` or `UID`, optionally with `:GROUP`; empty for swarmd's user) and supplementary `groups`.
 * Returns undefined if swarmd is unprivileged and already runs as that user. Throws an `ExecutorError` if the user does
 * not exist or swarmd cannot switch to it.
 */
export async function findTaskUser(
  user: string,
  groups: readonly string[],
): Promise<TaskUser | undefined> {
  const [name = "", group = "", ...rest] = user.split(":");
  if (rest.length > 0) throw refuse(`invalid user "${user}": use NAME or NAME:GROUP`);
  const self = findSelf();
  const found = name === "" ? self : await findByName(name);
  const gid = group === "" ? found.gid : await findGroup(group);
  if (gid === undefined) {
    throw refuse(`user ${name} does not exist on this node: specify a group too, as ${name}:GROUP`);
  }
  const added = await Promise.all(groups.map(findGroup));
  // An explicit group replaces the user's own groups.
  const own = group === "" ? found.groups : [];
  const taskUser = { ...found, gid, groups: [...new Set([...own, ...added])] };
  if (self.uid === 0) return taskUser;
  if (isWithin(taskUser, self)) return undefined;
  throw refuse("swarmd must run as root to run tasks as another user or group");
}

/** The home directory of swarmd's own user, if the host knows one. */
export function findOwnHome(): string | undefined {
  try {
    return userInfo().homedir;
  } catch {
    // The UID has no passwd entry, as in many containers.
    return undefined;
  }
}

function findSelf(): TaskUser {
  const { getuid, getgid, getgroups } = process;
  if (!getuid || !getgid || !getgroups) throw refuse("this platform does not support user IDs");
  return { uid: getuid(), gid: getgid(), groups: getgroups(), home: findOwnHome() };
}

async function findByName(name: string): Promise<FoundUser> {
  const entry = await lookUp("passwd", name);
  if (entry === undefined) {
    const uid = parseUserNumber(name);
    if (uid === undefined) throw refuse(`user "${name}" does not exist on this node`);
    return { uid, groups: [] };
  }
  const [login = "", , uid, gid, , home] = entry;
  const { stdout } = await run("id", ["-G", login]);
  return { uid: Number(uid), gid: Number(gid), groups: stdout.trim().split(" ").map(Number), home };
}

async function findGroup(name: string): Promise<number> {
  const gid = parseUserNumber(name) ?? parseUserNumber((await lookUp("group", name))?.[2] ?? "");
  if (gid === undefined) throw refuse(`group "${name}" does not exist on this node`);
  return gid;
}

/** Returns the fields of an entry in one of the host's `getent` databases. */
async function lookUp(database: string, key: string): Promise<readonly string[] | undefined> {
  // Reject keys that getent would parse as an option.
  if (!/^[\w.][^:\0]*$/.test(key)) return undefined;
  try {
    const { stdout } = await run("getent", [database, key]);
    return stdout.trimEnd().split(":");
  } catch (error) {
    // getent exits with 2 if the key is not found.
    if ((error as { readonly code?: unknown }).code === 2) return undefined;
    throw error;
  }
}

function isWithin(user: TaskUser, self: TaskUser): boolean {
  const own = [self.gid, ...self.groups];
  return user.uid === self.uid && [user.gid, ...user.groups].every((gid) => own.includes(gid));
}

function refuse(message: string): ExecutorError {
  return new ExecutorError("rejected", message);
}
