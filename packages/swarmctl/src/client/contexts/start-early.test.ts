import { expect, test } from "vitest";
import { guessFlags } from "./start-early.ts";

const host = { socketPath: "/var/run/swarmd.sock", ssh: { host: "m" } };

test.each([
  ["node ls", {}],
  ["--host ssh://m node ls", { host }],
  ["-D -H ssh://m --timeout 5s node ls -q", { host }],
  ["--host=ssh://m node ls", { host }],
  ["--context=shop service logs -f web", { context: "shop" }],
  ["-s /x.sock node ls", { socket: "/x.sock" }],
  // What stands behind may say something else.
  ["--host ssh://m node ls --context shop", undefined],
  ["--host http://m node ls", undefined],
  // These ask no manager.
  ["--host ssh://m", undefined],
  ["--host ssh://m node ls --help", undefined],
  ["context use shop", undefined],
  ["swarm init", undefined],
  ["__complete node drain x", undefined],
])("%s", (line, flags) => {
  expect(guessFlags(line.split(" "))).toEqual(flags);
});
