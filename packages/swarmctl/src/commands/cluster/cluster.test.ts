import { describe, expect, test } from "vitest";
import { aNode } from "../../testing/builders.ts";
import { fakeCluster } from "../../testing/fake-cluster.ts";
import { transcribe } from "../../testing/run-swarmctl.ts";

const golden = (name: string): string => `../../../testdata/cluster-${name}.txt`;

const cluster = {
  id: "clusterid",
  spec: {
    annotations: { name: "default" },
    orchestration: { taskHistoryRetentionLimit: 5 },
    dispatcher: { heartbeatPeriod: { seconds: 5, nanos: 0 } },
    caConfig: {
      nodeCertExpiry: { seconds: 90 * 24 * 3600, nanos: 0 },
      externalCas: [{ protocol: "CFSSL", url: "https://ca.example.org" }],
    },
    taskDefaults: { logDriver: { name: "json-file", options: { "max-size": "10m", tag: "" } } },
  },
  rootCa: {
    caCert: new Uint8Array([1, 2, 255]),
    caCertHash: "sha256:0123",
    joinTokens: { worker: "SWMTKN-1-digest-worker", manager: "SWMTKN-1-digest-manager" },
  },
} as const;
const unlockKey = Uint8Array.from({ length: 32 }, (_, index) => index * 8);
const handlers = fakeCluster({ clusters: [cluster] });

describe("cluster", () => {
  test("ls lists clusters", async () => {
    const lines = ["cluster ls", "cluster list -q", "cluster ls --format json"];
    await expect(await transcribe(lines, { handlers })).toMatchFileSnapshot(golden("ls"));
  });

  test("inspect shows settings and join tokens", async () => {
    const lines = [
      "cluster inspect default",
      "cluster inspect default --format json",
      "cluster inspect defalt",
    ];
    await expect(await transcribe(lines, { handlers })).toMatchFileSnapshot(golden("inspect"));
  });

  test("unlock-key shows the unlock key and how to use it", async () => {
    const lines = ["cluster unlock-key default", "cluster unlock-key default -q"];
    const unlocked = await transcribe(lines, {
      handlers: { ...handlers, GetUnlockKey: () => ({}) },
    });
    await expect(unlocked).toMatchFileSnapshot(golden("unlocked"));
    const locked = await transcribe([...lines, "cluster unlock-key other"], {
      handlers: { ...handlers, GetUnlockKey: () => ({ unlockKey }) },
    });
    await expect(locked).toMatchFileSnapshot(golden("unlock-key"));
  });

  test("update changes only the fields that the flags set", async () => {
    const lines = [
      "cluster update default --taskhistory 3 --heartbeatperiod 7s --certexpiry 24h",
      "cluster update default --snapshot-interval 500 --keep-old-snapshots 2 --log-entries-for-slow-followers 0",
      "cluster update default --log-opt max-size=1m",
      "cluster update default --log-driver journald",
      "cluster update default --rotate-join-token worker",
      "cluster update default --taskhistory 5 --autolock=false",
      "cluster update default",
      "cluster update default --rotate-join-token nobody",
    ];
    await expect(await transcribe(lines, { handlers })).toMatchFileSnapshot(golden("update"));
  });

  test("update shows the new unlock key after enabling autolock or rotating the key", async () => {
    const locked = {
      ...cluster,
      spec: { ...cluster.spec, encryptionConfig: { autoLockManagers: true } },
    };
    const GetUnlockKey = (): { readonly unlockKey: Uint8Array } => ({ unlockKey });
    const open = await transcribe(
      ["cluster update default --autolock", "cluster update default --rotate-unlock-key"],
      { handlers: { ...handlers, GetUnlockKey } },
    );
    await expect(open).toMatchFileSnapshot(golden("update-lock"));
    const lines = [
      "cluster update default --rotate-unlock-key",
      "cluster update default --autolock",
      "cluster update default --autolock=false",
    ];
    const options = { handlers: { ...fakeCluster({ clusters: [locked] }), GetUnlockKey } };
    await expect(await transcribe(lines, options)).toMatchFileSnapshot(golden("update-locked"));
  });
});

describe("joining", () => {
  test("join-token shows the join command with the leader's address", async () => {
    const leader = aNode("a", {
      role: "MANAGER",
      managerStatus: { addr: "10.0.0.1:4242", leader: true, reachability: "REACHABLE" },
    });
    const lines = [
      "cluster join-token worker",
      "cluster join-token manager",
      "cluster join-token worker -q",
      "cluster join-token default",
    ];
    const led = fakeCluster({ clusters: [cluster], nodes: [leader] });
    await expect(await transcribe(lines, { handlers: led })).toMatchFileSnapshot(
      golden("join-token"),
    );
  });

  test("join-token creates an expiring token only if its flags are valid", async () => {
    const nodes = (["UNREACHABLE", "REACHABLE"] as const).map((reachability, at) =>
      aNode(`m${at}`, {
        role: "MANAGER",
        managerStatus: { addr: `10.0.0.${at + 1}:4242`, reachability },
      }),
    );
    const lines = [
      "--ttl 1h --uses 3 --label zone=a",
      "--uses 1 -q",
      "--uses 0",
      "--ttl 1h --rotate",
      "--setting executor=process",
      "--format cloud-init",
      "--format cloud-init --package-url https://example.com/a.deb --package-sha256 abc",
    ].map((flags) => `cluster join-token worker ${flags}`);
    const CreateJoinToken = () => ({ id: "3f9a1c07be52", token: "SWMTKN-1-digest-new" });
    const options = { handlers: { ...fakeCluster({ nodes }), CreateJoinToken } };
    await expect(
      await transcribe(
        [...lines, "cluster join-token ls", "cluster token revoke SWMTKN-1-digest-new"],
        options,
      ),
    ).toMatchFileSnapshot(golden("expiring-token"));
  });

  test("update sets which nodes may join and rejoin, and inspect shows the setting", async () => {
    const flags = "--auto-accept worker --certexpiry-grace 48h";
    const sent = await transcribe([`cluster update default ${flags}`], { handlers });
    expect(sent).toContain('"swarmkit.ts.certificate-expiry-grace": "172800"');
    expect(sent).toContain('"autoaccept": true');
    const labels = { "swarmkit.ts.certificate-expiry-grace": "172800" };
    const acceptancePolicy = { policies: [{ role: "WORKER", autoaccept: true }] } as const;
    const spec = { annotations: { name: "default", labels }, acceptancePolicy };
    const shown = await transcribe(["cluster inspect default"], {
      handlers: fakeCluster({ clusters: [{ ...cluster, spec }] }),
    });
    expect(shown).toMatch(/Renewed After Expiry Up To\s+: 48h0m0s\n/);
    expect(shown).toMatch(/Auto-accept\s+: WORKER: any host that can reach a manager joins/);
  });
});
