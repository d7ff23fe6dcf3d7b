// Docker's `swarm` commands: another name for `cluster`, whose name may be left out.
import { X509Certificate } from "node:crypto";
import type { Cluster, DeepPartial, Node, WatchMessage } from "@swarmkit/proto/types";
import { expect, test } from "vitest";
import { RpcError } from "../../client/rpc-error.ts";
import { aNode } from "../../testing/builders.ts";
import type { Handlers } from "../../testing/fake-client.ts";
import { fakeCluster } from "../../testing/fake-cluster.ts";
import { runSwarmctl, transcribe } from "../../testing/run-swarmctl.ts";
import { testCertificate } from "../../testing/test-certificate.ts";

const golden = (name: string): string => `../../../testdata/swarm-${name}.txt`;

const cluster = {
  id: "clusterid",
  meta: { version: { index: 10 } },
  spec: {
    annotations: { name: "default" },
    encryptionConfig: { autoLockManagers: true },
  },
  rootCa: {
    caCert: Buffer.from("the root\n\n"),
    joinTokens: { worker: "SWMTKN-1-digest-worker", manager: "SWMTKN-1-digest-manager" },
  },
} as const;
const unlockKey = Uint8Array.from({ length: 32 }, (_, index) => index * 8);
const handlers: Handlers = {
  ...fakeCluster({ clusters: [cluster] }),
  GetUnlockKey: () => ({ unlockKey }),
};

test("keys are shown and rotated, and settings have Docker's names", async () => {
  const lines = [
    "swarm join-token -q worker",
    "swarm join-token --rotate -q manager",
    "swarm unlock-key -q",
    "swarm unlock-key --rotate",
    "swarm update --task-history-limit 3 --dispatcher-heartbeat 7s --cert-expiry 24h --max-snapshots 2",
    "swarm update --taskhistory 3 --heartbeatperiod=7s --certexpiry 24h --keep-old-snapshots 2 default",
    "swarm update --autolock=false",
    "swarm update nosuch --autolock=false",
    "swarm ca",
    "swarm ca --cert-expiry 24h",
  ];
  await expect(await transcribe(lines, { handlers })).toMatchFileSnapshot(golden("commands"));
  const unlocked = fakeCluster({
    clusters: [{ ...cluster, spec: { annotations: { name: "default" } } }],
  });
  const { stderr } = await runSwarmctl("swarm unlock-key --rotate", { handlers: unlocked });
  expect(stderr).toContain(
    "autolock is not enabled\n  Fix: run 'swarmctl swarm update --autolock'",
  );
});

test("swarm init, join and unlock print the equivalent swarmd commands", async () => {
  const lines = [
    "swarm init",
    "swarm init --advertise-addr 10.0.0.1 --listen-addr 0.0.0.0:2377 --autolock --availability drain",
    "swarm init --advertise-addr fe80::1 --task-history-limit 3 --external-ca protocol=cfssl,url=https://a/sign?x=1&y",
    "swarm join --token SWMTKN-1-a-b 10.0.0.1:2377",
    "swarm join 10.0.0.1 --availability pause",
    "swarm join",
    "swarm unlock",
  ];
  await expect(await transcribe(lines)).toMatchFileSnapshot(golden("elsewhere"));
});

test("a node can leave, and a manager is warned about the effect on the swarm", async () => {
  const why = "this node is a manager: 1 of 2 would be left; run 'swarmctl node demote self' first";
  const leaving = (isManager: boolean, nodeId = "n1"): Handlers => ({
    leaveSwarm: (force) => {
      if (isManager && !force) throw new RpcError("FAILED_PRECONDITION", why);
      return { isManager: isManager && nodeId !== "", nodeId };
    },
  });
  const texts = [
    await transcribe(["swarm leave"], { handlers: leaving(false) }),
    await transcribe(["swarm leave", "swarm leave --force"], { handlers: leaving(true) }),
    await transcribe(["swarm leave -f"], { handlers: leaving(true, "") }),
  ];
  await expect(texts.join("")).toMatchFileSnapshot(golden("leave"));
});

const issuer = new X509Certificate(testCertificate).publicKey;
const certIssuerPublicKey = issuer.export({ type: "spki", format: "der" });

function node(name: string, isRenewed: boolean, index: number): DeepPartial<Node> {
  const tlsInfo = isRenewed ? { certIssuerPublicKey } : {};
  return aNode(name, {
    meta: { version: { index } },
    spec: { membership: "ACCEPTED" },
    description: { hostname: name, tlsInfo },
  });
}

/** A manager whose nodes follow one after the other. */
function rotating(): Handlers {
  const rootRotation = { caCert: Buffer.from(testCertificate) };
  const during: DeepPartial<Cluster> = { ...cluster, rootCa: { ...cluster.rootCa, rootRotation } };
  const after = {
    ...cluster,
    meta: { version: { index: 30 } },
    rootCa: { caCert: Buffer.from(testCertificate) },
  };
  const update = (object: object): DeepPartial<WatchMessage> => ({
    events: [{ action: "WATCH_ACTION_UPDATE", object }],
  });
  return {
    ...fakeCluster({ clusters: [during], nodes: [node("a", true, 1), node("b", false, 1)] }),
    async *watch() {
      yield {};
      yield update({ node: node("b", true, 20) });
      yield update({ cluster: after });
    },
  };
}

test("ca rotates the root certificate, and waits for all nodes", async () => {
  const files = new Map([["root.pem", Buffer.from("C")]]);
  const lines = [
    "swarm ca --rotate",
    "swarm ca --rotate -q",
    "swarm ca --rotate --detach --ca-cert root.pem --cert-expiry 24h",
  ];
  const text = await transcribe(lines, { handlers: rotating(), files });
  await expect(text).toMatchFileSnapshot(golden("ca"));
  const late = await runSwarmctl("swarm ca --rotate --timeout 3s", {
    handlers: {
      ...rotating(),
      async *watch() {
        yield {};
        await new Promise(() => undefined);
      },
    },
  });
  expect(late).toMatchObject({ exitCode: 9, stdout: "" });
  expect(late.stderr).toContain("still waiting for b; the rotation continues in the background");
});
