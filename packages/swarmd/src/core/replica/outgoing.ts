// Prepares a manager's outgoing Raft messages, and decides which must wait for the save.
import type { ConfState, Message } from "@swarmkit/raft";

/**
 * Splits messages into those that may be sent before the save and those that acknowledge it. A leader's appends and
 * heartbeats may be sent early only once its term is saved. Otherwise a crash could make it forget a term that others
 * have seen.
 */
export function splitMessages(
  messages: readonly Message[],
  mayBeEarly: boolean,
): readonly [early: readonly Message[], late: readonly Message[]] {
  if (!mayBeEarly || messages.length === 0) return [[], messages];
  const isEarly = ({ type }: Message): boolean => type === "append" || type === "heartbeat";
  return [messages.filter(isEarly), messages.filter((message) => !isEarly(message))];
}

/**
 * Replaces a snapshot's configuration with the current one if the recipient joined after the snapshot was taken. Raft
 * would list that member as a learner, which the etcd version in SwarmKit's managers rejects until a newer snapshot
 * arrives. SwarmKit also sends the current membership. The intervening changes are replayed from the log, and have no
 * effect because each is a single-member change.
 */
export function withVoter(message: Message, newest: ConfState): Message {
  if (message.type !== "snapshot") return message;
  const { data, metadata } = message.snapshot;
  if (metadata.confState.learners?.includes(message.to) !== true) return message;
  return { ...message, snapshot: { data, metadata: { ...metadata, confState: newest } } };
}
