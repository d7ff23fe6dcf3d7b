// Checks that `swarmctl up` either interprets an inventory as Ansible does or rejects it with the file and line.

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import * as fc from "fast-check";
import { afterAll, describe, expect, test } from "vitest";
import { loadVariableFiles } from "../../packages/swarmctl/src/hosts/up/inventory/load-variable-files.ts";
import { readInventory } from "../../packages/swarmctl/src/hosts/up/inventory/read-inventory.ts";
import { InputReader } from "../../packages/swarmctl/src/local/input-reader.ts";
import { Problems, readYaml } from "../../packages/swarmctl/src/stack/load/compose.ts";
import { run } from "../../scripts/lib/base/run.ts";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";

const hasAnsible = hasProgramsFor("the comparison with Ansible", ["ansible-inventory"]);

/** By path. The first is the inventory. */
type Files = Readonly<Record<string, string>>;

const root = mkdtempSync(join(tmpdir(), "swarmkit-inventory-"));
afterAll(() => rmSync(root, { recursive: true }));

function write(files: Files): string {
  const directory = mkdtempSync(join(root, "case-"));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), text);
  }
  return join(directory, Object.keys(files)[0] ?? "");
}

/** Prints numbers as Python does: `JSON.parse` alone would turn 1.0 into 1. */
function keepNumbers(_: string, value: unknown, context?: { source: string }): unknown {
  if (typeof value === "boolean") return value ? "True" : "False";
  return typeof value === "number" ? context?.source : value;
}

async function askAnsible(files: Files): Promise<Record<string, unknown>> {
  const environment = {
    PATH: process.env["PATH"] ?? "",
    HOME: root,
    LC_ALL: "C.UTF-8",
    ANSIBLE_INVENTORY_UNPARSED_FAILED: "true",
  };
  const words = ["--inventory", write(files), "--list"];
  const result = await run("ansible-inventory", words, {
    cwd: root,
    environment,
    timeoutMs: 50_000,
  });
  if (result.status !== 0) throw new Error(result.stderr);
  const { _meta, ...groups } = JSON.parse(result.stdout, keepNumbers);
  const names = Object.values<{ hosts?: string[] }>(groups).flatMap(({ hosts = [] }) => hosts);
  const hosts = names.map((name) => {
    const variables = _meta.hostvars[name] ?? {};
    // Ansible's ssh plugin prefers the old names.
    const ssh = (key: string) =>
      variables[`ansible_ssh_${key}`] ?? variables[`ansible_${key}`] ?? undefined;
    const zone = variables.swarmkit_zone || undefined;
    const labels = variables.swarmkit_labels ?? {};
    return [
      name,
      { host: ssh("host") ?? name, user: ssh("user"), port: ssh("port"), zone, labels },
    ];
  });
  return Object.fromEntries(hosts);
}

async function askUs(files: Files) {
  const name = write(files);
  const reader = new InputReader(new AbortController().signal);
  const beside = await loadVariableFiles({ findFile: reader.findFile.bind(reader) }, name);
  const problems = new Problems();
  const wanted = readInventory(
    { name, text: Object.values(files)[0] ?? "", beside },
    problems,
    readYaml,
  );
  const hosts = wanted.map(({ name, target: { host, user, port }, zone, labels }) => [
    name,
    { host, user, port: port?.toString(), zone, labels: Object.fromEntries(labels) },
  ]);
  const errors = problems.all.filter(({ kind }) => kind === "error");
  return { hosts: Object.fromEntries(hosts), errors };
}

async function expectSame(files: Files): Promise<void> {
  expect(await askUs(files)).toEqual({ hosts: await askAnsible(files), errors: [] });
}

