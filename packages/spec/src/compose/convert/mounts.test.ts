import { describe, expect, test } from "vitest";
import { convertService } from "../testing/convert-text.ts";

const stackLabels = { "com.docker.stack.namespace": "app" };

const volumes = `
volumes:
  data:
  disk: {driver: nfs, driver_opts: {share: /x}, labels: {tier: back}}
  old: {external: true}
  named: {name: my-data}
  block: {x-cluster-spec: {}}
`;

function mountsOf(lines: string) {
  const { spec, messages, service } = convertService(lines, volumes);
  return { mounts: spec.task?.container?.mounts, messages, binds: service?.bindSources };
}

describe("a mount", () => {
  test.each([
    ["data:/d", { source: "app_data", volumeOptions: { labels: stackLabels } }],
    ["data:/d:ro,nocopy", { readonly: true, volumeOptions: { nocopy: true } }],
    ["named:/d", { source: "my-data" }],
    [
      "disk:/d",
      {
        volumeOptions: {
          labels: { ...stackLabels, tier: "back" },
          driverConfig: { name: "nfs", options: { share: "/x" } },
        },
      },
    ],
    ["/d", { type: "VOLUME", target: "/d" }],
    ["block:/d", { type: "CLUSTER", source: "app_block" }],
    ["/srv:/d:ro", { type: "BIND", source: "/srv", readonly: true }],
    ["./site:/d", { source: "/shop/site", bindOptions: { createmountpoint: true } }],
    ["/srv:/d:rslave", { bindOptions: { propagation: "RSLAVE" } }],
    ["{type: volume, source: data, target: /d, volume: {subpath: a}}", { source: "app_data" }],
    ["{type: cluster, source: 'group:fast', target: /d}", { type: "CLUSTER" }],
    [
      "{type: bind, source: /srv, target: /d, bind: {create_host_path: false, recursive: readonly}}",
      { bindOptions: { createmountpoint: false, readonlyforcerecursive: true } },
    ],
    [
      "{type: tmpfs, target: /d, tmpfs: {size: 64m, mode: 0700}}",
      { type: "TMPFS", tmpfsOptions: { sizeBytes: 64 * 2 ** 20, mode: 0o700 } },
    ],
  ])("%s", (mount, expected) => {
    const { mounts, messages } = mountsOf(`volumes: ["${mount}"]`.replace(/"({.*})"/, "$1"));
    expect(messages).toEqual([]);
    expect(mounts).toMatchObject([{ ...expected, target: "/d" }]);
  });

  test("of an external volume has no labels for creating it", () => {
    const { mounts } = mountsOf("volumes: ['old:/d']");
    expect(mounts).toMatchObject([{ source: "old" }]);
    expect(mounts?.[0]?.volumeOptions).not.toHaveProperty("labels");
  });

  test("of a directory keeps both the resolved and the original path", () => {
    const { binds } = mountsOf("volumes: ['./site:/site', '~/a:/a', 'data:/d']");
    expect(binds).toMatchObject([{ path: "/shop/site", written: "./site" }, { written: "~/a" }]);
  });
});

describe("a tmpfs mount", () => {
  test.each([
    ["tmpfs: /run", { target: "/run", readonly: false }],
    ["tmpfs: ['/run:size=1m,mode=1777']", { tmpfsOptions: { sizeBytes: 2 ** 20, mode: 0o1777 } }],
    ["tmpfs: ['/run:ro']", { readonly: true }],
    // As Docker's nodes read it: they drop plain words.
    [
      "tmpfs: ['/run:exec,uid=1000']",
      { tmpfsOptions: { options: '[["exec"],["uid","1000"]]', sizeBytes: 0 } },
    ],
    [
      "shm_size: 128m",
      { target: "/dev/shm", tmpfsOptions: { sizeBytes: 128 * 2 ** 20, mode: 0o1777 } },
    ],
  ])("%s", (lines, expected) => {
    const { mounts, messages } = mountsOf(lines);
    expect(messages).toEqual([]);
    expect(mounts).toMatchObject([{ ...expected, type: "TMPFS" }]);
  });

  test("at /dev/shm is not duplicated by shm_size", () => {
    const { mounts } = mountsOf("shm_size: 1g\ntmpfs: ['/dev/shm:size=1m']");
    expect(mounts).toMatchObject([{ tmpfsOptions: { sizeBytes: 2 ** 20 } }]);
  });
});

describe("is rejected with its location", () => {
  test.each([
    [
      "{type: image, source: web, target: /d}",
      "unsupported",
      "swarm tasks do not support image mounts",
    ],
    ["'C:\\data:/d'", "unsupported", "it is a Windows path"],
    ["{type: cluster, target: /d}", "unsupported", "the volume name is missing; add source"],
    [
      "{type: volume, target: /d, tmpfs: {size: 1m}}",
      "unsupported",
      "it is a volume mount but has tmpfs options; remove tmpfs",
    ],
  ])("%s", (mount, kind, why) => {
    const { mounts, messages } = mountsOf(`volumes: ['data:/data', ${mount}]`);
    expect(mounts).toMatchObject([{ target: "/data" }]);
    expect(messages).toEqual([
      expect.stringContaining(
        `${kind}: compose.yaml:4:29: services.web.volumes cannot be used: ${why}`,
      ),
    ]);
  });

  test("an invalid tmpfs size", () => {
    expect(mountsOf("tmpfs: ['/run:size=lots']").messages).toEqual([
      'error: compose.yaml:4:13: services.web.tmpfs cannot be used: "/run:size=lots" has an invalid size or mode; ' +
        "use values such as size=64m,mode=1777",
    ]);
  });
});
