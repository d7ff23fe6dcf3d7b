import { expect, test } from "vitest";
import { RpcError } from "../../client/rpc-error.ts";
import { fakeCluster } from "../../testing/fake-cluster.ts";
import { transcribe } from "../../testing/run-swarmctl.ts";

const golden = (name: string): string => `../../../testdata/${name}.txt`;
const volumes = [
  {
    id: "dataid",
    spec: {
      annotations: { name: "data", labels: { tier: "db" } },
      group: "fast",
      driver: { name: "disks", options: { speed: "high" } },
      accessMode: { scope: "MULTI_NODE", sharing: "ONE_WRITER", mount: { fsType: "ext4" } },
      capacityRange: { requiredBytes: 10 * 2 ** 30 },
      secrets: [{ key: "password", secret: "s1" }],
    },
    volumeInfo: {
      volumeId: "disk-7",
      capacityBytes: 12 * 2 ** 30,
      accessibleTopology: [{ segments: { zone: "a" } }, { segments: { zone: "b", row: "1" } }],
    },
    publishStatus: [
      { nodeId: "n1", state: "PUBLISHED" },
      { nodeId: "n2", state: "PENDING_PUBLISH", message: "error publishing volume: no such disk" },
    ],
  },
  { id: "newid", spec: { annotations: { name: "new" }, driver: { name: "disks" } } },
  {
    id: "oldid",
    spec: {
      annotations: { name: "old" },
      driver: { name: "tapes" },
      accessMode: { block: {} },
      availability: "DRAIN",
    },
    volumeInfo: { volumeId: "t" },
    pendingDelete: true,
  },
] as const;
const nodes = [{ id: "n1", description: { hostname: "alpha" } }];
const secrets = [{ id: "s1", spec: { annotations: { name: "disk-password" } } }];
const handlers = fakeCluster({ volumes, nodes, secrets });

test("ls lists volumes with their status", async () => {
  const lines = ["volume ls", "volume list -q"];
  await expect(await transcribe(lines, { handlers })).toMatchFileSnapshot(golden("volume-ls"));
});

test("inspect shows a volume with its nodes", async () => {
  const lines = [
    "volume inspect data",
    "volume inspect new",
    "volume inspect old",
    "volume inspect new --format json",
    "volume inspect dta",
  ];
  await expect(await transcribe(lines, { handlers })).toMatchFileSnapshot(golden("volume-inspect"));
});

test("create has Docker's flags, and finds the secrets", async () => {
  const all =
    "--opts speed=high --group fast --scope multi --sharing all --fs-type ext4 --mount-flags noatime,ro " +
    "--required-bytes 10g --limit-bytes 20g --secret password=disk-password --label a=1 " +
    "--topology-required zone=a,row=1 --topology-required zone=b --topology-preferred zone=b " +
    "--availability pause";
  const lines = [
    "volume create --name data --driver disks",
    `volume create --name data --driver disks ${all}`,
    "volume create --name data --driver disks --type block",
    "volume create --name data --driver disks --type block --fs-type ext4",
    "volume create --name data --driver disks --secret password=nosuch",
    "volume create --name data --driver disks --topology-required zone",
    "volume create --name data",
    "volume create -d disks -o speed=high --sharing onewriter data",
    "volume create -d disks",
    "volume create -d local data",
  ];
  await expect(await transcribe(lines, { handlers })).toMatchFileSnapshot(golden("volume-create"));
});

test("update changes mutable fields, and reports when nothing changes", async () => {
  const lines = [
    "volume update data --availability drain",
    "volume update data --label tier=web",
    "volume update data --label-add tier=web",
    "volume update old --availability drain",
    "volume update data",
  ];
  await expect(await transcribe(lines, { handlers })).toMatchFileSnapshot(golden("volume-update"));
});

test("remove accepts names and IDs, and reports the manager's errors", async () => {
  const refusing = {
    ...handlers,
    RemoveVolume: () => {
      throw new RpcError("FAILED_PRECONDITION", "volume is still in use");
    },
  };
  const transcript = [
    await transcribe(["volume remove new oldid", "volume rm -f data"], { handlers }),
    await transcribe(["volume rm data"], { handlers: refusing }),
  ];
  await expect(transcript.join("")).toMatchFileSnapshot(golden("volume-remove"));
});
