import { expect, test } from "vitest";
import { explainSshEnd } from "./explain-ssh.ts";

const target = { host: "manager", user: "me", port: 2222 };

test.each([
  [
    "ssh: Could not resolve hostname manager: Name or service not known\r\n",
    "the hostname cannot be resolved",
  ],
  [
    "ssh: connect to host manager port 2222: Connection refused\r\n",
    "sshd is not listening on that port",
  ],
  ["ssh: connect to host manager port 2222: Connection timed out\r\n", "the host does not respond"],
  [
    "me@manager: Permission denied (publickey).\r\n",
    "check that you can log in with 'ssh -p 2222 -l me manager'",
  ],
  ["Host key verification failed.\r\n", "its host key is not in known_hosts"],
  [
    "@ WARNING: REMOTE HOST IDENTIFICATION HAS CHANGED! @\r\nHost key verification failed.\r\n",
    "remove the old key with 'ssh-keygen -R manager'",
  ],
  ["ssh: not found\n", "ssh is not installed on this machine"],
  ["Bad configuration option: x\r\n", "Bad configuration option: x; check whether 'ssh -p 2222"],
  ["", "ssh exited without a message"],
])("the SSH error %j is explained", (log, line) => {
  const { message } = explainSshEnd(log, target);
  expect(message).toContain("cannot reach me@manager:2222 over ssh: ");
  expect(message).toContain(line);
});
