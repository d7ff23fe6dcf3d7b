import { expect, test } from "vitest";
import { convertService } from "../testing/convert-text.ts";

test.each([
  [
    "domainname: example.com",
    "swarm tasks do not support this setting; remove it, and include the domain in hostname",
  ],
  ["mac_address: '02:42:ac:11:00:02'", "swarm tasks do not support this setting"],
  ["cpuset: 0-1", "swarm tasks do not support this setting; use deploy.resources.limits.cpus"],
  ["external_links: [db]", "containers outside the stack are not attached to its networks"],
  ["volumes_from: ['container:db']", "the other service's containers may run on a different node"],
  ["runtime: runsc", "each node uses the same runtime for all tasks"],
  [
    "pid: container:db",
    '"container:db" is not supported: a task can share a namespace only with its host',
  ],
  ["devices: [ttyUSB0]", '"ttyUSB0:ttyUSB0:rwm" is not a device'],
])("%s is refused with a remedy", (line, why) => {
  const { service, messages } = convertService(line);
  const [key] = line.split(":");
  expect(messages).toEqual([
    expect.stringContaining(
      `unsupported: compose.yaml:4:5: services.web.${key} cannot be used: ${why}`,
    ),
  ]);
  // Who says --lenient goes on without it.
  expect(service?.spec.task?.container?.image).toBe("web:1");
});

test.each([
  "privileged: false",
  "devices: []",
  "ipc: private",
  "ipc: shareable",
  "cgroup: private",
  "oom_kill_disable: false",
  "expose: [80]",
  "attach: false",
  "develop: {watch: [{path: ., action: rebuild}]}",
])("%s is accepted because it has no effect", (line) => {
  expect(convertService(line).messages).toEqual([]);
});

test.each([
  ["ports: [{target: 80, #}]", "app_protocol: http"],
  ["networks: {default: {#}}", "priority: 5"],
  ["gpus: [{count: 1, #}]", "options: {a: b}"],
])("in %s, %s changes nothing", (template, setting) => {
  const { spec, messages } = convertService(template.replace("#", setting));
  expect(messages).toEqual([]);
  expect(spec).toEqual(convertService(template.replace("#", "")).spec);
});

test.each([
  ["volumes: [{type: bind, source: /a, target: /a, bind: {#}}]", "selinux: z"],
  ["volumes: ['/a:/a:ro#']", ",Z"],
  ["networks: {default: {ipv4_address: 10.0.0.5, #}}", "ipv6_address: 'fd00::5'"],
])("in %s, %s is ignored with a warning", (template, setting) => {
  const { spec, messages } = convertService(template.replace("#", setting));
  expect(messages).toEqual([expect.stringMatching(/^warning: .* ignored/)]);
  expect(spec).toEqual(convertService(template.replace("#", "")).spec);
});
