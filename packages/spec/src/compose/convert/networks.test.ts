import { describe, expect, test } from "vitest";
import { convertService, convertText } from "../testing/convert-text.ts";

const labels = { "com.docker.stack.namespace": "app" };

/** The specs of a network `front` that a service uses, and all that there is to say. */
function convertNetwork(network: string) {
  const service = "services: {web: {image: web, networks: [front]}}";
  const { stack, messages } = convertText(`${service}\nnetworks:\n  front: ${network}\n`);
  return { network: stack.networks[0], messages };
}

describe("a network", () => {
  test.each([
    ["", { annotations: { name: "app_front", labels }, driverConfig: { name: "overlay" } }],
    ["{name: shared}", { annotations: { name: "shared", labels } }],
    ["{driver: macvlan, driver_opts: {parent: eth0}}", { driverConfig: { name: "macvlan" } }],
    ["{driver_opts: {encrypted: ''}}", { driverConfig: { options: { encrypted: "" } } }],
    ["{internal: true, attachable: true}", { internal: true, attachable: true }],
    ["{enable_ipv6: true}", { ipv6Enabled: true }],
    [
      "{enable_ipv4: false}",
      { driverConfig: { options: { "com.docker.network.enable_ipv4": "false" } } },
    ],
    [
      "{ipam: {config: [{subnet: 10.9.0.0/24, gateway: 10.9.0.1, ip_range: 10.9.0.0/25, aux_addresses: {a: 10.9.0.9}}]}}",
      {
        ipv6Enabled: false,
        ipam: {
          driver: { name: "default" },
          configs: [
            {
              family: "IPV4",
              subnet: "10.9.0.0/24",
              range: "10.9.0.0/25",
              gateway: "10.9.0.1",
              reserved: { a: "10.9.0.9" },
            },
          ],
        },
      },
    ],
    ["{ipam: {config: [{subnet: 'fd00::/64'}]}}", { ipv6Enabled: true }],
  ])("%s", (network, spec) => {
    const { network: converted, messages } = convertNetwork(network);
    expect(messages).toEqual([]);
    expect(converted?.spec).toMatchObject(spec);
  });

  test("that is external has no spec, and keeps its name", () => {
    const known = { key: "front", spec: undefined };
    expect(convertNetwork("{external: true}").network).toMatchObject({ ...known, name: "front" });
    expect(convertNetwork("{external: {name: old}}").network).toMatchObject({
      ...known,
      name: "old",
    });
  });

  test("that no service uses is not created", () => {
    const { stack } = convertText("services: {web: {image: web}}\nnetworks: {spare: }");
    expect(stack.networks.map(({ name }) => name)).toEqual(["app_default"]);
  });

  test.each([
    [
      "{driver: bridge}",
      "warning: compose.yaml:3:11: networks.front is created as an overlay network: a bridge network is local to one node",
    ],
    [
      "{driver_opts: {com.docker.network.bridge.name: br0}}",
      "warning: compose.yaml:3:11: networks.front.driver_opts: com.docker.network.bridge.name is ignored",
    ],
    [
      "{driver_opts: {com.docker.network.bridge.enable_icc: 'false'}}",
      "unsupported: compose.yaml:3:11: networks.front.driver_opts cannot be used: " +
        "com.docker.network.bridge.enable_icc is a bridge option",
    ],
    [
      "{ipam: {options: {a: b}}}",
      "unsupported: compose.yaml:3:11: networks.front.ipam cannot be used: IPAM options are not supported",
    ],
  ])("%s causes a warning", (network, message) => {
    const { network: converted, messages } = convertNetwork(network);
    expect(messages).toEqual([expect.stringContaining(message)]);
    expect(converted?.spec?.driverConfig).toEqual({ name: "overlay", options: {} });
  });
});

describe("a service's network attachments", () => {
  const others = `
  proxy: {image: proxy, links: ['web:backend', 'web']}
networks: {front: , back: , node: {external: true, name: host}}
`;
  test.each([
    ["", [{ target: "app_default", aliases: ["backend", "web"] }]],
    [
      "networks: [front, back]",
      [
        { target: "app_back", aliases: ["backend", "web"] },
        { target: "app_front", aliases: ["backend", "web"] },
      ],
    ],
    [
      "networks: {front: {aliases: [www], ipv4_address: 10.0.0.9, driver_opts: {a: b}, priority: 5}}",
      [
        {
          target: "app_front",
          aliases: ["www", "backend", "web"],
          addresses: ["10.0.0.9"],
          driverAttachmentOpts: { a: "b" },
        },
      ],
    ],
    [
      "container_name: shop-web",
      [{ target: "app_default", aliases: ["backend", "shop-web", "web"] }],
    ],
    ["network_mode: host", [{ target: "host" }]],
    ["networks: [node]", [{ target: "host" }]],
  ])("%s", (lines, networks) => {
    const { spec, messages } = convertService(lines, others);
    expect(messages).toEqual([]);
    expect(spec.task?.networks).toEqual(networks);
  });

  test.each([
    ["network_mode: 'container:proxy'", "network_mode", '"container:proxy" is not supported'],
    [
      "networks: {front: {mac_address: '02:42:ac:11:00:02'}}",
      "networks.front.mac_address",
      "the swarm assigns each task's network settings automatically",
    ],
  ])("%s is refused", (lines, key, why) => {
    const { messages } = convertService(lines, "  proxy: {image: proxy}\nnetworks: {front: }\n");
    expect(messages).toEqual([
      expect.stringMatching(
        new RegExp(`^unsupported: compose.yaml:4:\\d+: services.web.${key} cannot be used: ${why}`),
      ),
    ]);
  });
});

test("a network beside the host's is refused, instead of being dropped", () => {
  const others = "networks: {outside: {external: true, name: host}, back: }";
  expect(convertService("networks: [outside, back]", others).messages).toEqual([
    expect.stringMatching(
      /^unsupported: .*web.networks cannot be used: .* network host cannot join/,
    ),
  ]);
});

test("container:NAME joins the service with that container_name", () => {
  const convert = (mode: string) =>
    convertText(`services:
  vpn: {image: vpn, container_name: my-vpn}
  app: {image: app, network_mode: '${mode}'}`);
  const specsOf = (mode: string) => convert(mode).stack.services.map(({ spec }) => spec);
  expect(convert("container:my-vpn").messages).toEqual([]);
  expect(specsOf("container:my-vpn")).toEqual(specsOf("service:vpn"));
});
