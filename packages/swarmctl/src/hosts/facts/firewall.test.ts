import { expect, test } from "vitest";
import { checkVrrp, openPorts } from "../doctor/check-firewall.ts";
import { type Firewall, readFirewall } from "./firewall.ts";

const ufw = ["Status: active", "Default: deny (incoming), allow (outgoing), disabled (routed)"];
const zone = ["public (active)", "target: default", "services: ssh", "rich rules:"];

test.each<readonly [string, readonly string[], Firewall | undefined]>([
  ["ufw", ["Status: inactive"], undefined],
  [
    "ufw",
    [...ufw, "22/tcp  ALLOW IN  Anywhere"],
    { program: "ufw", closedPorts: ["4242/tcp", "4789/udp"] },
  ],
  ["ufw", [...ufw, "4242  ALLOW IN  10.0.0.0/8"], { program: "ufw", closedPorts: ["4789/udp"] }],
  [
    "ufw",
    [...ufw, "4242,4789/udp  ALLOW IN  Anywhere"],
    { program: "ufw", closedPorts: ["4242/tcp"] },
  ],
  [
    "ufw",
    [...ufw, "4000:5000/tcp (v6)  LIMIT IN  Anywhere (v6)"],
    { program: "ufw", closedPorts: ["4789/udp"] },
  ],
  [
    "ufw",
    [...ufw, "4242/tcp  DENY IN  Anywhere"],
    { program: "ufw", closedPorts: ["4242/tcp", "4789/udp"] },
  ],
  ["ufw", [...ufw, "Anywhere  ALLOW IN  10.0.0.0/24"], { program: "ufw", closedPorts: [] }],
  ["ufw", ["Status: active", "Default: allow (incoming), allow (outgoing)"], undefined],
  ["firewalld", [...zone, "ports: 4242/tcp"], { program: "firewalld", closedPorts: ["4789/udp"] }],
  [
    "firewalld",
    [...zone, "ports: 4000-5000/udp"],
    { program: "firewalld", closedPorts: ["4242/tcp"] },
  ],
  [
    "firewalld",
    [...zone, "ports:", 'rule family="ipv4" source address="10.0.0.0/8" accept'],
    { program: "firewalld", closedPorts: [] },
  ],
  ["firewalld", ["trusted (active)", "target: ACCEPT", "ports:"], undefined],
])("%s %j", (program, lines, expected) => {
  expect(readFirewall((key) => (key === program ? lines : []))).toEqual(
    expected && { ...expected, ruleSets: expect.any(Array) },
  );
});

// The lines below are as ufw 0.36 and firewalld 1.3 print them.
const address = [
  "2: eth0    inet 10.0.0.5/24 brd 10.0.0.255 scope global eth0",
  "3: docker0    inet 172.17.0.1/16 brd 172.17.255.255 scope global docker0",
];
const [none, control, overlay, both] = ["", "4242/tcp", "4789/udp", "4242/tcp 4789/udp"];

function read(facts: Readonly<Record<string, readonly string[]>>): Firewall | undefined {
  return readFirewall((key) => (key === "address" ? address : (facts[key] ?? [])));
}

test.each([
  ["Anywhere                   ALLOW IN    192.0.2.7", both],
  ["Anywhere                   ALLOW IN    172.17.0.0/16", both],
  ["Anywhere                   ALLOW IN    10.0.0.7", none],
  ["Anywhere                   ALLOW OUT   Anywhere", both],
  ["Anywhere on eth1           ALLOW FWD   Anywhere on eth0", both],
  ["Anywhere on lo             ALLOW IN    Anywhere", both],
  ["Anywhere on eth0           ALLOW IN    Anywhere", none],
  ["Anywhere                   ALLOW IN    53/udp", both],
  ["Anywhere                   ALLOW IN    10.0.0.0/8/udp", control],
  ["Anywhere/esp               ALLOW IN    Anywhere/esp", both],
  ["4789,7946/tcp              ALLOW IN    Anywhere", both],
  ["10.0.0.5 4789/udp          ALLOW IN    10.0.0.0/24", control],
  ["10.0.0.6 4789/udp          ALLOW IN    10.0.0.0/24", both],
  ["4789/udp                   ALLOW IN    192.0.2.7", control],
  [
    "4242 on eth0               ALLOW IN    Anywhere                   # swarm ALLOW OUT x",
    overlay,
  ],
  ["10.0.0.5 4242/tcp (Swarm Kit) ALLOW IN    10.0.0.0/24", overlay],
  ["4242/tcp (Swarm Kit (v6))  ALLOW IN    Anywhere (v6)", both],
  ["10.0.0.5/tcp               ALLOW IN    Anywhere", overlay],
  ["10.0.0.0/24                ALLOW IN    Anywhere", none],
  ["4000:5000/udp  DENY IN  Anywhere  (log)\nAnywhere  ALLOW IN  10.0.0.0/24", overlay],
  ["Anywhere  ALLOW IN  10.0.0.0/24\n4000:5000/udp  DENY IN  Anywhere", none],
  ["Anywhere  REJECT IN  10.0.0.66\nAnywhere  ALLOW IN  10.0.0.0/24", none],
  ["Default: allow (incoming), allow (outgoing)\n4242/tcp  DENY IN  Anywhere", control],
])("ufw with %j closes %j", (rows, closed) => {
  expect(read({ ufw: [...ufw, ...rows.split("\n")] })?.closedPorts.join(" ")).toBe(closed);
});

