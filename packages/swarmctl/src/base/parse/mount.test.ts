import type { DeepPartial, Mount } from "@swarmkit/proto/types";
import type { Parsed } from "@swarmkit/spec/parse";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { parseLongMount } from "./long-mount.ts";
import { parseBind, parseNpipe, parseVolume } from "./mount.ts";

function read(parsed: Parsed<Mount>): Mount | string {
  return parsed.ok ? parsed.value : `${parsed.why}; ${parsed.remedy}`;
}

const bind = { type: "BIND", source: "/srv", target: "/data", readonly: false } as const;
const volume = { ...bind, type: "VOLUME", source: "pgdata" } as const;

describe("bind mounts", () => {
  test.each<[string, DeepPartial<Mount>]>([
    ["/srv:/data", bind],
    ["/srv:/data:rw", bind],
    ["/srv:/data:ro", { ...bind, readonly: true }],
    ["/srv:/data:RO", { ...bind, readonly: true }],
    ["/srv:/data:ro,z", { ...bind, readonly: true }],
    ["/srv:/data:Z,rshared", { ...bind, bindOptions: { propagation: "RSHARED" } }],
    ["/srv:/data:cached", { ...bind, consistency: "CACHED" }],
    ["/a,b:/ä ö", { ...bind, source: "/a,b", target: "/ä ö" }],
    ["C:\\a:D:\\b:ro", { ...bind, source: "C:\\a", target: "D:\\b", readonly: true }],
    [
      '/srv/{{index .Service.Labels "a:b"}}:/data:ro',
      { ...bind, source: '/srv/{{index .Service.Labels "a:b"}}', readonly: true },
    ],
  ])("%s", (text, expected) => {
    expect(read(parseBind(text))).toMatchObject(expected);
  });

  test.each([
    ["/srv", /must specify both a source and a target/],
    [":/data", /must specify both a source and a target/],
    ["/srv:", /must specify both a source and a target/],
    ["/srv:data", /"data" is not an absolute path in the container/],
    ["/srv:/", /root directory/],
    ["srv:/data", /"srv" is not an absolute path on the node.*--volume/],
    ["/srv:/data:", /"" is not a valid option/],
    ["/srv:/data:readonly", /"readonly" is not a valid option/],
    ["/srv:/data:ro,rw", /"rw" repeats or conflicts/],
    ["/srv:/data:nocopy", /"nocopy" is not a valid option/],
    ["/srv:/data:ro:z", /too many colons/],
  ])("%s is refused", (text, why) => {
    expect(read(parseBind(text))).toMatch(why);
  });

  test("SELinux labels are reported as unsupported", () => {
    expect(parseBind("/srv:/data:ro,z")).toMatchObject({
      note: expect.stringContaining("SELinux"),
    });
    expect(parseBind("/srv:/data:ro")).not.toHaveProperty("note");
  });
});

describe("volumes", () => {
  test.each<[string, DeepPartial<Mount>]>([
    ["pgdata:/data", volume],
    ["pgdata:/data:ro,z", { ...volume, readonly: true }],
    ["pgdata:/data:nocopy", { ...volume, volumeOptions: { nocopy: true } }],
    ["{{.Service.Name}}-{{.Task.Slot}}:/data", { source: "{{.Service.Name}}-{{.Task.Slot}}" }],
    ["/srv:/data:ro", { ...bind, readonly: true }],
    ["/data", { ...volume, source: "" }],
  ])("%s", (text, expected) => {
    expect(read(parseVolume(text))).toMatchObject(expected);
  });

  test("an anonymous volume gets a note that suggests naming it", () => {
    expect(parseVolume("/data")).toMatchObject({ note: expect.stringContaining("NAME:PATH") });
    expect(parseVolume("pgdata:/data")).not.toHaveProperty("note");
  });

  test.each([
    ["", /path is missing/],
    ["data", /"data" is not an absolute path/],
    ["/data:ro", /"ro" is not an absolute path/],
    ["./x:/data", /"\.\/x" is not a valid volume name/],
    ["a:/data", /at least two characters/],
    ["pgdata:data", /"data" is not an absolute path/],
    ["pgdata:/data:rshared", /"rshared" is not a valid option/],
  ])("%j is refused", (text, why) => {
    expect(read(parseVolume(text))).toMatch(why);
  });
});

