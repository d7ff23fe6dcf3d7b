// Listens to the kernel's announcements of changes in one network namespace. An announcement only says that the state must be
// read again.
import { close, readSync } from "node:fs";
import {
  netlinkProtocols,
  openInNamespace,
  signalOnInput,
  subscribeNetlink,
} from "../../base/native/bindings.ts";
import type { Revision } from "../../base/revision-cache.ts";
import { Semaphore } from "../../base/semaphore.ts";

/** Netlink's multicast groups, for IPv4 and IPv6 where those differ. */
const topics = {
  addresses: { protocol: "route", groups: [5, 9] },
  links: { protocol: "route", groups: [1] },
  neighbors: { protocol: "route", groups: [3] },
  nftables: { protocol: "netfilter", groups: [7] },
  routes: { protocol: "route", groups: [7, 11] },
  routingRules: { protocol: "route", groups: [8, 19] },
  settings: { protocol: "route", groups: [24, 25] },
} as const;
export type Topic = keyof typeof topics;

const [RTM_NEWNEIGH, RTM_DELNEIGH, RTN_MULTICAST, NUD_NOARP, NUD_PERMANENT] = [28, 29, 5, 64, 128];
const [NFT_MSG_NEWSETELEM, NFT_MSG_DELSETELEM, NFT_MSG_NEWGEN] = [0xa0c, 0xa0e, 0xa0f];
/** Offsets from the start of a message. */
const [typeOffset, neighborStateOffset, neighborTypeOffset, headerBytes] = [4, 24, 27, 16];
/** More than a socket's default buffer holds, so only a source that keeps sending reaches this limit. */
const datagramsPerReadMax = 1000;

const buffer = Buffer.allocUnsafeSlow(16 * 1024);
/** Closing a socket can wait for another program's nftables transaction, so it gets one thread of the pool. */
const closing = new Semaphore(1);

export class KernelMonitor {
  readonly #topics: readonly Topic[];
  readonly #path: string | undefined;
  #sockets: readonly number[] = [];
  #changeCount = 0;
  #isClosed = false;

  /** `path` selects a namespace other than swarmd's own. The monitor keeps it alive from its first use until it is closed. */
  constructor(wanted: readonly Topic[], path?: string) {
    this.#topics = wanted;
    this.#path = path;
  }

  /** Returns a value that stays the same until the kernel announces a change, or undefined if the monitor cannot listen. */
  readRevision(): Revision {
    if (this.#sockets.length === 0 && !this.#isClosed) this.#subscribe();
    if (this.#sockets.length === 0) return undefined;
    if (this.#sockets.filter(takeChanges).length > 0) this.#changeCount += 1;
    return this.#changeCount;
  }

  /** Resolves when the revision differs from this one, or the signal is aborted. */
  async awaitChange(revision: Revision, signal: AbortSignal): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    const check = (): void => {
      if (signal.aborted || this.readRevision() !== revision) resolve();
    };
    process.on("SIGURG", check);
    signal.addEventListener("abort", check);
    for (const socket of this.#sockets) signalOnInput(socket);
    check();
    await promise;
    process.off("SIGURG", check);
    signal.removeEventListener("abort", check);
  }

  close(): void {
    this.#isClosed = true;
    this.#closeSockets();
  }

  #subscribe(): void {
    const open = (): void => {
      const wanted = this.#topics.map((name) => topics[name]);
      for (const [protocol, own] of Map.groupBy(wanted, (topic) => topic.protocol)) {
        const groups = own.flatMap((topic) => topic.groups);
        this.#sockets = [...this.#sockets, subscribeNetlink(netlinkProtocols[protocol], groups)];
      }
    };
    try {
      if (this.#path === undefined) open();
      else openInNamespace(this.#path, open);
    } catch {
      // The namespace is gone, or the process is out of descriptors. The next use tries again.
      this.#closeSockets();
    }
  }

  #closeSockets(): void {
    for (const socket of this.#sockets)
      void closing.run(() => new Promise((resolve) => close(socket, resolve)));
    this.#sockets = [];
  }
}

/** Empties the socket, and returns whether it has announced a change. */
function takeChanges(socket: number): boolean {
  let hasChanged = false;
  for (let count = 0; count < datagramsPerReadMax; count += 1) {
    try {
      const datagram = buffer.subarray(0, readSync(socket, buffer));
      hasChanged ||= announcesChange(datagram);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === "EAGAIN") return hasChanged;
      // ENOBUFS: announcements were lost.
      hasChanged = true;
    }
  }
  return true;
}

function announcesChange(datagram: Buffer): boolean {
  for (let rest = datagram; rest.length > 0;) {
    const length = rest.readUInt32LE(0);
    if (length < headerBytes || length > rest.length) return true;
    if (isChange(rest.subarray(0, length))) return true;
    rest = rest.subarray(Math.ceil(length / 4) * 4);
  }
  return false;
}

/** Ignores what traffic and blocklists cause all the time. */
function isChange(bytes: Buffer): boolean {
  switch (bytes.readUInt16LE(typeOffset)) {
    case RTM_NEWNEIGH:
      return (bytes.readUInt16LE(neighborStateOffset) & (NUD_NOARP | NUD_PERMANENT)) !== 0;
    case RTM_DELNEIGH:
      // The state of a deleted entry does not show whether it was static.
      return bytes.readUInt8(neighborTypeOffset) !== RTN_MULTICAST;
    case NFT_MSG_NEWSETELEM:
    case NFT_MSG_DELSETELEM:
      // These name their table, and those of swarmd have this prefix.
      return bytes.includes("swarmkit");
    case NFT_MSG_NEWGEN:
      return false;
    default:
      return true;
  }
}
