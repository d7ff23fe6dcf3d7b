import { expect, test } from "vitest";
import { convertText } from "../testing/convert-text.ts";

const service = "services: {db: {image: db, volumes: ['data:/data']}}\n";

test("a CSI volume is created as a cluster volume", () => {
  const file = `${service}
volumes:
  data:
    driver: csi-disk
    driver_opts: {kind: ssd}
    x-cluster-spec:
      group: fast
      access_mode:
        scope: multi
        sharing: onewriter
        mount_volume: {fs_type: ext4, mount_flags: [noatime]}
      capacity_range: {required_bytes: 1g, limit_bytes: 2g}
      accessibility_requirements:
        requisite: [{segments: {zone: a}}]
        preferred: [{segments: [zone=b]}]
      secrets: [{key: token, secret: disk-token}]
      availability: drain
`;
  const { stack, messages } = convertText(file);
  expect(messages).toEqual([]);
  expect(stack.volumes).toEqual([
    {
      annotations: { name: "app_data", labels: { "com.docker.stack.namespace": "app" } },
      group: "fast",
      driver: { name: "csi-disk", options: { kind: "ssd" } },
      accessMode: {
        scope: "MULTI_NODE",
        sharing: "ONE_WRITER",
        mount: { fsType: "ext4", mountFlags: ["noatime"] },
      },
      capacityRange: { requiredBytes: 2 ** 30, limitBytes: 2 ** 31 },
      AccessibilityRequirements: {
        requisite: [{ segments: { zone: "a" } }],
        preferred: [{ segments: { zone: "b" } }],
      },
      secrets: [{ key: "token", secret: "disk-token" }],
      availability: "DRAIN",
    },
  ]);
});

test.each([
  ["{}", { accessMode: { scope: "SINGLE_NODE", sharing: "NONE" }, availability: "ACTIVE" }],
  ["{access_mode: {block_volume: {}}}", { accessMode: { block: {} } }],
])("fields omitted from %s get their defaults", (spec, expected) => {
  const { stack } = convertText(`${service}volumes: {data: {driver: d, x-cluster-spec: ${spec}}}`);
  expect(stack.volumes).toMatchObject([expected]);
});

test("local and external volumes are not created", () => {
  const volumes = "volumes: {data: , old: {external: true, x-cluster-spec: {}}}";
  expect(convertText(service + volumes).stack.volumes).toEqual([]);
});

test("an invalid cluster volume spec is rejected with its location", () => {
  const { messages } = convertText(`${service}volumes: {data: {x-cluster-spec: fast}}`);
  expect(messages).toEqual([
    expect.stringMatching(
      /^error: compose.yaml:2:\d+: volumes.data.x-cluster-spec cannot be used: it is not a mapping; /,
    ),
  ]);
});
