// The receiving side of the Raft transport: SwarmKit's Raft service, and the RaftLink service between swarmd managers.
import type { Server } from "@grpc/grpc-js";
import { DecodeError } from "@swarmkit/proto";
import type {
  ProcessRaftMessageRequest,
  RaftLinkRequest,
  RaftLinkResponse,
  RaftpbMessage,
  ResolveAddressRequest,
  StreamRaftMessageRequest,
} from "@swarmkit/proto/types";
import type { Message, RaftId } from "@swarmkit/raft";
import type { Caller } from "../../../core/ca/authorize.ts";
import type { Logger } from "../../base/log.ts";
import { hostOfPeer } from "../../base/net/address.ts";
import { stalledText } from "../../grpc/forward/no-leader.ts";
import { RpcError } from "../../grpc/rpc-error.ts";
import type { CallContext, Gate } from "../../grpc/server/call-context.ts";
import { addService } from "../../grpc/server/service.ts";
import { decodeMessage, fromPlainMessage, type ReceivedMessage } from "../raft/message-codec.ts";
import { describeMember } from "../raft/raft-id.ts";
import { removedText } from "./peer-link.ts";

/** Maximum size of a snapshot, in bytes. Snapshots are assembled in memory. */
const snapshotBytesMax: number = 1024 * 1024 * 1024;

/** The member that receives the messages. */
export interface RaftInbox {
  /** This member's Raft ID. */
  readonly raftId: RaftId;
  /**
   * Processes a message addressed to this member from a sender that has not been removed. Returns the reason if it was
   * an unreadable snapshot that was dropped.
   */
  step(message: Message): string | undefined;
  /** Whether this member's disk hangs. */
  readonly isStalled?: boolean;
  isMember(raftId: RaftId): boolean;
  /** Whether the ID belongs to a removed member. */
  isRemoved(raftId: RaftId): boolean;
  /** A member's host and port. */
  addressOf(raftId: RaftId): string | undefined;
  /** This manager's node ID, and the ID of this run. */
  readonly nodeId: string;
  readonly processId: string;
  /** Returns the address of a node's manager if that is a different process than the sender. */
  findOriginal(nodeId: string, senderId: string): Promise<string | undefined>;
}

/** Adds the services `Raft` and `RaftLink` to a server. */
export function addRaftService(
  server: Server,
  options: { readonly gate: Gate; readonly log: Logger; readonly inbox: RaftInbox },
): void {
  const { inbox, log } = options;
  const reportFlaw = createFlawReporter(log);
  const take = (received: ReceivedMessage, { caller }: CallContext): void => {
    refuseIfStalled(inbox);
    const flaw = takeMessage(received, inbox, log);
    if (flaw === undefined) return;
    reportFlaw(flaw, caller);
    // The error makes the leader report the snapshot as failed and retry.
    throw new RpcError("invalid-argument", `the Raft snapshot was rejected: ${flaw.reason}`);
  };
  addService(
    server,
    "Raft",
    {
      ProcessRaftMessage: ({ message }: ProcessRaftMessageRequest, context: CallContext) => {
        if (message !== undefined) take(fromPlainMessage(message), context);
        return {};
      },
      StreamRaftMessage: async (
        requests: AsyncIterable<StreamRaftMessageRequest>,
        context: CallContext,
      ) => {
        const message = await joinChunks(requests);
        if (message !== undefined) take(fromPlainMessage(message), context);
        return {};
      },
      ResolveAddress: ({ raftId }: ResolveAddressRequest) => {
        const addr = inbox.addressOf(raftId);
        if (addr === undefined)
          throw new RpcError("not-found", `${describeMember(raftId)} not found`);
        return { addr };
      },
    },
    options,
  );
  const link = async (
    requests: AsyncIterable<RaftLinkRequest>,
    context: CallContext,
    send: (response: RaftLinkResponse) => void,
  ): Promise<void> => {
    refuseIfStalled(inbox);
    send({ nodeId: inbox.nodeId, processId: inbox.processId });
    let senderId = "";
    for await (const { messages, processId } of requests) {
      if (processId !== "") senderId = processId;
      // Earlier versions do not identify themselves.
      if (senderId !== "") await refuseCopy(senderId, context, { inbox, log });
      for (const bytes of messages) take(decodeOrRefuse(bytes), context);
    }
  };
  addService(server, "RaftLink", { Link: link }, options);
}

