// What every machine must do: install the package, run a stack, and have it back after a reboot.
import { equal } from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { describeError, runOrThrow, waitUntil } from "../../scripts/lib/base/run.ts";
import { toSwarmctlCommand } from "../../scripts/lib/swarm/local-swarm.ts";
import type { MachineKind } from "./kinds.ts";
import { type Machine, publishedPort, stepTimeoutMs } from "./machine.ts";

const memoryBytes = 64 * 1024 * 1024;

/** The page shows the secret and the limit of `web`, and what `store` serves from its volume over the overlay network. */
const buildImage = `mkdir -p image/bin image/www/cgi-bin image/data
cp /usr/bin/busybox image/bin
for name in sh cat httpd wget; do ln -s busybox image/bin/$name; done
cat > image/www/cgi-bin/page << 'END'
#!/bin/sh
printf 'Content-Type: text/plain\\r\\n\\r\\n'
echo $(cat /run/secrets/token /sys/fs/cgroup/memory.max; wget -T 20 -qO- http://store/value)
END
chmod +x image/www/cgi-bin/page
tar -C image -c . | docker import - app:1`;

const stack = `services:
  web:
    image: app:1
    init: true
    command: httpd -f -p 8000 -h /www
    user: "1000"
    ports: ["${publishedPort}:8000"]
    secrets: [{ source: token, uid: "1000", mode: 0400 }]
    deploy: { resources: { limits: { memory: "${memoryBytes}" } } }
  store:
    image: app:1
    init: true
    command: httpd -f -h /data
    volumes: [data:/data]
secrets: { token: { file: token } }
volumes: { data: {} }`;

/** The user's own file shows that logind has cleaned up. */
const logOut = `install -o debian /dev/null /dev/shm/own
loginctl enable-linger debian; loginctl disable-linger debian; loginctl terminate-user debian || true
timeout 120 sh -c 'while [ -e /dev/shm/own ]; do sleep 1; done'
cat /dev/shm/swarmkit-*/*/run/secrets/token`;

/** Does what an unattended upgrade of a library does. needrestart must find swarmd, and leave it alone. */
const upgradeLibrary = `pid=$(systemctl show -p MainPID swarmd)
library=$(realpath /usr/lib/*/libstdc++.so.6)
cp $library $library.new; mv $library.new $library
needrestart -l -r a 2>&1 | grep -A 9 deferred | grep swarmd.service
[ "$(systemctl show -p MainPID swarmd)" = "$pid" ]`;

/** swarmd has not fallen back to the `nft` program. */
const hasNativeLibraries = `maps=/proc/$(systemctl show --value -p MainPID swarmd)/maps
grep -q /swarmd-koffi- $maps; grep -q /libnftables $maps`;

export type Step = readonly [name: string, run: () => Promise<unknown>];

export function listSteps(
  machine: Machine,
  kind: MachineKind,
  debianPackage: string,
): readonly Step[] {
  const [secret, value] = [randomUUID(), randomUUID()];
  const check = async (): Promise<void> => {
    await untilServed(machine, `${secret} ${memoryBytes} ${value}`);
    await machine.run(`${kind.proof}\n${hasNativeLibraries}\nswarmctl doctor >&2`);
  };
  const deploy = `${buildImage}
echo ${secret} > token
cat > compose.yaml << 'END'\n${stack}\nEND
swarmctl --timeout 10m stack deploy --resolve-image never app
docker exec $(docker ps -qf name=app_store) sh -c 'echo ${value} > /data/value'`;
  const only = (name: string, step: Step) => (kind.packages.includes(name) ? [step] : []);
  return [
    ["install", () => install(machine, debianPackage)],
    ["deploy", () => machine.run(deploy)],
    ["check", check],
    ["log out", async () => equal(await machine.run(logOut), secret)],
    ...only("needrestart", ["upgrade a library", () => machine.run(upgradeLibrary)]),
    ...only("firewalld", [
      "reload the firewall",
      () => machine.run("firewall-cmd --reload").then(check),
    ]),
    ["reboot", () => machine.reboot()],
    ["check again", check],
  ];
}

async function install({ directory }: Machine, debianPackage: string): Promise<void> {
  const { environment, words } = toSwarmctlCommand([
    "up",
    "debian@machine",
    "--package",
    debianPackage,
  ]);
  await runOrThrow(process.execPath, words, {
    environment: { ...environment, HOME: directory, PATH: `${directory}:${environment["PATH"]}` },
    timeoutMs: stepTimeoutMs,
  });
}

async function untilServed({ url }: Machine, wanted: string): Promise<void> {
  let last = "";
  const request = async (): Promise<true | undefined> => {
    last = await fetch(`${url}/cgi-bin/page`, { signal: AbortSignal.timeout(30_000) })
      .then((response) => response.text())
      .catch(describeError);
    return last.trim() === wanted || undefined;
  };
  await waitUntil(request, { what: `the page "${wanted}"`, timeoutMs: stepTimeoutMs / 3 }).catch(
    (error) => {
      throw new Error(`${describeError(error)}; last: ${last}`);
    },
  );
}
