import { expect, test } from "vitest";
import { installForwardRules, removeForwardRules } from "./forward-rules.ts";

const toUser = "-A FORWARD -j DOCKER-USER";
const toMesh = "-A FORWARD -j SWARMKIT-FORWARD";
const toDocker = "-A FORWARD -j DOCKER-FORWARD";
const accepts = (chain: string) =>
  ["-i", "-o"].map((flag) => `-A ${chain} ${flag} sk-ing -j ACCEPT`);
const forwardOf = (...rules: readonly string[]) => ["-P FORWARD DROP", ...rules];
const installed = {
  forward: forwardOf(toUser, toMesh, toDocker),
  user: ["-N DOCKER-USER", "-A DOCKER-USER -i eth0 -j DROP"],
  mesh: ["-N SWARMKIT-FORWARD", ...accepts("SWARMKIT-FORWARD")],
};
const transaction = (...lines: readonly string[]) => ["*filter", ...lines, "COMMIT"];

test("correct rules are left alone", () => {
  expect(installForwardRules(installed)).toEqual([]);
});

test("the previous release's rules leave DOCKER-USER in the transaction that replaces them", () => {
  const user = [...installed.user, ...accepts("DOCKER-USER")];
  expect(installForwardRules({ forward: forwardOf(toUser, toDocker), user, mesh: [] })).toEqual(
    transaction(
      ":SWARMKIT-FORWARD - [0:0]",
      ...accepts("SWARMKIT-FORWARD"),
      "-I FORWARD 2 -j SWARMKIT-FORWARD",
      "-D DOCKER-USER -i sk-ing -j ACCEPT",
      "-D DOCKER-USER -o sk-ing -j ACCEPT",
    ),
  );
});

test.each([
  ["behind Docker's chains", [toUser, toDocker, toMesh], 2],
  ["before DOCKER-USER", [toMesh, toUser, toDocker], 2],
  [
    "before the administrator's own rule",
    [toMesh, "-A FORWARD -s 192.0.2.9/32 -j DROP", toUser],
    3,
  ],
])("a jump %s moves to just after DOCKER-USER", (_, rules, position) => {
  expect(installForwardRules({ ...installed, forward: forwardOf(...rules) })).toEqual(
    transaction("-D FORWARD -j SWARMKIT-FORWARD", `-I FORWARD ${position} -j SWARMKIT-FORWARD`),
  );
});

test("DOCKER-USER comes first even where the engine has not created it", () => {
  expect(installForwardRules({ ...installed, forward: forwardOf(toMesh), user: [] })).toEqual(
    transaction(
      "-N DOCKER-USER",
      "-D FORWARD -j SWARMKIT-FORWARD",
      "-I FORWARD 1 -j SWARMKIT-FORWARD",
      "-I FORWARD 1 -j DOCKER-USER",
    ),
  );
});

test("removal keeps the administrator's rules", () => {
  expect(removeForwardRules(installed)).toEqual(
    transaction("-D FORWARD -j SWARMKIT-FORWARD", "-F SWARMKIT-FORWARD", "-X SWARMKIT-FORWARD"),
  );
  expect(removeForwardRules({ ...installed, forward: forwardOf(toUser), mesh: [] })).toEqual([]);
});
