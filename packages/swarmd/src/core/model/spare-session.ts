// Spare sessions are given to cloned machines, whose node's tasks run on another machine. Agents treat session IDs as
// opaque and present the last one to the next leader, so the prefix lets a new leader recognize a clone immediately.
const prefix = "spare-";

export function toSpareSessionId(id: string): string {
  return `${prefix}${id}`;
}

/** Whether the session belongs to a clone, which gets no tasks. */
export function isSpareSessionId(sessionId: string): boolean {
  return sessionId.startsWith(prefix);
}
