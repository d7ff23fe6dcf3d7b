// Whether a manager is asked for the swarm's root once a session with it could not be had.
import { afterEach, beforeEach, expect, test } from "vitest";
import type { ManagerFailureCode } from "../../core/agent/manager-failure.ts";
import { silentLogger } from "../base/log.ts";
import { addService } from "../grpc/server/service.ts";
import { PeerServer } from "../manager/transport/testing/peer-server.ts";
import { recoverRoot } from "./root-recovery.ts";

let manager: PeerServer;
let askedCount: number;
let adopted: string[];
let refusals: string[];

beforeEach(async () => {
  askedCount = 0;
  adopted = [];
  refusals = [];
  manager = await new PeerServer("1", (server, gate) => {
    const GetRootCACertificate = () => {
      askedCount += 1;
      return { certificate: Buffer.from("the next root") };
    };
    addService(server, "CA", { GetRootCACertificate }, { gate, log: silentLogger });
  }).start();
});
afterEach(() => manager.stop());

async function recover(code: ManagerFailureCode, isOurs = true): Promise<void> {
  const adoptUnprovenRoot = async (rootPem: string): Promise<boolean> => {
    if (isOurs) adopted.push(rootPem);
    return isOurs;
  };
  await recoverRoot(code, manager.address, {
    keeper: { adoptUnprovenRoot },
    log: silentLogger,
    foreign: ({ code }) => refusals.push(code),
  });
}

test("a node that does not trust the manager's certificate fetches the root CA", async () => {
  await recover("untrusted-manager");
  expect([adopted, refusals]).toEqual([["the next root"], []]);
});

test("a root CA that did not issue this node's certificate belongs to another swarm", async () => {
  await recover("untrusted-manager", false);
  expect([adopted, refusals]).toEqual([[], ["root-mismatch"]]);
});

test("a node whose session failed for another reason does not fetch the root CA", async () => {
  await recover("unavailable");
  expect([askedCount, adopted]).toEqual([0, []]);
});
