import { Problems, readYaml } from "@swarmkit/spec/compose";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { DesiredHost } from "../desired-host.ts";
import { parseHostWord } from "./read-host.ts";
import { readInventory } from "./read-inventory.ts";

function read(name: string, text: string) {
  const problems = new Problems();
  const hosts = readInventory({ name, text }, problems, readYaml);
  return { hosts, problems: problems.all.map(({ kind, what, why }) => `${kind}: ${what}: ${why}`) };
}

/** In one line, so that a table of them can be read. */
function describeHost(host: DesiredHost): string {
  const { name, target, role = "-", zone = "-", address, labels, settings } = host;
  const where = `${target.user ?? ""}@${target.host}:${target.port ?? ""}`;
  const pairs = [...labels, ...settings].map(([key, value]) => `${key}=${value}`);
  return [name, where, role, zone, address ?? "-", ...pairs].join(" ");
}

describe("an inventory", () => {
  test("in our format has global and per-host settings", () => {
    const text = `
user: admin
settings: {executor: process}
hosts:
  web[01:02]:
    labels: {disk: ssd}
  db:
    host: 10.0.0.9
    port: 2222
    role: manager
    zone: b
    address: 192.168.0.9
    settings: {log-level: debug, listen-docker-api: [unix:///a, unix:///b]}
`;
    const { hosts, problems } = read("swarm.yaml", text);
    expect(problems).toEqual([]);
    expect(hosts.map(describeHost)).toEqual([
      "web01 admin@web01: - - - disk=ssd executor=process",
      "web02 admin@web02: - - - disk=ssd executor=process",
      "db admin@10.0.0.9:2222 manager b 192.168.0.9 executor=process log-level=debug listen-docker-api=unix:///a,unix:///b",
    ]);
  });

  test("may be a list of names", () => {
    const { hosts } = read("swarm.yaml", "hosts: [a, me@b:22]");
    expect(hosts.map(describeHost)).toEqual(["a @a: - - -", "me@b:22 me@b:22 - - -"]);
  });

  test("in Ansible's YAML format has nested groups", () => {
    const text = `
all:
  vars: {ansible_user: admin, swarmkit_zone: a}
  children:
    managers:
      hosts: {m1: {ansible_host: 10.0.0.1}, m2: }
    east:
      vars: {swarmkit_zone: east, ansible_ssh_private_key_file: key}
      children: {web: {hosts: {w1: {swarmkit_labels: {disk: ssd}}}}}
web:
  vars: {swarmkit_zone: web, anything: {else: 1}}
`;
    const { hosts, problems } = read("hosts.yml", text);
    expect(hosts.map(describeHost)).toEqual([
      "m1 admin@10.0.0.1: manager a -",
      "m2 admin@m2: manager a -",
      "w1 admin@w1: - web - disk=ssd",
    ]);
    expect(problems).toEqual([
      "warning: ansible_ssh_private_key_file of w1 is ignored: swarmctl takes this setting only from your SSH configuration",
    ]);
  });

  test("in Ansible's INI format has sections", () => {
    const text = `
lone ansible_port=2200   # a comment
[managers]
m[1:3].example.com swarmkit_zone=a
[web]
w1 ansible_host=10.0.0.7 swarmkit_labels="disk=ssd,rack=4"
m1.example.com swarmkit_zone=z
[web:vars]
swarmkit_settings = executor=process
[east:children]
web
[all:vars]
ansible_user="admin"
`;
    const { hosts, problems } = read("hosts", text);
    expect(problems).toEqual([]);
    expect(hosts.map(describeHost)).toEqual([
      "lone admin@lone:2200 - - -",
      "m1.example.com admin@m1.example.com: manager z - executor=process",
      "m2.example.com admin@m2.example.com: manager a -",
      "m3.example.com admin@m3.example.com: manager a -",
      "w1 admin@10.0.0.7: - - - disk=ssd rack=4 executor=process",
    ]);
  });
});

describe("an invalid inventory", () => {
  test.each([
    [
      "a.yaml",
      "hosts: {a: {zoen: b}}",
      'error: unknown variable "zoen": it is not a supported host variable',
    ],
    [
      "a.yaml",
      "hosts: {a: {role: boss}}",
      'error: role cannot be used: "boss" is not a valid role',
    ],
    ["a.yaml", "hosts: {'-oX': }", "error: host -oX cannot be reached"],
    ["a.yaml", "hosts:", "error: a.yaml contains no hosts"],
    ["a.yaml", "", "error: a.yaml contains no hosts"],
    ["a.yaml", "[a", "error: invalid YAML"],
    ["a.yaml", "- a", "error: this is not an inventory"],
    [
      "a.yaml",
      "a: {hosts: {b: {ansible_host: '{{ x }}'}}}",
      "error: ansible_host cannot be used: Jinja templates",
    ],
    [
      "a.yaml",
      "a: {children: {b: {children: {a: }}}, hosts: {c: }}",
      "error: group a cannot be used",
    ],
    ["a.ini", "[web\na", "error: invalid section header"],
    ["a.ini", "a b", "error: word 2 of the line is invalid"],
    ["a.ini", "a[3:1]", 'error: "a[3:1]" is not a valid host pattern'],
    [
      "a.ini",
      "a[1:99999]",
      'error: "a[1:99999]" is not a valid host pattern: it expands to more than 10000 hosts',
    ],
  ])("in %s, %j is refused", (name, text, problem) => {
    expect(read(name, text).problems[0]).toContain(problem);
  });
});

test.each(["a.yaml", "a.ini"])("arbitrary text in %s is parsed or rejected", async (name) => {
  const pieces = [
    "a",
    "b1",
    "[",
    "]",
    ":",
    "=",
    "\n",
    "\n  ",
    " ",
    "{",
    "}",
    "'",
    '"',
    "#",
    "[1:3]",
    ",",
    "- ",

    "hosts:",
    "all:",
    "children",
    "vars",
    "[all:vars]\n",
    "[b1:children]\n",
    "&a ",
    "*a",
    "<<: ",

    "ansible_host",
    "ansible_port=22",
    "swarmkit_role=manager",
    "labels: ",
    "settings: ",
    "é",
    "\\",
  ];
  const texts = fc.array(fc.constantFrom(...pieces), { maxLength: 30 }).map((it) => it.join(""));
  await fc.assert(
    fc.property(texts, (text) => {
      const { hosts, problems } = read(name, text);
      // Nothing is left out without a word, and ssh takes no host for a flag.
      expect(hosts.length + problems.length).toBeGreaterThan(0);
      for (const { target } of hosts) expect(target.host).toMatch(/^[^-]/);
    }),
    { seed: 21, numRuns: 2000 },
  );
});

test.each([
  ["web", { host: "web" }],
  ["me@web:22", { host: "web", port: 22, user: "me" }],
  ["fd00::1", { host: "fd00::1" }],
  ["[fd00::1]:22", { host: "fd00::1", port: 22 }],
  ["ssh://me@web:22", { host: "web", port: 22, user: "me" }],
])("%s names a host", (word, value) => {
  expect(parseHostWord(word)).toEqual({ ok: true, value });
});
