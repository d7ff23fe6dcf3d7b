import { parseJson, readServiceSpec } from "@swarmkit/spec/docker";
import { describe, expect, test } from "vitest";
import type { CreateBody } from "../../../../core/docker-api/create-body.ts";
import { createFields } from "../../../../core/docker-api/create-fields.ts";
import { readFields } from "../../../../core/docker-api/read-fields.ts";
import { newestVersion } from "../../../../core/docker-api/versions.ts";
import { take } from "../../http/api-problem.ts";
import { toRunService } from "./run-spec.ts";

const place = { constraints: ["node.id==one"], env: ["A=1"], labels: { own: "yes" } };

/** As the swarm gets it. */
function convert(body: object) {
  const request = take(
    readFields<CreateBody>(JSON.stringify({ Image: "db:1", ...body }), createFields),
  );
  const json = toRunService("db", request, place);
  if (!json.ok) return json.message;
  const parsed = parseJson(JSON.stringify(json.value));
  const read = readServiceSpec(parsed.ok ? parsed.value : null, { apiVersion: newestVersion });
  return read.ok ? read.value : read.message;
}

test("a container becomes a service with zero replicas until it is started", () => {
  expect(convert({ Cmd: ["serve"], StopTimeout: 3 })).toMatchObject({
    annotations: { name: "db", labels: { "swarmkit.ts.run": "db" } },
    replicated: { replicas: 0 },
    task: {
      restart: { condition: "NONE" },
      placement: { constraints: ["node.id==one"] },
      container: {
        image: "db:1",
        args: ["serve"],
        env: ["A=1"],
        labels: { own: "yes", "swarmkit.ts.run": "db" },
        stopGracePeriod: { seconds: 3, nanos: 0 },
      },
    },
  });
});

describe("HostConfig", () => {
  test.each([
    [
      { Binds: ["/srv:/data:ro", "data:/var/data"] },
      {
        mounts: [
          { type: "BIND", source: "/srv", target: "/data", readonly: true },
          { type: "VOLUME", source: "data", target: "/var/data" },
        ],
      },
    ],
    [{ Tmpfs: { "/run": "size=64m,noexec" } }, { mounts: [{ type: "TMPFS", target: "/run" }] }],
    [{ ExtraHosts: ["db:2001:db8::1"] }, { hosts: ["2001:db8::1 db"] }],
    [{ SecurityOpt: ["no-new-privileges"] }, { privileges: { noNewPrivileges: true } }],
    [
      { SecurityOpt: ['seccomp={"a":"ä"}'] },
      {
        privileges: {
          seccomp: { mode: "CUSTOM", profile: new Uint8Array(Buffer.from('{"a":"ä"}')) },
        },
      },
    ],
  ])("%j", (HostConfig, container) => {
    expect(convert({ HostConfig })).toMatchObject({ task: { container } });
  });

  test("ports are published in host mode, once for both address families", () => {
    const bindings = [
      { HostIp: "0.0.0.0", HostPort: "8080" },
      { HostIp: "::", HostPort: "8080" },
    ];
    const spec = convert({ HostConfig: { PortBindings: { "80/tcp": bindings } } });
    const port = { protocol: "TCP", targetPort: 80, publishedPort: 8080, publishMode: "HOST" };
    expect(spec).toMatchObject({ endpoint: { ports: [port] } });
  });

  test.each([
    [
      { PortBindings: { "80/tcp": [{ HostIp: "127.0.0.1", HostPort: "80" }] } },
      "port 80 on 127.0.0.1",
    ],
    [{ Privileged: true }, "HostConfig.Privileged"],
    [{ Devices: [{ PathOnHost: "/dev/fuse" }] }, "HostConfig.Devices"],
    [{ LogConfig: { Config: { "max-size": "1m" } } }, "HostConfig.LogConfig.Config"],
    [{ NetworkMode: "none" }, "--network none"],
    [{ SecurityOpt: ["systempaths=unconfined"] }, "--security-opt systempaths"],
  ])("%j is refused", (HostConfig, text) => {
    expect(convert({ HostConfig: HostConfig as never })).toContain(text);
  });
});

test.each([
  [{ NetworkDisabled: true }, "NetworkDisabled"],
  [{ Volumes: { "/anon": {} } }, "Volumes"],
  [{ ExposedPorts: { "80/tcp": {} } }, "ExposedPorts"],
  [
    {
      NetworkingConfig: { EndpointsConfig: { back: { IPAMConfig: { IPv4Address: "10.0.0.7" } } } },
    },
    "IPv4Address",
  ],
])("%j is rejected rather than dropped", (body, field) => {
  expect(convert(body)).toContain(`${field} is not supported`);
});
