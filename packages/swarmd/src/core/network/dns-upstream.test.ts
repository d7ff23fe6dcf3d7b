import { expect, test } from "vitest";
import { chooseUpstream } from "./dns-upstream.ts";

const plain = { hasOwnServers: false, hasLocalNetworks: false };
const withDns = { ...plain, hasOwnServers: true };
const withBridge = { ...plain, hasLocalNetworks: true };

test.each([
  ["the engine resolves external names", {}, "engine"],
  ["a task with only internal networks has none", { isInternal: true }, "none"],
  ["unless it has its own servers", { isInternal: true, profile: withDns }, "engine"],
  ["or a network of the engine", { isInternal: true, profile: withBridge }, "engine"],
  [
    "only the engine knows a standalone container's networks",
    { isInternal: true, profile: undefined },
    "engine",
  ],
  ["the engine is not asked for a name that it has on ingress", { isOnIngress: true }, "host"],
  ["a query from the engine never goes back to it", { isRedirected: false }, "host"],
  [
    "the engine goes on to the task's own servers",
    { isRedirected: false, profile: withDns },
    "next-server",
  ],
  ["an internal network stays closed then too", { isRedirected: false, isInternal: true }, "none"],
])("%s", (_, facts, expected) => {
  const usual = { profile: plain, isRedirected: true, isInternal: false, isOnIngress: false };
  expect(chooseUpstream({ ...usual, ...facts })).toBe(expected);
});