const allowOverlay = 'port port="4789" protocol="udp" accept';

test.each([
  ["target: DROP", both],
  ["target: %%REJECT%%\nports: 4000-4300/tcp", overlay],
  ["services: dhcpv6-client docker-swarm ssh", control],
  ["services: swarmkit", none],
  ["protocols: udp", control],
  [`rule family="ipv4" source address="10.0.0.0/24" ${allowOverlay}`, control],
  [`rule family="ipv6" ${allowOverlay}`, both],
  ['rule family="ipv4" source address="192.0.2.7" accept', both],
  ['rule family="ipv4" source ipset="nodes" accept', none],
  ['rule service name="ssh" log prefix="a b" accept limit value="1/s"', both],
  ['rule service name="docker-swarm" log prefix="do not accept"', both],
  ['services: swarmkit\nrule service name="docker-swarm" reject', overlay],
  ['services: swarmkit\nrule priority="1" service name="docker-swarm" drop', none],
  ["trusted (active)\ntarget: ACCEPT\nsources: 10.0.0.0/24", none],
  ["trusted (active)\ntarget: ACCEPT\nsources: 192.0.2.7", both],
  ["docker (active)\ntarget: ACCEPT\ninterfaces: docker0", both],
  ["services: swarmkit\nwork (active)\ntarget: default\ninterfaces: eth0", both],
])("firewalld with %j closes %j", (lines, closed) => {
  const facts = {
    firewalld: ["block", "target: %%REJECT%%", "", ...zone, ...lines.split("\n")],
    "firewalld-default": ["public"],
    "firewalld-service": ["swarmkit", "ports: 4242/tcp", "includes: docker-swarm swarmkit"],
  };
  expect(read(facts)?.closedPorts.join(" ")).toBe(closed);
});

test("ports are opened in the zone of the host's interface", () => {
  const firewall = read({ firewalld: [...zone, "work (active)", "interfaces: eth0"] });
  expect(openPorts({ firewall, userId: 0 }, ["4242/tcp"], ["10.0.0.2"])).toBe(
    'firewall-cmd --permanent --zone=work --add-rich-rule="rule family=ipv4 source address=10.0.0.2 port port=4242 protocol=tcp accept" && firewall-cmd --reload',
  );
});

test.each([
  ["ports: 1-65535/tcp 1-65535/udp", 1],
  ["protocols: vrrp", 0],
  ["protocols: 112", 0],
  ["services: vrrp", 0],
  ['rule protocol value="vrrp" accept', 0],
  ['rule family="ipv4" source address="10.0.0.0/24" accept', 0],
])("firewalld with %j has %i findings about VRRP, and ufw has none", (line, count) => {
  expect(
    checkVrrp({
      firewall: read({ firewalld: [...zone, line, 'rule port port="791" protocol="udp" accept'] }),
    }),
  ).toHaveLength(count);
  expect(checkVrrp({ firewall: read({ ufw }) })).toEqual([]);
});

test("firewalld must also allow the floating IP's heartbeats", () => {
  const [finding] = checkVrrp({ firewall: read({ firewalld: [...zone, "protocols: vrrp"] }) });
  expect(finding.remedy).toMatch(/^(?!.*vrrp).*--add-port=791\/udp/);
});
