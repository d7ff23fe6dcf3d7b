import { describe, expect, test } from "vitest";
import { convertService } from "../testing/convert-text.ts";

const web = { protocol: "TCP", targetPort: 80, publishedPort: 8080, publishMode: "INGRESS" };

describe("a published port", () => {
  test.each([
    ["'8080:80'", [web]],
    ["'0.0.0.0:8080:80'", [web]],
    ["'[::]:8080:80'", [web]],
    ["80", [{ ...web, publishedPort: 0 }]],
    ["'8080:80/UDP'", [{ ...web, protocol: "UDP" }]],
    ["'8080-8081:80-81'", [web, { ...web, targetPort: 81, publishedPort: 8081 }]],
    [
      "{target: 80, published: 8080, mode: host, name: http}",
      [{ ...web, publishMode: "HOST", name: "http" }],
    ],
  ])("%s", (port, ports) => {
    const { spec, messages } = convertService(`ports: [${port}]`);
    expect(messages).toEqual([]);
    expect(spec.endpoint?.ports).toEqual(ports);
  });

  test("is sorted in the spec, regardless of the order in the file", () => {
    const [one, other] = ["'81:81', '53:53/udp', '53:53'", "'53:53', '81:81', '53:53/udp'"].map(
      (ports) => convertService(`ports: [${ports}]`).spec.endpoint,
    );
    expect(one).toEqual(other);
  });
});

describe("a port that would be exposed more widely than specified is omitted", () => {
  test.each([
    ["'[fd00::1]:8080:80'", "fd00::1"],
    ["'10.0.0.5::80'", "10.0.0.5"],
  ])("%s", (port, address) => {
    const { spec, messages } = convertService(`ports: ['443:443', ${port}]`);
    expect(spec.endpoint?.ports).toMatchObject([{ publishedPort: 443 }]);
    expect(messages).toEqual([
      expect.stringContaining(
        "unsupported: compose.yaml:4:24: services.web.ports cannot be used: " +
          `the port would be published on every address of the nodes, not only on ${address}; `,
      ),
    ]);
  });

  test("including a host-mode port", () => {
    const port = "{target: 80, published: 8080, mode: host, host_ip: 10.0.0.5}";
    const { spec, messages } = convertService(`ports: [${port}]`);
    expect(spec.endpoint?.ports).toEqual([]);
    expect(messages).toEqual([expect.stringMatching(/^unsupported: compose.yaml:4:55: /)]);
  });
});

test("a published range for a single target port is unsupported", () => {
  const { spec, messages } = convertService("ports: ['8000-8002:80']");
  expect(spec.endpoint?.ports).toEqual([]);
  expect(messages).toEqual([
    "unsupported: compose.yaml:4:13: services.web.ports cannot be used: " +
      "a swarm cannot pick a port from a range; specify one port, or omit it to get a free port",
  ]);
});

test("ports are ignored on the host network", () => {
  const { spec, messages } = convertService("network_mode: host\nports: ['80:80']");
  expect(spec.endpoint?.ports).toEqual([]);
  expect(messages).toEqual([
    expect.stringMatching(/^warning: compose\.yaml:5:5: services.web.ports is ignored: /),
  ]);
});

test.each([
  ["'127.0.0.1:8080:80'", "127.0.0.1:8080:80"],
  ["'[::1]:8080:80', '127.0.0.1:8080:80'", "127.0.0.1:8080:80,[::1]:8080:80"],
])("the loopback port %s is published once, in host mode", (ports, label) => {
  const { spec, messages } = convertService(`ports: [${ports}]`);
  expect(messages).toEqual([]);
  expect(spec.endpoint?.ports).toMatchObject([{ publishedPort: 8080, publishMode: "HOST" }]);
  expect(spec.annotations?.labels?.["swarmkit.ts.loopback-ports"]).toBe(label);
});
