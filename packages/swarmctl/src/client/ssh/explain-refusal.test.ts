import { expect, test } from "vitest";
import { explainSocket, readAnswer } from "./explain-refusal.ts";

const denied = "srw-rw---- 1 root swarm 0 Dec  1 10:00 /run/s.sock\nheard\ndone\n";
const place = { socketPath: "/run/s.sock", ssh: { host: "manager", user: "me" } };

test.each([
  ["missing\nls: cannot access\ndone\n", "missing", "the socket does not exist; start swarmd"],
  [denied, "denied", "to the group on that host: sudo usermod -aG swarm me"],
  [denied.replace("swarm", "root"), "denied", "--setting control-socket-group=GROUP"],
  ["done\n", "silent", "nothing is listening on the socket"],
  ["heard\ndone\n", "heard", "set 'AllowStreamLocalForwarding yes' and 'AllowTcpForwarding local'"],
  ["This account is for forwarding only.\n", "unknown", "log in with 'ssh -l me manager'"],
])("the host's socket diagnosis %j means %s", (output, state, line) => {
  const answer = readAnswer(output);
  expect(answer.state).toBe(state);
  expect(explainSocket(answer, place).message).toContain(line);
});
