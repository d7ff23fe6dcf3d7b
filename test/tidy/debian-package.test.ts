import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { expect, onTestFinished, test } from "vitest";
import { releaseFloatingIpScript } from "../../scripts/release/debian-package.ts";

const rule = "INPUT -s 192.0.2.1/32 -p vrrp -m comment --comment sk-float -j ACCEPT";
const iptables = `#!/bin/sh
if [ "$2" = -S ]; then printf '%s\\n' '-A INPUT -p vrrp -j ACCEPT' '-A ${rule}'; else echo "$*"; fi
`;

test.each([true, false])("removal stops only swarmd's own keepalived (%s)", async (isOwn) => {
  const root = mkdtempSync(`${tmpdir()}/prerm-`);
  const directory = `${root}/swarmkit-vrrp-0`;
  const child = spawn("sh", ["-c", "read line", isOwn ? directory : "other"]);
  onTestFinished(() => rmSync(root, { recursive: true }));
  mkdirSync(directory);
  writeFileSync(`${directory}/keepalived.pid`, `${child.pid}\n`);
  writeFileSync(`${root}/iptables`, iptables, { mode: 0o755 });
  const env = { PATH: `${root}:/usr/bin:/bin` };
  const output = execFileSync("sh", ["-ec", releaseFloatingIpScript(root)], { env });
  child.stdin.destroy();
  expect((await once(child, "exit"))[1]).toBe(isOwn ? "SIGTERM" : null);
  expect(String(output)).toBe(`-w -D ${rule}\n`);
  expect(existsSync(directory)).toBe(false);
});
