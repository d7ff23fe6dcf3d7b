import { expect, test } from "vitest";
import { convertService } from "../testing/convert-text.ts";

test.each([
  ["cap_add: [NET_ADMN]", /^error: .*NET_ADMN is not a Linux capability; did you mean NET_ADMIN/],
  ["cap_drop: [cap_nothing]", /^error: .*cap_nothing is not a Linux capability/],
  ["stop_signal: SIGTREM", /^error: .*SIGTREM is not a Linux signal; did you mean SIGTERM/],
  ["ulimits: {nofiles: 100}", /^error: .*"nofiles" is not a known ulimit/],
  [
    "ulimits: {nofile: {soft: 2, hard: 1}}",
    /^error: .*the soft limit is greater than the hard limit/,
  ],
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