const inventories: Readonly<Record<string, Files>> = {
  "ports and ranges": {
    hosts: `[a:c]x:2200\n[fd00::1]:22\nfd00::2\n[named]:23\n10.0.0.[8:10]:24
[one]\nm1:2222\nm2\nm3:1 ansible_port=2\nw[08:12:2]-[y:B]\nz[:2]\n[two] # note\nm1\nm2:2222\nm1:2222
[two:vars]\nansible_port=9`,
  },
  "one host in several groups": {
    hosts: `[z]\nh ansible_user=first swarmkit_zone=z\n[a]\nh ansible_user=last\n[z:vars]\nansible_port=1
[a:vars]\nansible_port=2\n[ungrouped]\nh\nalone\n[all]\nother\n[ungrouped:vars]\nansible_host=u`,
  },
  "old and new variable names": {
    hosts:
      "h:22 ansible_host=new ansible_user=new\n[all:vars]\nansible_ssh_host=old\nansible_ssh_port=1",
  },
  "CR line endings": { hosts: "# note\r[g]\rh1\rh2\r[g:vars]\ransible_user=u\r" },
  "YAML without an extension": {
    hosts: `# note\nall:\n  vars: &v {ansible_user: u, swarmkit_labels: {a: b}}\n  children: g
g:\n  hosts: one\nk:\n  hosts:\n    two:2222:\n      <<: *v\n      ansible_user: ~
      swarmkit_labels: {\n  c: "d"#note\n}\n    two: {swarmkit_zone: z}\n`,
  },
  "group_vars and host_vars": {
    hosts:
      "[g]\nh1 ansible_port=1\nh2 ansible_port=1\n[k]\nh3\n[g:vars]\nansible_user=ini\nswarmkit_zone=ini",
    "group_vars/all.yml": "ansible_user: all\nansible_port: 2\nswarmkit_zone: all",
    "group_vars/all.yaml": "ansible_host: ignored",
    "group_vars/g/10.yml": "swarmkit_zone: ten\nswarmkit_labels: {a: b}",
    "group_vars/g/9/deep": "swarmkit_zone: nine",
    "group_vars/g/z.yml~": "swarmkit_zone: backup",
    "group_vars/g/README.md": "[not YAML",
    "group_vars/k.json": '{"swarmkit_zone": "json"}',
    "group_vars/unused.yml": "[not YAML",
    "host_vars/h2": "ansible_port: 3\nswarmkit_labels: {c: d}",
    "host_vars/h3.yml": "---\n",
  },
};

/** A variable with these values is accepted, and with those refused. */
const values: readonly (readonly [string, string, accepted: string[], refused: string[]])[] = [
  [
    "hosts.ini",
    "[g%]\nh% swarmkit_zone=VALUE",
    [
      "a",
      "4",
      "-4",
      "1.5",
      "1.0",
      "010",
      "True",
      "true",
      "no",
      "None",
      "",
      `"a b"`,
      `"'1.10'"`,
      "a#b",
      `"a#b"`,
      `"4 #b"`,
      `a\\ b`,
      `"a\\b\\""`,
      "a=b",
      "1.2.3",
      "1a",
      "é",
      `"('a')"`,
    ],
    ["1.10", `"1.10"`, "0x10", "1_000", "1e3", "+1", "00", ".5", "1,2", "[1]", `"{{ a }}"`],
  ],
  [
    "hosts.ini",
    "[g%]\nh%\n[g%:vars]\nswarmkit_zone = VALUE",
    [
      "a b",
      `"a"`,
      `"1.10"`,
      "a # b",
      `"a" # b`,
      "4 # b",
      `'a' "b"`,
      `'it\\'s'`,
      `"\\x41\\u00e9\\101\\d"`,
      `r'\\n'`,
      `u'a'`,
      `'''a'b'''`,
      `"a`,
      `"a"b"`,
      "#a",
      "Nonesuch",
      "a ; b",
    ],
    ["1.10", `'a\\nb'`, `'a', 'b'`, "{% if a %}", `'\\N{DASH}'`],
  ],
  [
    "hosts.ini",
    "[g%]\nh% swarmkit_labels=VALUE",
    [`"{'disk': 'ssd', 'rack': '4'}"`, `'{"a":"b,c=d",}'`, `"{'a': 4, 5: True}"`, "{}", "None"],
    [`{"a":"b"}`, `"{'a': true}"`, `"{'a': {'b': 'c'}}"`, `"{'a': ['b', 'c']}"`, `"{'a': 1.10}"`],
  ],
  [
    "hosts.yml",
    "g%: {hosts: {h%: {swarmkit_zone: VALUE }}}",
    [
      "a",
      "4",
      "1.5",
      "1.0",
      "08",
      "1e3",
      "0o7",
      "y",
      "True",
      `"no"`,
      `"010"`,
      "!!str 010",
      "~",
      "2024-01-02",
      "1.2.3",
      "1:60",
    ],
    [
      "no",
      "On",
      "TRUE",
      "010",
      "1.10",
      "0x10",
      "1_000",
      "1:30",
      "+1",
      "1.",
      ".inf",
      "[a]",
      `"{{ a }}"`,
    ],
  ],
];

