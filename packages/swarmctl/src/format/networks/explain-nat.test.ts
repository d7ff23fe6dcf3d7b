import { getCodec } from "@swarmkit/proto";
import { expect, test } from "vitest";
import { adviseOnNat } from "./explain-nat.ts";

const aHost = (id, addr, own, more = {}) => {
  const labels = {
    "swarmkit.ts.host-addrs": own,
    "swarmkit.ts.features": "encrypt-networks",
    "swarmkit.ts.tunnel-key": `${"A".repeat(43)}=`,
    ...more,
  };
  return getCodec("Node").create({
    id,
    status: { addr },
    description: { hostname: id, engine: { labels } },
  });
};
const hosts = {
  direct: aHost("direct", "192.0.2.1", "10.1.0.1,192.0.2.1"),
  loopback: aHost("loopback", "127.0.0.1", "10.1.0.2"),
  older: aHost("older", "192.0.2.2", "", { "swarmkit.ts.features": "" }),
  cloud: aHost("cloud", "192.0.2.3", "10.2.0.3", { "swarmkit.ts.data-path-addr": "192.0.2.3" }),
  vpn: aHost("vpn", "192.0.2.4", "10.3.0.4,100.64.0.4", {
    "swarmkit.ts.data-path-addr": "100.64.0.4",
  }),
  desk: aHost("desk", "198.51.100.1", "192.168.1.2"),
  rack: aHost("rack", "198.51.100.1", "192.168.1.3"),
  home: aHost("home", "203.0.113.1", "192.168.1.2"),
};

test.each([
  ["direct", "desk", false, "--encrypt-networks"],
  ["direct", "desk", true, "51821 to direct (192.0.2.1) from any address"],
  ["cloud", "desk", true, "51821 to cloud (192.0.2.3) from any address"],
  ["older", "desk", true, "older needs a current swarmd"],
  ["desk", "rack", true, "between 192.168.1.2 and 192.168.1.3"],
  ["desk", "home", true, "different NATs"],
])("advice for %s and %s (encrypted: %s)", (left, right, isEncrypted, advice) => {
  expect(adviseOnNat([hosts[left], hosts[right]], isEncrypted)).toContain(advice);
});

test.each([
  ["loopback", true],
  ["older", true],
  ["vpn", true],
  ["cloud", false],
])("NAT is not blamed for %s (encrypted: %s)", (name, isEncrypted) => {
  expect(adviseOnNat([hosts.direct, hosts[name]], isEncrypted)).toBeUndefined();
});
