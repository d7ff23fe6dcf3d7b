import { expect, test } from "vitest";
import { readFileRules } from "./file-rules.ts";

const asOnHost = { uidShift: 0, gidShift: 0, needsLabels: false };

test.each([
  [["name=seccomp,profile=default"], "/var/lib/docker/165536.165536", asOnHost],
  [["name=userns"], "/var/lib/docker", asOnHost],
  [null, "/var/lib/docker", asOnHost],
  [["name=selinux"], "/var/lib/docker", { ...asOnHost, needsLabels: true }],
  [
    ["name=seccomp,profile=default", "name=userns"],
    "/var/lib/docker/165536.165537",
    { ...asOnHost, uidShift: 165_536, gidShift: 165_537 },
  ],
])(
  "with security options %j and root directory %s, the file rules are %j",
  (SecurityOptions, DockerRootDir, rules) => {
    expect(readFileRules({ SecurityOptions, DockerRootDir })).toEqual(rules);
  },
);
