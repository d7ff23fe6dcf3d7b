import { expect, test } from "vitest";
import { convertService } from "../testing/convert-text.ts";

test.each([
  ["cap_add: [NET_ADMN]", /^error: .*Linux has no capability NET_ADMN; did you mean NET_ADMIN/],
  ["cap_drop: [cap_nothing]", /^error: .*Linux has no capability cap_nothing/],
  ["stop_signal: SIGTREM", /^error: .*Linux has no signal SIGTREM; did you mean SIGTERM/],
  ["ulimits: {nofiles: 100}", /^error: .*"nofiles" is no known limit/],
  ["ulimits: {nofile: {soft: 2, hard: 1}}", /^error: .*the soft limit is above the hard limit/],
  ["extra_hosts: ['1.2.3.4:db']", /^error: .*"db" is not an IP address/],
  ["dns: 8.8.8", /^warning: .*"8.8.8" is not an IP address/],
])("%s is reported with its line", (line, message) => {
  const { messages } = convertService(line);
  expect(messages).toEqual([expect.stringMatching(message)]);
  expect(messages[0]).toContain("compose.yaml:4:");
});

test.each([
  "cap_add: [all, cap_bpf, Sys_Nice]",
  "stop_signal: SIGRTMIN+3",
  "stop_signal: winch",
  "stop_signal: '9'",
  "ulimits: {memlock: -1, as: 1000000000}",
  "extra_hosts: ['a:host-gateway', 'b=fe80::1%eth0']",
])("%s is accepted", (line) => {
  expect(convertService(line).messages).toEqual([]);
});
