import { getCodec } from "@swarmkit/proto";
import { expect, test } from "vitest";
import { hideDriverOptions } from "./driver-options.ts";

const spec = getCodec("TaskSpec").create({
  container: {
    mounts: [
      { volumeOptions: { driverConfig: { options: { type: "cifs", o: "user=anna,pass=hush" } } } },
      { volumeOptions: { driverConfig: { name: "sshfs", options: { password: 'a "b" c' } } } },
    ],
  },
  logDriver: { name: "splunk", options: { "splunk-token": "t0ken", "max-size": "banana" } },
});
const failed = "error while mounting volume '/v/data/_data': failed to mount local volume";

test.each([
  [
    `${failed}: mount //host/share:/v/data/_data, data: addr=10.0.0.1,pass=other: no route to host`,
    `${failed}: no route to host`,
  ],
  [
    `${failed}: mount //anna:a: b@host/share:/v/data/_data, flags: 0x1, data: pass=c: d: no such device`,
    `${failed}: no such device`,
  ],
  [`${failed}: mount :/export:/v/data/_data, data: addr=10.0.0.1,pass=cut of`, failed],
  [
    'create data: error parsing mount device url: parse "//anna:a/b@host": invalid port ":a" after host',
    "create data: error parsing mount device url",
  ],
  ["cannot reach https://anna:other@host/path", "cannot reach https://(hidden)@host/path"],
  ["plugin: invalid options user=anna,pass=hush", "plugin: invalid options (hidden)"],
  ["plugin: anna cannot log in with hush", "plugin: anna cannot log in with (hidden)"],
  ['plugin: wrong password "a \\"b\\" c"', 'plugin: wrong password "(hidden)"'],
  ["logging driver: token t0ken is invalid", "logging driver: token (hidden) is invalid"],
])("%s", (message, expected) => {
  expect(hideDriverOptions(message, spec)).toBe(expected);
  expect(hideDriverOptions(expected, spec)).toBe(expected);
});

test.each([
  "invalid size: 'banana'",
  "unknown filesystem type cifs",
  "No such image: registry:5000/shop@sha256:0123",
])("%s is unchanged", (message) => {
  expect(hideDriverOptions(message, spec)).toBe(message);
});
