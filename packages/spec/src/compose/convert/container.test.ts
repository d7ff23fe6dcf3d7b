import { describe, expect, test } from "vitest";
import { expandTemplate } from "../../template/index.ts";
import { convertService } from "../testing/convert-text.ts";

const others = `
secrets: {key: {file: ./key}, old: {external: true, name: old-key}}
configs: {site: {content: a}}
`;

test.each([
  ["network_mode: host\nvolumes: [./data:/data]", "own"],
  ["network_mode: host\nvolumes: [./data:/data:ro]", undefined],
  ["volumes: [./data:/data]", undefined],
])("the name to reserve for %j is %s", (keys, name) => {
  const { spec } = convertService(`container_name: own\n${keys}`);
  expect(spec.task.container.labels["swarmkit.ts.compose-name"]).toBe(name);
});

describe("a container", () => {
  test.each([
    ["command: serve --title 'My shop'", { command: [], args: ["serve", "--title", "My shop"] }],
    ["entrypoint: [sh, -c]\ncommand: ['a && b']", { command: ["sh", "-c"], args: ["a && b"] }],
    // What takes the image's program and arguments away.
    ["entrypoint: []", { command: [""], args: [] }],
    ["environment: {B: 2, A: 'x=y', C: true}", { env: ["A=x=y", "B=2", "C=true"] }],
    ["labels: [a=b]", { labels: { a: "b", "com.docker.stack.namespace": "app" } }],
    [
      "labels: {com.docker.stack.namespace: mine}",
      { labels: { "com.docker.stack.namespace": "app" } },
    ],
    ["extra_hosts: ['db:10.0.0.5']", { hosts: ["10.0.0.5 db"] }],
    ["extra_hosts: {db: ['[::1]', 10.0.0.5]}", { hosts: ["::1 db", "10.0.0.5 db"] }],
    [
      "dns: 1.1.1.1\ndns_search: [a.b]\ndns_opt: ['ndots:1']",
      { dnsConfig: { nameservers: ["1.1.1.1"], search: ["a.b"], options: ["ndots:1"] } },
    ],
    ["init: false", { init: { value: false } }],
    ["stop_grace_period: 1m30s", { stopGracePeriod: { seconds: 90, nanos: 0 } }],
    [
      "user: web\nworking_dir: /srv\nhostname: w1\ngroup_add: [audio, 27]",
      { user: "web", dir: "/srv", hostname: "w1", groups: ["audio", "27"] },
    ],
    [
      "tty: true\nstdin_open: true\nread_only: true\nstop_signal: SIGINT\noom_score_adj: -500",
      { tty: true, openStdin: true, readOnly: true, stopSignal: "SIGINT", oomScoreAdj: -500 },
    ],
    [
      "ulimits: {nproc: 9, nofile: {soft: 10, hard: -1}}",
      {
        ulimits: [
          { name: "nofile", soft: 10, hard: -1 },
          { name: "nproc", soft: 9, hard: 9 },
        ],
      },
    ],
    ["sysctls: [net.core.somaxconn=1024]", { sysctls: { "net.core.somaxconn": "1024" } }],
  ])("%s", (lines, container) => {
    const { spec, messages } = convertService(lines);
    expect(messages).toEqual([]);
    expect(spec.task?.container).toMatchObject(container);
  });

  test("uses the image's defaults for unset keys", () => {
    const { container } = convertService("").spec.task ?? {};
    expect(container).toMatchObject({ command: [], args: [], healthcheck: undefined });
    expect(container).not.toHaveProperty("init");
    expect(container).not.toHaveProperty("stopGracePeriod");
  });

  test("cannot have an empty command without an entrypoint", () => {
    expect(convertService("command: []").messages).toEqual([
      "unsupported: compose.yaml:4:5: services.web.command cannot be used: " +
        "an empty command is treated as unset, so the image's command would run; " +
        "also set entrypoint, which clears the image's command",
    ]);
  });
});

