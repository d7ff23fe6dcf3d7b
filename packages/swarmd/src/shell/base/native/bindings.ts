// All calls into C libraries: glibc and libnftables. The constants and layouts are the same on x86-64 and ARM64. Nothing is
// loaded before the first call.
import { closeSync, openSync, readFileSync, statSync, writeSync } from "node:fs";
import { getSystemErrorMessage, getSystemErrorName, promisify } from "node:util";
import { loadKoffi } from "./load-koffi.ts";

const [AF_NETLINK, SOCK_RAW, SOL_SOCKET, SO_PROTOCOL] = [16, 3, 1, 38];
const [O_NONBLOCK, O_ASYNC, O_CLOEXEC, FD_CLOEXEC] = [0x800, 0x2000, 0x80000, 1];
const [F_SETFD, F_SETFL, F_SETOWN, F_SETSIG] = [2, 4, 8, 10];
const [CLONE_NEWNET, FD_SETSIZE, SIGURG] = [0x40000000, 1024, 23];
export const netlinkProtocols = { route: 0, netfilter: 12 } as const;

/** libnftables keeps several receive buffers of 70 KiB on the stack, and koffi's default is 128 KiB. */
const asyncStackBytes = 2 * 1024 * 1024;
/** More than the thread pool can take while libnftables opens its socket. */
const spareDescriptorCount = 8;

type Calls<Name extends string> = Readonly<
  Record<Name, ReturnType<ReturnType<ReturnType<typeof loadKoffi>["load"]>["func"]>>
>;

function declare<Name extends string>(file: string, prototypes: Record<Name, string>): Calls<Name> {
  const library = loadKoffi().load(file);
  const entries = Object.entries<string>(prototypes);
  return Object.fromEntries(entries.map(([name, it]) => [name, library.func(it)])) as Calls<Name>;
}

const libcPrototypes = {
  bind: "int bind(int, const void *, unsigned int)",
  // Linux passes an integer to a variadic function as it does to any other.
  fcntl: "int fcntl(int, int, long)",
  getpid: "int getpid()",
  getsockopt: "int getsockopt(int, int, int, void *, void *)",
  setns: "int setns(int, int)",
  socket: "int socket(int, int, int)",
  trim: "int malloc_trim(size_t)",
};
const nftPrototypes = {
  create: "void *nft_ctx_new(uint32_t)",
  free: "void nft_ctx_free(void *)",
  run: "int nft_run_cmd_from_buffer(void *, const char *)",
  silence: "int nft_ctx_buffer_error(void *)",
};

let libcCalls: Calls<keyof typeof libcPrototypes> | undefined;
let nftables: (Calls<keyof typeof nftPrototypes> & { isCurrent(): boolean }) | undefined;
let homeDescriptor: number | undefined;

function libc(): Calls<keyof typeof libcPrototypes> {
  if (libcCalls !== undefined) return libcCalls;
  loadKoffi().config({ async_stack_size: asyncStackBytes, resident_async_pools: 1 });
  libcCalls = declare("libc.so.6", libcPrototypes);
  return libcCalls;
}

/** Loads what overlay networks cannot work without, or throws the cause. libnftables is optional. */
export function loadBindings(): void {
  // A module that loads but cannot make calls should fail here, and not halfway through a network change.
  if (libc().getpid() !== process.pid) throw new Error("a test call returned a wrong result");
}

/** Returns the memory that malloc has freed to the kernel. Does nothing without the native module. */
export function trimHeap(): void {
  try {
    libc().trim(0);
  } catch {
    // swarmd has reported the cause at its start.
  }
}

function check(syscall: string, result: number): number {
  if (result >= 0) return result;
  const errno = -loadKoffi().errno();
  const code = getSystemErrorName(errno);
  throw Object.assign(new Error(`${code}: ${getSystemErrorMessage(errno)}, ${syscall}`), { code });
}

/**
 * Calls `open` inside the network namespace at `path`. Sockets, and files in /proc/sys/net, stay in the namespace in which
 * they were opened. `open` must be synchronous, and must start no process or thread, which would stay there too.
 */
export function openInNamespace<Opened>(path: string, open: () => Opened): Opened {
  const { setns } = libc();
  homeDescriptor ??= openSync("/proc/thread-self/ns/net", "r");
  const home = homeDescriptor;
  // Root of a user namespace may be allowed to leave, but not to return.
  check("setns", setns(home, CLONE_NEWNET));
  const target = openSync(path, "r");
  try {
    check("setns", setns(target, CLONE_NEWNET));
  } finally {
    closeSync(target);
  }
  try {
    return open();
  } finally {
    if (setns(home, CLONE_NEWNET) !== 0) abortInside(path);
  }
}

