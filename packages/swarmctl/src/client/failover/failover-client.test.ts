import { expect, onTestFinished, test } from "vitest";
import { CliError } from "../../base/errors.ts";
import { fakeClient } from "../../testing/fake-client.ts";
import { anotherManagerAdvice, connectionLost } from "../call-errors.ts";
import type { ControlClient } from "../control-client.ts";
import { RpcError } from "../rpc-error.ts";
import { createFailoverClient } from "./failover-client.ts";
import { learn } from "./known-swarm.ts";

/** Manager `a` fails every call from its first request for a secret on, and `b` works. */
function connect(error: Error): { readonly client: ControlClient; readonly reached: string[] } {
  const reached: string[] = [];
  let hasFailed = false;
  const open = async (url: string): Promise<ControlClient> => {
    const respond = (): object => {
      if (hasFailed && url === "ssh://a") throw error;
      return { clusterId: "swarm", hasLeader: true };
    };
    const serve = (): object => {
      reached.push(url);
      hasFailed = true;
      return respond();
    };
    return fakeClient({ ListManagers: respond, ListSecrets: serve, CreateSecret: serve });
  };
  const options = { open, timeoutMs: 1000, signal: new AbortController().signal, mayAsk: false };
  const client = createFailoverClient({ host: "ssh://a", fallbackHosts: ["ssh://b"] }, options);
  onTestFinished(client.close);
  return { client, reached };
}

test.each([
  ["ListSecrets", connectionLost(undefined), true],
  ["CreateSecret", connectionLost(undefined), false],
  ["CreateSecret", new RpcError("UNAVAILABLE", "no leader", true), true],
  ["CreateSecret", new RpcError("UNAVAILABLE", "the leader was lost"), false],
] as const)("%s after %s is repeated: %s", async (name, error, isRepeated) => {
  const { client, reached } = connect(error);
  const outcome = await client.call(name, {}).then(() => "served", String);
  expect(outcome).toBe(isRepeated ? "served" : String(error));
  expect(reached).toEqual(isRepeated ? ["ssh://a", "ssh://b"] : ["ssh://a"]);
});

test.each([
  ["ssh://me@one:22/s.sock", ["ssh://me@two:22/s.sock", "ssh://me@[fd00::2]:22/s.sock"]],
  ["ssh://10.0.0.1", ["ssh://[fd00::2]"]],
  ["tcp://name", ["tcp://10.0.0.1:4243"]],
])("%s learns only well-formed addresses of its own kind", (host, expected) => {
  const managers = [
    { nodeId: "1", hostname: "one", address: "10.0.0.1:4242", usersAddress: "10.0.0.1:4243" },
    { nodeId: "2", hostname: "two", address: "[fd00::2]:4242", usersAddress: "" },
    { nodeId: "3", hostname: "-oProxyCommand=x", address: "root@x/y:1", usersAddress: "x/y" },
  ];
  const answer = { clusterId: "c", nodeId: "1", hasLeader: true, rootCertificate: "", managers };
  expect(learn({ host }, host, answer).managers).toEqual(expected);
});

test("if every manager fails, each reason is stated once, and no other manager is suggested", async () => {
  const open = async (url: string): Promise<never> => {
    const why = url === "ssh://a" ? "down" : "stopped";
    throw new CliError("unavailable", {
      what: "cannot reach it",
      why,
      remedy: `start it${anotherManagerAdvice}`,
    });
  };
  const options = { open, timeoutMs: 1000, signal: new AbortController().signal, mayAsk: false };
  const client = createFailoverClient(
    { host: "ssh://a", fallbackHosts: ["ssh://b", "ssh://c"] },
    options,
  );
  onTestFinished(client.close);
  await expect(client.call("ListNodes", {})).rejects.toThrow(
    /^cannot reach any manager: a: down; b, c: stopped; start it$/,
  );
});
