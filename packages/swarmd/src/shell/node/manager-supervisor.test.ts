// A manager comes and goes with the node's role; the managers here do nothing but say what they are told.
import { beforeEach, describe, expect, test } from "vitest";
import { ManualClock } from "../../testing/manual-clock.ts";
import { silentLogger } from "../base/log.ts";
import type { KeyStore } from "../identity/keys/key-store.ts";
import { SecurityConfig } from "../identity/security-config.ts";
import { SwarmAuthority } from "../tls/testing/swarm-authority.ts";
import {
  type Expulsion,
  ManagerSupervisor,
  restartDelayMs,
  roleChangeTimeoutMs,
  type SupervisedManager,
} from "./manager-supervisor.ts";

const swarm = new SwarmAuthority();
const worker = swarm.issue("swarm-worker");
const manager = swarm.issue("swarm-manager");

let clock: ManualClock;
let security: SecurityConfig;
let events: string[];
let supervisor: ManagerSupervisor;
/** How the next managers start; serving when there is none left. */
let starts: (() => Promise<"serving" | "uninitialized">)[];
/** Settles when the managers may create their control sockets. */
let listen: Promise<void>;
let expel: (why: Expulsion) => void;
let isWanted: boolean;
/** Returns whether the running manager follows an earlier step. */
let stepClock: () => boolean;

beforeEach(() => {
  clock = new ManualClock();
  events = [];
  starts = [];
  listen = Promise.resolve();
  isWanted = false;
});

function supervise(identity: typeof worker): void {
  security = new SecurityConfig({ identity, keys: {} as KeyStore });
  let count = 0;
  supervisor = new ManagerSupervisor({
    security,
    clock,
    log: silentLogger,
    create: async (end): Promise<SupervisedManager> => {
      count += 1;
      const name = `manager ${count}`;
      expel = end;
      return {
        start: async (listening) => {
          events.push(`start ${name}`);
          await listen;
          listening();
          return await (starts.shift() ?? (() => Promise.resolve("serving" as const)))();
        },
        awaitClockStep: (followsStep) =>
          new Promise((resolve) => {
            stepClock = () => {
              resolve(true);
              return followsStep;
            };
          }),
        members: () => [],
        stop: async () => {
          events.push(`stop ${name}`);
        },
      };
    },
    started: async () => {
      events.push("started");
    },
    forget: async () => {
      events.push("forget");
    },
    renewCertificate: () => events.push("renew"),
    isWanted: () => isWanted,
  });
}

/** Lets all promises come to rest, and gives what happened since the last call. */
async function happened(): Promise<readonly string[]> {
  await new Promise(setImmediate);
  return events.splice(0);
}

describe("a node that starts", () => {
  test("as a manager starts its manager", async () => {
    supervise(manager);
    expect(await supervisor.start({ isPatient: false })).toBe("serving");
    expect(supervisor.isServing).toBe(true);
    expect(await happened()).toEqual(["start manager 1", "started"]);
  });

  test("as a worker starts no manager", async () => {
    supervise(worker);
    expect(await supervisor.start({ isPatient: false })).toBe("not-a-manager");
    expect(supervisor.isServing).toBe(false);
    expect(await happened()).toEqual([]);
  });

  test("and cannot start its manager reports why", async () => {
    starts = [() => Promise.reject(new Error("the port is in use"))];
    supervise(manager);
    await expect(supervisor.start({ isPatient: false })).rejects.toThrow("the port is in use");
  });

  test("with an uninitialized log reports that, and stops its manager", async () => {
    starts = [() => Promise.resolve("uninitialized")];
    supervise(manager);
    expect(await supervisor.start({ isPatient: false })).toBe("uninitialized");
    expect(supervisor.isServing).toBe(false);
    expect(await happened()).toEqual(["start manager 1", "stop manager 1"]);
  });

  test.each([
    ["has created its control socket", "resolve"],
    ["has failed to create its control socket", "reject"],
  ] as const)("may register and report readiness only once its manager %s", async (_, end) => {
    const socket = Promise.withResolvers<void>();
    listen = socket.promise;
    starts = [() => new Promise(() => undefined)];
    supervise(manager);
    void supervisor.firstListen.then(() => events.push("may register"));
    void supervisor.start({ isPatient: true }).then(() => events.push("ready"));
    expect(await happened()).toEqual(["start manager 1"]);
    socket[end](new Error("permission denied") as never);
    expect(await happened()).toEqual(expect.arrayContaining(["may register", "ready"]));
  });

  test("as a worker may register at once", async () => {
    supervise(worker);
    void supervisor.firstListen.then(() => events.push("may register"));
    await supervisor.start({ isPatient: true });
    expect(await happened()).toEqual(["may register"]);
  });

  test("in retry mode does not wait for its manager, and retries a failed start", async () => {
    starts = [() => Promise.reject(new Error("nobody answers"))];
    supervise(manager);
    expect(await supervisor.start({ isPatient: true })).toBe("starting");
    expect(await happened()).toEqual(["start manager 1", "stop manager 1"]);
    clock.advance(restartDelayMs - 1);
    expect(await happened()).toEqual([]);
    clock.advance(1);
    expect(await happened()).toEqual(["start manager 2", "started"]);
    expect(supervisor.isServing).toBe(true);
  });
});

