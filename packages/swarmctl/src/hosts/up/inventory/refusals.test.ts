// What Ansible accepts and we read the same way is in test/integration/ansible-inventory.test.ts.
import { formatPlace, Problems, readYaml } from "@swarmkit/spec/compose";
import { describe, expect, test } from "vitest";
import { readInventory } from "./read-inventory.ts";
import type { VariableTrees } from "./variable-files.ts";

function read(name: string, text: string, beside: VariableTrees = {}) {
  const problems = new Problems();
  const hosts = readInventory({ name, text, beside }, problems, readYaml);
  const messages = problems.all.map(
    ({ kind, place, what, why }) => `${kind} ${place ? formatPlace(place) : "-"} ${what}: ${why}`,
  );
  return { hosts, messages };
}

const own = (line: string): string => `hosts:\n  a:\n    ${line}\n`;
const range = (length: number): number[] => Array.from({ length }, (_, index) => index);

describe("a value is refused with its line", () => {
  test.each([
    ["address: 10.0.0.5:4242", "it has a port"],
    ["address: '[fd00::1]:4242'", "it has a port"],
    ['address: "10.0.0.5\\nautolock = true"', "line break"],
    ["address: 10.0.0.0/24", "not an IP address or hostname"],
    ["address: 10.0.0.256", "not an IP address or hostname"],
    ["address: 0.0.0.0", "other hosts cannot connect"],
    ["address: '{{ ip }}'", "Jinja templates"],
    ["zone: [east]", "it is a list"],
    ["zone: !vault abc", "Ansible Vault"],
    ["port: [2222]", "it is a list"],
    ["port: 70000", "port cannot be used"],
    ["user: {name: a}", "it is a mapping"],
    ["labels: {a: [b, c]}", "several values"],
    ["labels: {a: []}", "no value"],
    ["labels: a=1,=2", "a name is empty"],
    ["labels: {a: '{{ b }}'}", "Jinja templates"],
    ["settings: {log-level: '{{ level }}'}", "Jinja templates"],
    ["settings: {log-level: {a: b}}", "it is a mapping"],
    ["settings: {log-level: [[debug]]}", "it is a list"],
    ["settings: [{log-level: debug}]", "it is a mapping"],
  ])("%s", (line, why) => {
    const { messages } = read("a.yaml", own(line));
    expect(messages).toEqual([expect.stringMatching(`^error a.yaml:3:.*${why}`)]);
  });
});

describe("an inventory is refused with its line", () => {
  const chain = range(5000).map((at) => `[g${at}:children]\ng${at + 1}`);
  test.each([
    ["a.ini", "a\nb ansible_connection=local", "2:1 .*only ssh connections"],
    ["a.ini", "a\n[all:vars]\nansible_connection=winrm", "3:1 .*only ssh connections"],
    ["a.ini", "localhost:2221\nlocalhost:2222", "2:1 host localhost has two ports"],
    ["a.ini", "[managers]\na\n[mangers:vars]\nansible_user=b", "3:1 group mangers is not defined"],
    ["a.ini", "a\n[g:children]\nmissing", "3:1 group missing is not defined"],
    ["a.ini", "[g]\na\n[k:children]\ng other", "4:1 invalid child group"],
    ["a.ini", "a\n[g:children]\nall", "3:1 .*its own ancestor"],
    ["a.ini", "a\n[all:vars]\nansible_group_priority=high", "3:1 .*not a decimal integer"],
    ["a.ini", "a\u00a0ansible_user=b", "1:1 .*no-break"],
    ["a.ini", "# caf\udcff\na swarmkit_zone=caf\udcff", "2:1 .*not valid UTF-8"],
    ["a.ini", "a\n-b", "2:1 host -b cannot be reached"],
    ["a.ini", "a[1:9000]\nb[1:9000]", "2:1 too many hosts"],
    ["a.ini", `${chain.join("\n")}\n[g5000]\na`, "\\d+:1 .*nested more than 100 deep"],
    ["a.ini", `[g5000]\na\n${chain.toReversed().join("\n")}`, "\\d+:1 .*nested more than 100 deep"],
    ["a.py", "#!/bin/sh\nls", "1:1 .*scripts are not run"],
    ["a.toml", "[g.hosts]\na = {}", "1:1 .*TOML"],
    ["a.yaml", "plugin: aws_ec2", "1:1 .*plugins are not run"],
    ["a.json", '{"_meta": {"hostvars": {}}}', "1:2 .*inventory script"],
    ["a.yaml", "$ANSIBLE_VAULT;1.1;AES256\n3132", "1:1 .*Ansible Vault"],
    ["a.yaml", "hosts: [a]\n---\nhosts: [b]", "3:1 a second YAML document"],
    ["a.yaml", "user:\u00a0b\nhosts: [a]", "1:6 .*no-break space"],
  ])("%# %s", (name, text, message) => {
    expect(read(name, text).messages).toEqual([expect.stringMatching(`^error ${name}:${message}`)]);
  });

  test("when an applicable variables file is encrypted", () => {
    const file = { name: "group_vars/all", text: "$ANSIBLE_VAULT;1.1;AES256\n3132" };
    const beside = { group_vars: { name: "group_vars", entries: new Map([["all", file]]) } };
    expect(read("a.ini", "a", beside).messages).toEqual([
      expect.stringMatching("^error group_vars/all:1:1 .*Ansible Vault"),
    ]);
  });
});

describe("a value that has no effect causes a warning", () => {
  test.each([
    ["a ansible_private_key_file=key", "1:1 ansible_private_key_file of a is ignored"],
    ["a ansible_become_password=word", "1:1 ansible_become_password of a is ignored"],
    ["a\na:2222", "2:1 port 2222 of a is ignored"],
    ["a swarmkit_labels=color=#fff", "1:1 the rest of the line is ignored"],
    ["a swarmkit_zone=b swarmkit_labels=zone=c", "1:1 swarmkit_labels.zone is ignored"],
    ["a swarmkit_labels=b=1\n[all:vars]\nswarmkit_labels=b=2,c=3", "1:1 .*a.ini:3.* so c will not"],
  ])("%j", (text, message) => {
    expect(read("a.ini", text).messages).toEqual([
      expect.stringMatching(`^warning a.ini:${message}`),
    ]);
  });
});

describe("a value is accepted", () => {
  test.each(["10.0.0.5", "fd00::1", "db-1.example.com"])("as the address %s", (address) => {
    expect(read("a.yaml", own(`address: ${address}`))).toMatchObject({
      hosts: [{ address }],
      messages: [],
    });
  });

  test("as a boolean setting in Ansible's spelling", () => {
    const { hosts } = read("a.yaml", "g: {hosts: {a: {swarmkit_settings: {autolock: yes}}}}");
    expect(hosts[0]?.settings).toEqual(new Map([["autolock", ["true"]]]));
  });

  test("with braces when it is tagged !unsafe, and as typed in our own format", () => {
    const { hosts } = read("a.yaml", own("labels: {a: !unsafe '{{ b }}', c: 010, d: no}"));
    expect(Object.fromEntries(hosts[0]?.labels ?? [])).toEqual({ a: "{{ b }}", c: "010", d: "no" });
  });

  test("when a template is overridden, or in a variable that is not read", () => {
    const text = "a swarmkit_zone=b other='{{ c }}'\n[all:vars]\nswarmkit_zone={{ d }}";
    expect(read("a.ini", text)).toMatchObject({ hosts: [{ zone: "b" }], messages: [] });
  });
});