/** Groups whose children come later in the list, with priorities, hosts and variables at random. */
const groupLists = fc.array(
  fc.record({
    name: fc.constantFrom(..."abAB_1"),
    children: fc.uniqueArray(fc.integer({ min: 1, max: 4 }), { maxLength: 2 }),
    hosts: fc.uniqueArray(fc.tuple(fc.nat(3), fc.boolean()), { selector: ([host]) => host }),
    priority: fc.constantFrom(1, 1, -1, 10),
    variables: fc.subarray(["ansible_user", "ansible_ssh_user", "swarmkit_zone"]),
    hasFile: fc.boolean(),
  }),
  { minLength: 6, maxLength: 6 },
);

/** Many independent inventories in one, because Ansible takes a second to start. */
async function generate(format: "ini" | "json"): Promise<Files> {
  const files: Record<string, string> = {};
  const tree: Record<string, unknown> = {};
  const lines: string[] = [];
  const samples = await fc.sample(groupLists, { seed: 35, numRuns: 60 });
  for (const [sample, groups] of samples.entries()) {
    const names = groups.map(({ name }, at) => `g${sample}_${name}${at}`);
    for (const [at, group] of groups.entries()) {
      const name = names[at] ?? "";
      const children = group.children.flatMap((step) => names[at + step] ?? []);
      const hosts = group.hosts.map(
        ([host, isSet]) => [`h${sample}-${host}`, isSet ? { ansible_host: name } : {}] as const,
      );
      const vars = Object.fromEntries<unknown>([
        ["ansible_group_priority", group.priority],
        ...group.variables.map((key) => [key, name] as const),
      ]);
      const pairs = (record: object) => Object.entries(record).map((pair) => pair.join("="));
      lines.push(`[${name}:vars]`, ...pairs(vars), `[${name}:children]`, ...children, `[${name}]`);
      lines.push(...hosts.map(([host, own]) => [host, ...pairs(own)].join(" ")));
      const below = Object.fromEntries(children.map((child) => [child, null]));
      tree[name] = { vars, children: below, hosts: Object.fromEntries(hosts) };
      if (group.hasFile)
        files[`group_vars/${name}`] = `ansible_user: file${at}\nansible_port: ${at + 1}`;
    }
  }
  return {
    [`hosts.${format}`]: format === "ini" ? lines.join("\n") : JSON.stringify(tree),
    ...files,
  };
}

describe.runIf(hasAnsible)("the inventory parser agrees with Ansible", () => {
  test.each(Object.entries(inventories))("on %s", (_, files) => expectSame(files));

  test.each(["ini", "json"] as const)("on random groups in %s", async (format) =>
    expectSame(await generate(format)),
  );

  test.each(values)("on values in %s: %j", async (name, template, accepted, refused) => {
    const fill = (value: string, at: number) =>
      template.replaceAll("%", `${at}`).replace("VALUE", () => value);
    await expectSame({ [name]: accepted.map(fill).join("\n") });
    for (const value of refused) {
      const { errors } = await askUs({ [name]: fill(value, 0) });
      const lines = new Set(errors.map(({ place }) => place?.line));
      expect(lines, value).toEqual(new Set([template.split("\n").length]));
    }
  });
});