describe("a promotion", () => {
  test("starts a manager", async () => {
    supervise(worker);
    await supervisor.start({ isPatient: false });
    security.replace(manager);
    expect(await happened()).toEqual(["start manager 1", "started"]);
    expect(supervisor.isServing).toBe(true);
  });

  test("whose manager cannot start does not stop the node", async () => {
    starts = [() => Promise.reject(new Error("the port is in use"))];
    supervise(worker);
    await supervisor.start({ isPatient: false });
    security.replace(manager);
    expect(await happened()).toEqual(["start manager 1", "stop manager 1"]);
    clock.advance(restartDelayMs);
    expect(await happened()).toEqual(["start manager 2", "started"]);
  });

  test("that is reverted before its manager has started stops the manager", async () => {
    starts = [() => new Promise(() => undefined)];
    supervise(worker);
    await supervisor.start({ isPatient: false });
    security.replace(manager);
    await happened();
    security.replace(worker);
    expect(await happened()).toEqual(["stop manager 1", "forget"]);
    expect(supervisor.isServing).toBe(false);
  });
});

describe("a demotion", () => {
  beforeEach(async () => {
    supervise(manager);
    await supervisor.start({ isPatient: false });
    await happened();
  });

  test("stops the manager and deletes its state", async () => {
    security.replace(worker);
    expect(supervisor.isServing).toBe(true);
    expect(await happened()).toEqual(["stop manager 1", "forget"]);
    expect(supervisor.isServing).toBe(false);
  });

  test("is detected from the Raft removal, before the certificate changes", async () => {
    expel("removed");
    expect(await happened()).toEqual(["stop manager 1", "forget", "renew"]);
    expect(supervisor.isServing).toBe(false);
    security.replace(worker);
    expect(await happened()).toEqual(["forget"]);
    clock.advance(3 * roleChangeTimeoutMs);
    expect(await happened()).toEqual([]);
  });

  test("followed by a promotion starts a manager again", async () => {
    security.replace(worker);
    await happened();
    security.replace(manager);
    expect(await happened()).toEqual(["start manager 2", "started"]);
  });

  test("a new certificate of the same role changes nothing", async () => {
    security.replace(swarm.issue("swarm-manager"));
    expect(await happened()).toEqual([]);
    expect(supervisor.isServing).toBe(true);
  });

  test("that was reverted meanwhile starts a new manager immediately", async () => {
    expel("removed");
    expect(await happened()).toEqual(["stop manager 1", "forget", "renew"]);
    isWanted = true;
    expect(await happened()).toEqual([]);
    security.replace(swarm.issue("swarm-manager"));
    expect(await happened()).toEqual(["start manager 2", "started"]);
  });

  test("a cloned manager stops, keeps its state, and is not restarted", async () => {
    expel("copied");
    expect(await happened()).toEqual(["stop manager 1"]);
    clock.advance(restartDelayMs + roleChangeTimeoutMs);
    expect(await happened()).toEqual([]);
    expect(supervisor.isServing).toBe(false);
  });

  test("a removed manager that still has a manager certificate rejoins", async () => {
    expel("removed");
    await happened();
    clock.advance(roleChangeTimeoutMs);
    expect(await happened()).toEqual(["renew"]);
    clock.advance(roleChangeTimeoutMs);
    expect(await happened()).toEqual(["start manager 2", "started"]);
  });
});

describe("shutdown", () => {
  test("stops the manager and keeps its state", async () => {
    supervise(manager);
    await supervisor.start({ isPatient: false });
    await happened();
    await supervisor.stop();
    expect(await happened()).toEqual(["stop manager 1"]);
    security.replace(worker);
    expel("removed");
    expect(await happened()).toEqual([]);
  });

  test("completes while a manager is waiting to restart", async () => {
    starts = [() => Promise.reject(new Error("nobody answers"))];
    supervise(manager);
    await supervisor.start({ isPatient: true });
    await happened();
    await supervisor.stop();
    clock.advance(restartDelayMs);
    expect(await happened()).toEqual([]);
  });

  test("completes on a worker", async () => {
    supervise(worker);
    await supervisor.start({ isPatient: false });
    await supervisor.stop();
    security.replace(manager);
    expect(await happened()).toEqual([]);
  });
});

test("a step of the clock replaces the manager, and keeps its log", async () => {
  supervise(manager);
  await supervisor.start({ isPatient: false });
  await happened();
  expect(stepClock()).toBe(false);
  expect(await happened()).toEqual(["stop manager 1", "start manager 2", "started"]);
  expect(stepClock()).toBe(true);
});