/** Makes the other managers log the cause, list this one as unreachable, and not count on it for a quorum. */
function refuseIfStalled({ isStalled }: RaftInbox): void {
  if (isStalled) throw new RpcError("unavailable", stalledText);
}

/** Rejects a host that runs on a copy of a member's state directory. */
async function refuseCopy(
  senderId: string,
  { caller }: CallContext,
  { inbox, log }: { readonly inbox: RaftInbox; readonly log: Logger },
): Promise<void> {
  const original = await inbox.findOriginal(caller.nodeId, senderId);
  if (original === undefined) return;
  const message =
    "two hosts have the same manager identity because a state directory was copied: rejecting the copy. Stop " +
    "swarmd on the copy, empty its state directory, and rejoin it";
  log.warn(message, { node: caller.nodeId, address: original, copy: hostOfPeer(caller.address) });
  throw new RpcError("already-exists", `the host at ${original} has the same manager identity`);
}

/** A snapshot that cannot be read. */
interface SnapshotFlaw {
  readonly index: number;
  readonly reason: string;
}

/** Logs each unreadable snapshot only once, because leaders resend it repeatedly. */
function createFlawReporter(log: Logger): (flaw: SnapshotFlaw, leader: Caller) => void {
  let lastTold = "";
  return ({ index, reason }, { address, nodeId }) => {
    const flawId = `${nodeId} ${index}`;
    if (flawId === lastTold) return;
    lastTold = flawId;
    const message =
      "dropped an unreadable snapshot from the leader: this manager cannot catch up until it receives a valid " +
      "one. Docker 29.1 to 29.4 corrupt snapshots larger than 4 MiB: upgrade the leader to 29.5 or later, or transfer leadership to another manager";
    log.error(message, { leader: nodeId, address, index, reason });
  };
}

/** Delivers or drops a message. Throws if the sender has been removed, which makes it stop. */
function takeMessage(
  received: ReceivedMessage,
  inbox: RaftInbox,
  log: Logger,
): SnapshotFlaw | undefined {
  if (received.kind === "dropped") {
    log.debug("dropped a Raft message", { reason: received.reason });
    return undefined;
  }
  const { message } = received;
  const { from, to, type } = message;
  if (inbox.isRemoved(from)) throw new RpcError("not-found", removedText);
  // The message is for a member that previously had this address.
  if (to !== inbox.raftId) return undefined;
  const isCandidate = type === "vote" || type === "pre-vote";
  if (isCandidate && !inbox.isMember(from)) {
    log.debug("dropped a Raft message", { reason: `${type} from ${from}, which is not a member` });
    return undefined;
  }
  const reason = inbox.step(message);
  if (reason === undefined || message.type !== "snapshot") return undefined;
  return { index: message.snapshot.metadata.index, reason };
}

function decodeOrRefuse(bytes: Uint8Array): ReceivedMessage {
  try {
    return decodeMessage(bytes);
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    throw new RpcError("invalid-argument", `malformed Raft message: ${error.message}`);
  }
}

/** Reassembles a message from its chunks. All chunks after the first carry only snapshot data. */
async function joinChunks(
  requests: AsyncIterable<StreamRaftMessageRequest>,
): Promise<RaftpbMessage | undefined> {
  let first: RaftpbMessage | undefined;
  const pieces: Uint8Array[] = [];
  let bytes = 0;
  for await (const { message } of requests) {
    if (message === undefined) throw new RpcError("invalid-argument", "a chunk has no message");
    if (first !== undefined) checkChunk(message, first);
    first ??= message;
    pieces.push(message.snapshot.data);
    bytes += message.snapshot.data.length;
    if (bytes > snapshotBytesMax) {
      const text = `the Raft snapshot exceeds the limit of ${snapshotBytesMax} bytes`;
      throw new RpcError("resource-exhausted", text);
    }
  }
  if (first === undefined || pieces.length === 1) return first;
  return { ...first, snapshot: { ...first.snapshot, data: Buffer.concat(pieces) } };
}

function checkChunk(chunk: RaftpbMessage, first: RaftpbMessage): void {
  if (chunk.index !== first.index) {
    const text = `a chunk has index ${chunk.index}, but the previous chunks have ${first.index}`;
    throw new RpcError("invalid-argument", text);
  }
  if (chunk.type !== "MsgSnap") {
    throw new RpcError(
      "invalid-argument",
      `a chunk has type ${chunk.type} and is not part of a snapshot`,
    );
  }
}