describe("a secret or config mounted as a file", () => {
  const usual = { uid: "0", gid: "0", mode: 0o444 };
  test.each([
    ["secrets: [key]", "secrets", { secretName: "app_key", file: { ...usual, name: "key" } }],
    ["secrets: [old]", "secrets", { secretName: "old-key", file: { ...usual, name: "old" } }],
    [
      "secrets: [{source: key, target: tls.pem, uid: '33', gid: '44', mode: 0440}]",
      "secrets",
      { secretName: "app_key", file: { name: "tls.pem", uid: "33", gid: "44", mode: 0o440 } },
    ],
    [
      "secrets: [{source: key, target: /etc/tls.pem}]",
      "secrets",
      { secretName: "app_key", file: { ...usual, name: "/etc/tls.pem" } },
    ],
    ["configs: [site]", "configs", { configName: "app_site", file: { ...usual, name: "site" } }],
    [
      "configs: [{source: site, target: /etc/site.conf, mode: '0400'}]",
      "configs",
      { configName: "app_site", file: { ...usual, name: "/etc/site.conf", mode: 0o400 } },
    ],
  ] as const)("%s", (lines, key, reference) => {
    const { spec, messages } = convertService(lines, others);
    expect(messages).toEqual([]);
    expect(spec.task?.container?.[key]).toEqual([reference]);
  });
});

describe("a health check", () => {
  const none = { seconds: 0, nanos: 0 };
  // What is 0 is left to the image.
  const times = { interval: none, timeout: none, startPeriod: none, startInterval: none };
  const silent = { ...times, retries: 0 };
  test.each([
    ["{test: curl -f localhost}", { ...silent, test: ["CMD-SHELL", "curl -f localhost"] }],
    ["{test: [CMD, check], retries: 5}", { ...silent, test: ["CMD", "check"], retries: 5 }],
    [
      "{interval: 1m, timeout: 500ms, start_period: 2s, start_interval: 1s}",
      {
        test: [],
        retries: 0,
        interval: { seconds: 60, nanos: 0 },
        timeout: { seconds: 0, nanos: 500_000_000 },
        startPeriod: { seconds: 2, nanos: 0 },
        startInterval: { seconds: 1, nanos: 0 },
      },
    ],
    ["{disable: true}", { test: ["NONE"] }],
  ])("%s", (check, expected) => {
    const { spec, messages } = convertService(`healthcheck: ${check}`);
    expect(messages).toEqual([]);
    expect(spec.task?.container?.healthcheck).toEqual(expected);
  });

  test("with both test and disable is rejected", () => {
    const { messages } = convertService("healthcheck: {test: a, disable: true}");
    expect(messages).toEqual([
      "error: compose.yaml:4:28: services.web.healthcheck cannot be used: " +
        "it sets both test and disable; remove test or disable",
    ]);
  });
});

test.each([
  ["gw/{{ .ID }}", "gw/{{ .ID }}"],
  ["{{.Config.Node}} {{.ServiceName}} .Task", "{{.Config.Node}} {{.ServiceName}} .Task"],
  ["a{{{b{{", "a{{{b{{"],
  ['{{ "quoted" }}', '{{ "quoted" }}'],
  ["slot-{{ .Task.Slot }}", "slot-2"],
  ["{{`{{`}} .ID }}", "{{ .ID }}"],
  ['{{ "{{" }} .ID }}', "{{ .ID }}"],
  ["{{`{{ .ID }}`}}", "{{ .ID }}"],
])("the variable %s reaches the container as %s", (written, value) => {
  const { spec } = convertService(`environment: {A: '${written}'}`);
  const dot = { fields: { Task: { fields: { Slot: "2" } } } };
  const [variable = ""] = spec.task?.container?.env ?? [];
  expect(expandTemplate(variable, { dot })).toEqual({ ok: true, value: `A=${value}` });
});
