import { expect, test } from "vitest";
import { pullAheadPath } from "../model/pull-request.ts";
import { readEngineRequest } from "./engine-request.ts";

test.each([
  ["GET", "/containers/json?all=1", "GET containers/json", "", false],
  ["GET", "/v1.41/containers/json", "GET containers/json", "", false],
  ["GET", "/containers/web/logs?follow=1", "GET containers/logs", "web", false],
  ["HEAD", "/containers/web/archive?path=/", "HEAD containers/archive", "web", false],
  ["POST", "/containers/web/wait", "POST containers/wait", "web", false],
  ["POST", "/containers/web/exec", "POST containers/exec", "web", true],
  ["POST", "/exec/e1/start", "POST exec/start", "e1", true],
  ["DELETE", "/containers/web?force=1", "DELETE containers", "web", true],
  [
    "GET",
    "/images/docker.io/library/redis:7/json",
    "GET images/json",
    "docker.io/library/redis:7",
    false,
  ],
  [
    "DELETE",
    "/images/docker.io%2Flibrary%2Fredis",
    "DELETE images",
    "docker.io/library/redis",
    true,
  ],
  ["POST", "/images/create?fromImage=a%2Fb&tag=7", "POST images/create", "a/b", true],
  ["GET", "/system/df", "GET system/df", "", false],
] as const)("%s %s is allowed", (method, path, name, target, isChange) => {
  expect(readEngineRequest(method, path)).toMatchObject({
    ok: true,
    value: { name, target, isChange },
  });
});

test.each([
  ["POST", "/networks/create"],
  ["POST", "/containers/prune"],
  ["POST", "/auth"],
  ["POST", "/v1.41/auth"],
  ["POST", "/build"],
  ["POST", "/swarm/leave"],
  ["POST", "/networks/create"],
  ["DELETE", "/networks/n1"],
  ["GET", "/containers/web/attach/ws"],
  ["POST", "/images/redis/push"],
  ["POST", "/plugins/pull"],
  // Only the leader itself may make this request.
  ["POST", pullAheadPath],
  ["get", "/info"],
  ["GET", "/v1.41"],
])("%s %s is denied", (method, path) => {
  expect(readEngineRequest(method, path)).toMatchObject({ ok: false, code: "permission-denied" });
});

test.each([
  "containers/json",
  "http://engine/containers/json",
  "/containers/../auth",
  "/images/x/%2e%2e/%2E%2e/auth",
  "/images/x%2f..%2f../auth",
  "//auth",
  "/containers//json",
  "/containers/json/",
  "/containers/%zz/json",
  "/containers/a%0d%0ab/json",
  "/containers/a\\b/json",
  "/info HTTP/1.1",
  "/info?a=\r\nhost:",
  "",
])("%j is not a valid path", (path) => {
  expect(readEngineRequest("GET", path)).toMatchObject({ ok: false, code: "invalid-argument" });
});

test("the request that is sent is the one that was validated", () => {
  const pathOf = (path: string): unknown => readEngineRequest("GET", path);
  expect(pathOf("/v1.44/containers/%77eb/json?x=%2e")).toMatchObject({
    value: { path: "/v1.44/containers/web/json?x=%2e" },
  });
  // A name that would be decoded twice stays one that is decoded once.
  expect(pathOf("/containers/%252e%252e/json")).toMatchObject({
    value: { path: "/containers/%252e%252e/json", target: "%2e%2e" },
  });
});
