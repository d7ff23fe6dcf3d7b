import { formatSubnet } from "@swarmkit/spec";
import { expect, test } from "vitest";
import { chooseHostSubnets, parseRoutes } from "./host-subnets.ts";

const table = `Iface	Destination	Gateway	Flags	RefCnt	Use	Metric	Mask	MTU	Window	IRTT
eth0	00000000	0101A8C0	0003	0	0	0	00000000	0	0	0
eth0	0001A8C0	00000000	0001	0	0	0	00FFFFFF	0	0	0
tun0	00000000	00000000	0001	0	0	0	00000080	0	0	0
eth1	0100000A	00000000	0005	0	0	0	FFFFFFFF	0	0	0
eth1	0000000A	0100000A	0003	0	0	0	0000FFFF	0	0	0
sk-ing	0000010A	00000000	0001	0	0	0	00FFFFFF	0	0	0
br-0123456789ab	000013AC	00000000	0001	0	0	0	0000FFFF	0	0	0
`;

test("a host's networks are its specific routes, then the engine's bridges, and never swarmd's own", () => {
  const subnets = chooseHostSubnets(parseRoutes(table));
  expect(subnets.map(formatSubnet)).toEqual(["10.0.0.0/16", "192.168.1.0/24", "172.19.0.0/16"]);
});
