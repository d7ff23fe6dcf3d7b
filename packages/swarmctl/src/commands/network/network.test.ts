import { expect, test } from "vitest";
import { RpcError } from "../../client/rpc-error.ts";
import { aNode, aService, aTask } from "../../testing/builders.ts";
import { fakeCluster } from "../../testing/fake-cluster.ts";
import { transcribe } from "../../testing/run-swarmctl.ts";

const golden = (name: string): string => `../../../testdata/${name}.txt`;
const networks = [
  {
    id: "frontid",
    spec: {
      annotations: { name: "front", labels: { tier: "web" } },
      attachable: true,
      internal: true,
    },
    driverState: {
      name: "overlay",
      options: { "com.docker.network.driver.overlay.vxlanid_list": "4097" },
    },
    ipam: {
      configs: [{ subnet: "10.0.1.0/24", gateway: "10.0.1.1", range: "10.0.1.128/25" }],
    },
  },
  { id: "newid", spec: { annotations: { name: "new" }, ingress: true } },
  {
    id: "lanid",
    spec: {
      annotations: { name: "lan" },
      driverConfig: { name: "macvlan" },
      network: "lan-here",
    },
    driverState: { name: "macvlan" },
  },
];
const handlers = fakeCluster({ networks });

/** A network of 13 addresses, with tasks on it that run, wait and have ended. */
const place = (address: string) => ({ network: { id: "backid" }, addresses: [address] });
const crowd = fakeCluster({
  networks: [
    {
      id: "backid",
      spec: { annotations: { name: "back" } },
      driverState: { name: "overlay" },
      ipam: {
        configs: [
          { subnet: "10.0.2.0/28", gateway: "10.0.2.1", reserved: { router: "10.0.2.14" } },
        ],
      },
    },
    ...networks,
  ],
  nodes: [aNode("a", { attachments: [place("10.0.2.2/28")] }), aNode("b")],
  services: [
    aService("web", {
      endpoint: { virtualIps: [{ networkId: "backid", addr: "10.0.2.3/28" }] },
    }),
    aService("other", {
      endpoint: { virtualIps: [{ networkId: "frontid", addr: "10.0.1.3/24" }] },
    }),
  ],
  tasks: [
    aTask("web", 10, {
      networks: [place("10.0.2.6/28")],
      status: { state: "PENDING" },
      nodeId: "",
    }),
    aTask("web", 2, { networks: [place("10.0.2.5/28")] }),
    aTask("web", 1, { networks: [place("10.0.2.4/28")], status: { state: "FAILED" } }),
    aTask("other", 1),
    { id: "byhandid", nodeId: "nodebid", networks: [place("10.0.2.7/28")] },
  ],
});

test("ls lists networks, also those that are not allocated yet", async () => {
  const lines = ["network ls", "network list -q", "network ls --format json"];
  await expect(await transcribe(lines, { handlers })).toMatchFileSnapshot(golden("network-ls"));
});

test("inspect shows what is in use", async () => {
  const lines = [
    "network inspect front",
    "network inspect new",
    "network inspect lan",
    "network inspect new --format json",
    "network inspect frnt",
  ];
  await expect(await transcribe(lines, { handlers })).toMatchFileSnapshot(
    golden("network-inspect"),
  );
});

test("inspect shows the attached endpoints and the number of free addresses", async () => {
  const lines = ["network inspect back", "network inspect back --format json"];
  await expect(await transcribe(lines, { handlers: crowd })).toMatchFileSnapshot(
    golden("network-members"),
  );
});

test("doctor reports connectivity problems between hosts, with remedies", async () => {
  const plugins = [{ type: "Network", name: "overlay" }];
  const path = (id: string): string => `swarmkit.ts.path.node${id}id`;
  const overlayNode = (name: string, labels: Readonly<Record<string, string>>) =>
    aNode(name, {
      description: { hostname: name, engine: { plugins, labels } },
      status: { state: "READY", addr: `192.0.2.${name}` },
    });
  const nodes = [
    overlayNode("1", { [path("2")]: "silent", [path("9")]: "silent" }),
    overlayNode("2", { [path("1")]: "silent", [path("3")]: "large" }),
    overlayNode("3", {}),
    aNode("4", {
      description: {
        hostname: "4",
        engine: { labels: { "swarmkit.ts.networks": "this host lacks nft: install nftables" } },
      },
    }),
    aNode("9", { status: { state: "DOWN" } }),
  ];
  const ill = ["network doctor", "network doctor 3", "network doctor 4 --format json"];
  const well = await transcribe(["network doctor"], {
    handlers: fakeCluster({ nodes: [overlayNode("1", {}), overlayNode("2", {})] }),
  });
  const text = (await transcribe(ill, { handlers: fakeCluster({ nodes }) })) + well;
  await expect(text).toMatchFileSnapshot(golden("network-doctor"));
});

test("doctor names the problem that a node reports instead of a closed port", async () => {
  const plugins = [{ type: "Network", name: "overlay" }];
  const ask = (problem: string): Promise<string> => {
    const labels = {
      "swarmkit.ts.path.node2id": "silent",
      "swarmkit.ts.network-problem.a": problem,
    };
    const nodes = [
      aNode("1", { description: { hostname: "1", engine: { plugins, labels } } }),
      aNode("2", { description: { hostname: "2", engine: { plugins } } }),
    ];
    return transcribe(["network doctor"], { handlers: fakeCluster({ nodes }) });
  };
  const problem = { why: "port 53 is in use", remedy: "stop dnsmasq" };
  const named = await ask(JSON.stringify(problem));
  expect(named).toMatch(/1: port 53 is in use\n.*stop dnsmasq/);
  expect(named).not.toContain("4789");
  expect(await ask(JSON.stringify({ ...problem, affectsPaths: false }))).toMatch(/dnsmasq.*4789/s);
  expect(await ask("null")).toContain("4789");
});