/** Every later socket and process would belong to the wrong network. */
function abortInside(path: string): void {
  try {
    writeSync(process.stderr.fd, `swarmd: cannot return from the network namespace ${path}\n`);
  } finally {
    process.abort();
  }
}

function openNetlink(protocol: number): number {
  return check("socket", libc().socket(AF_NETLINK, SOCK_RAW | O_NONBLOCK | O_CLOEXEC, protocol));
}

/** Returns a non-blocking netlink socket that receives these multicast groups, which are at most 32. */
export function subscribeNetlink(protocol: number, groups: readonly number[]): number {
  const descriptor = openNetlink(protocol);
  const mask = groups.reduce((bits, group) => bits | (1 << (group - 1)), 0);
  const address = Uint32Array.of(AF_NETLINK, 0, mask);
  try {
    check("bind", libc().bind(descriptor, address, address.byteLength));
    return descriptor;
  } catch (error) {
    closeSync(descriptor);
    throw error;
  }
}

/** Makes a netlink socket raise SIGURG whenever it receives something. Unlike SIGIO, that is harmless without a listener. */
export function signalOnInput(descriptor: number): void {
  const { fcntl } = libc();
  check("fcntl", fcntl(descriptor, F_SETOWN, process.pid));
  check("fcntl", fcntl(descriptor, F_SETSIG, SIGURG));
  check("fcntl", fcntl(descriptor, F_SETFL, O_NONBLOCK | O_ASYNC));
}

/** A libnftables context. The library has global state, so dispose of one context before you create the next. */
interface NftContext extends AsyncDisposable {
  /** Runs a transaction in the thread pool, and returns whether it has succeeded. */
  run(script: string): Promise<boolean>;
}

/** Creates a context for the network namespace at `path`. Throws if the library is missing, or cannot be used safely now. */
export function createNftContext(path: string): NftContext {
  const { create, free, isCurrent, run, silence } = loadNftables();
  // A newer `nft` can write sets that crash an older library.
  if (!isCurrent()) throw new Error("libnftables has been replaced");
  const [descriptor, context] = openInNamespace(path, (): [number, unknown] => [
    predictNftDescriptor(),
    create(0),
  ]);
  // The library does not reveal its socket, and another thread may have taken the predicted descriptor.
  if (protocolOf(descriptor) !== netlinkProtocols.netfilter || silence(context) !== 0) {
    free(context);
    throw new Error("libnftables has an unknown descriptor");
  }
  libc().fcntl(descriptor, F_SETFD, FD_CLOEXEC);
  return {
    run: async (script) => (await promisify(run.async)(context, script)) === 0,
    // Closing the socket waits until the kernel has destroyed the replaced rules.
    [Symbol.asyncDispose]: async () => await promisify(free.async)(context),
  };
}

function loadNftables(): NonNullable<typeof nftables> {
  if (nftables !== undefined) return nftables;
  libc();
  const calls = declare("libnftables.so.1", nftPrototypes);
  const path = /\/.*\/libnftables\.so.*/.exec(readFileSync("/proc/self/maps", "utf8"))?.[0] ?? "";
  const identify = (): string => {
    const file = statSync(path, { throwIfNoEntry: false });
    return `${file?.ino} ${file?.ctimeMs}`;
  };
  const loaded = identify();
  nftables = { ...calls, isCurrent: () => identify() === loaded };
  return nftables;
}

/** libnftables exits the process if it cannot open its socket, and aborts it if the descriptor is too high for select(2). */
function predictNftDescriptor(): number {
  const spares: number[] = [];
  try {
    while (spares.length < spareDescriptorCount)
      spares.push(openNetlink(netlinkProtocols.netfilter));
  } finally {
    for (const spare of spares) closeSync(spare);
  }
  const lowest = Math.min(...spares);
  if (lowest >= FD_SETSIZE) throw new Error("all descriptors that libnftables can use are taken");
  return lowest;
}

function protocolOf(descriptor: number): number | undefined {
  const [value, length] = [new Int32Array(1), Uint32Array.of(4)];
  const result = libc().getsockopt(descriptor, SOL_SOCKET, SO_PROTOCOL, value, length);
  return result === 0 ? value[0] : undefined;
}