test("a named pipe has a source and a target only", () => {
  const pipe = { source: "\\\\.\\pipe\\a", target: "\\\\.\\pipe\\b" };
  expect(read(parseNpipe("\\\\.\\pipe\\a:\\\\.\\pipe\\b"))).toMatchObject(pipe);
  expect(read(parseNpipe("a:b:ro"))).toMatch(/too many fields/);
});

describe("Docker's long syntax", () => {
  test.each<[string, DeepPartial<Mount>]>([
    ["type=volume,source=pgdata,target=/data", volume],
    ["src=pgdata,dst=/data,readonly", { ...volume, readonly: true }],
    ["Type=Bind,SRC=/srv,destination=/data,ro=false", bind],
    ['type=bind,"source=/a,b",target=/data', { ...bind, source: "/a,b" }],
    [
      "type=bind,src=/srv,dst=/data,bind-propagation=rslave,bind-recursive=disabled",
      { ...bind, bindOptions: { propagation: "RSLAVE", nonrecursive: true } },
    ],
    [
      "src=n,dst=/data,volume-driver=nfs,volume-opt=o=addr=1,volume-opt=x=y,volume-label=a=b",
      {
        volumeOptions: {
          labels: { a: "b" },
          driverConfig: { name: "nfs", options: { o: "addr=1", x: "y" } },
        },
      },
    ],
    [
      "type=tmpfs,dst=/run,tmpfs-size=64m,tmpfs-mode=1777",
      { type: "TMPFS", tmpfsOptions: { sizeBytes: 2 ** 26, mode: 0o1777 } },
    ],
  ])("%s", (text, expected) => {
    expect(read(parseLongMount(text))).toMatchObject(expected);
  });

  test.each([
    ["", /has no target/],
    ["type=disk,target=/data", /"type=disk" is not a valid mount option/],
    ["source=a,target=data", /"data": it must be an absolute path/],
    ["source=a,target=/data:ro", /"\/data:ro": it contains a colon/],
    ["type=bind,target=/data", /has no source/],
    ["type=bind,source=a,target=/data", /"a" is not an absolute path on the node/],
    ["type=tmpfs,source=/a,target=/data", /a tmpfs mount cannot have a source/],
    ["type=bind,source=/a,target=/data,volume-nocopy", /volume-nocopy is not valid with type=bind/],
    ["target=/data,constructor=x", /"constructor=x" is not a valid mount option/],
    ["target=/data,readonly=perhaps", /"readonly=perhaps" is not a valid mount option/],
    ["pgdata:/data", /"pgdata:\/data" is not a valid mount option/],
  ])("%j is refused", (text, why) => {
    expect(read(parseLongMount(text))).toMatch(why);
  });
});

test("parsers never throw, and no target includes an option suffix", async () => {
  const piece = fc.constantFrom(
    "/srv",
    "/data",
    "data",
    ":",
    ":",
    ",",
    "ro",
    "z",
    "rshared",
    "=",
    "target=",
    "source=",
    "type=bind",
  );
  const text = fc.oneof(
    fc.string(),
    fc.array(piece).map((pieces) => pieces.join("")),
  );
  await fc.assert(
    fc.property(text, (given) => {
      for (const parse of [parseBind, parseVolume, parseLongMount]) {
        const parsed = parse(given);
        if (!parsed.ok) expect([parsed.why, parsed.remedy]).not.toContain("");
        else if (!/\{\{|\\/.test(given))
          expect(parsed.value.target).toMatch(/^(?:\/|[A-Za-z]:\/)[^:]*$/);
      }
    }),
    { seed: 7 },
  );
});