test("doctor names the port, addresses and IP versions that nodes really use", async () => {
  const plugins = [{ type: "Network", name: "overlay" }];
  const ask = (addresses: readonly string[], kind: string, options = {}): Promise<string> => {
    const network = {
      id: "backid",
      spec: { annotations: { name: "back" }, driverConfig: { options } },
    };
    const nodes = addresses.map((address, at) => {
      const labels = {
        "swarmkit.ts.data-path-addr": address,
        [`swarmkit.ts.path.node${1 - at}id`]: kind,
        [`swarmkit.ts.path-network.node${1 - at}id`]: "backid",
      };
      const description = { hostname: `${at}`, engine: { plugins, labels } };
      return aNode(`${at}`, { description, attachments: [{ network }], VXLANUDPPort: 7789 });
    });
    return transcribe(["network doctor"], { handlers: fakeCluster({ nodes }) });
  };
  const ipv4 = ["10.88.0.1", "10.88.0.2"];
  expect(await ask(ipv4, "silent")).toContain("7789 between 10.88.0.1 and 10.88.0.2");
  expect(await ask(ipv4, "silent", { "data-path-port": "4790" })).toContain("port 4790");
  expect(await ask(ipv4, "silent", { encrypted: "" })).toContain("ports 51821 and 789");
  expect(await ask(ipv4, "large")).toContain("mtu=1230' (1170 if encrypted)");
  expect(await ask(["fd77::1", "fd77::2"], "large")).toContain("mtu=1210' (1130 if encrypted)");
  const mixed = await ask(["10.88.0.1", "fd77::2"], "silent");
  expect(mixed).toContain("IPv4 on 0 (10.88.0.1); IPv6 on 1 (fd77::2)");
  expect(mixed).not.toContain("UDP");
});

test("doctor reports subnets that overlap a host's network or have run out of room", async () => {
  const ipam = { configs: [{ subnet: "10.0.1.0/30", gateway: "10.0.1.1" }] };
  const network = { id: "tinyid", spec: { annotations: { name: "tiny" } }, ipam };
  const plugins = [{ type: "Network", name: "overlay" }];
  const labels = { "swarmkit.ts.host-subnets": "192.0.2.0/24,10.0.0.0/16" };
  const task = aTask("web", 1, {
    nodeId: "nodeaid",
    networks: [{ network, addresses: ["10.0.1.2/30"] }],
    status: { state: "PREPARING" },
  });
  const handlers = fakeCluster({
    networks: [network],
    nodes: [aNode("a", { description: { hostname: "a", engine: { plugins, labels } } })],
    services: [aService("web")],
    tasks: [task],
  });
  const report = await transcribe(["network doctor"], { handlers });
  expect(report).toContain("of network tiny overlaps a host network (10.0.0.0/16 on a)");
  const full = "network tiny has no free address for node a";
  expect(report).toContain(full);
  expect(await transcribe(["task why web"], { handlers })).toContain(full);
});

test("create assigns IP ranges and gateways to the subnets that contain them", async () => {
  const subnets = "--subnet 10.1.0.0/24,10.2.0.0/24";
  const lines = [
    "network create --name back",
    "network create --name back --driver overlay --opts encrypted= --label a=1 --attachable",
    `network create --name back ${subnets} --gateway 10.2.0.9 --ip-range 10.1.0.128/25`,
    "network create --name mesh --ingress --internal --ipam-driver default",
    `network create --name back ${subnets} --gateway 10.3.0.1`,
    "network create --name back --subnet 10.1.0.0/24 --gateway 10.1.0.1,10.1.0.2",
    "network create --name back --subnet 10.1.0.0",
    "network create --name back --subnet 010.1.0.0/24",
    "network create --name back --gateway here",
    "network create --name back --opts encrypted=",
    "network create -d overlay -o encrypted --opt mtu=1400 --attachable --ipv4=true --scope swarm back",
    `network create ${subnets} --aux-address router=10.2.0.5 --aux-address a=10.2.0.6 --ipam-opt x=y back`,
    "network create --aux-address router=10.2.0.5 back",
    "network create --aux-address router back",
    "network create -d macvlan --config-from lan-here --ipv6 lan",
    "network create --scope local back",
    "network create --ipv4=false back",
    "network create back --name front",
    "network create",
  ];
  await expect(await transcribe(lines, { handlers })).toMatchFileSnapshot(golden("network-create"));
});

test("remove accepts names and IDs, and reports what uses a network", async () => {
  const refusing = {
    ...handlers,
    RemoveNetwork: () => {
      throw new RpcError("FAILED_PRECONDITION", "network front is in use by service web");
    },
  };
  const transcript = [
    await transcribe(
      ["network remove front newid", "network rm nosuch", "network rm -f nosuch new"],
      { handlers },
    ),
    await transcribe(["network rm front"], { handlers: refusing }),
  ];
  await expect(transcript.join("")).toMatchFileSnapshot(golden("network-remove"));
});
