import { expect, test } from "vitest";
import { parseSshUrl, sshArguments } from "./target.ts";

test.each([
  ["ssh://host", { host: "host", path: "" }, ["--", "host"]],
  ["SSH://me@host:2222/", { host: "host", path: "", port: 2222, user: "me" }, undefined],
  ["ssh://[fd00::1]/run/s.sock", { host: "fd00::1", path: "/run/s.sock" }, ["--", "fd00::1"]],
  ["ssh://me@host:22", undefined, ["-p", "22", "-l", "me", "--", "host"]],
])("%s names a host", (text, target, words) => {
  const parsed = parseSshUrl(text);
  if (!parsed.ok) throw new Error(parsed.why);
  if (target !== undefined) expect(parsed.value).toEqual(target);
  if (words !== undefined) expect(sshArguments(parsed.value)).toEqual(words);
});

test.each([
  ["host", "the host is missing"],
  ["ssh://", "the host is missing"],
  ["ssh://me:secret@host", "passwords are not allowed in the URL"],
  ["ssh://host?a=b", "it contains a query or fragment"],
  ["ssh://-oProxyCommand=x/", '"-oProxyCommand=x" is not a valid hostname'],
  ["ssh://%2Dl@host", '"-l" is not a valid user name'],
])("%s is refused", (text, why) => {
  expect(parseSshUrl(text)).toMatchObject({ ok: false, why });
});
