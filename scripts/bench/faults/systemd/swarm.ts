// Three managers under systemd, with a floating IP, and with `web`, which calls itself by name for each request.
import { spawn } from "node:child_process";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as pause } from "node:timers/promises";
import { installProgram, installSwarm, write } from "../../../debian-hosts/debian-engine-host.ts";
import type { DebianHost } from "../../../debian-hosts/debian-host.ts";
import { DebianHosts } from "../../../debian-hosts/debian-hosts.ts";
import { waitUntil } from "../../../lib/base/run.ts";
import { SwarmApi } from "../../../lib/swarm/swarm-api.ts";
import type { Attempt } from "./client-program.ts";

const names = ["host-1", "host-2", "host-3"];
const floatingIp = "192.0.2.100";
const timeoutMs = 120_000;
/** Longer than the client's timeout, so that every earlier request has ended. */
const calmMs = 6000;

/** A real host stays on the network for a while after its engine has stopped, and its kernel answers the peers' probes. */
const slowShutdownUnit = `[Unit]
Before=docker.service

[Service]
RemainAfterExit=yes
ExecStart=true
ExecStop=sleep 8

[Install]
WantedBy=multi-user.target
`;

const callScript = `#!/bin/sh
printf 'Content-Type: text/plain\\r\\n\\r\\n'
wget -qO /dev/null http://web/ && echo ok
`;

export class SystemdSwarm {
  readonly hosts: readonly DebianHost[];
  readonly attempts: Attempt[] = [];
  readonly #api: SwarmApi;
  readonly #signal: AbortSignal;

  private constructor(hosts: readonly DebianHost[], signal: AbortSignal) {
    this.hosts = hosts;
    this.#signal = signal;
    this.#api = new SwarmApi(() => hosts.map((host) => host.pathOf("/run/swarmd.sock")));
  }

  static async start(cleanup: AsyncDisposableStack, signal: AbortSignal): Promise<SystemdSwarm> {
    const lab = cleanup.adopt(await DebianHosts.start(names), (it) => it.destroy());
    const swarm = new SystemdSwarm(
      names.map((name) => lab.host(name)),
      signal,
    );
    await swarm.#deploy(lab.host("host-1"));
    const addresses = [floatingIp, ...swarm.hosts.map(({ address }) => address)];
    const [program = "", ...words] = lab.launcher;
    words.push(process.execPath, join(import.meta.dirname, "client-program.ts"));
    words.push(...addresses.map((address) => `http://${address}:8080/cgi-bin/call`));
    const client = spawn(program, words, { stdio: ["ignore", "pipe", "inherit"], detached: true });
    cleanup.defer(() => void client.kill());
    createInterface(client.stdout).on("line", (line) => swarm.attempts.push(JSON.parse(line)));
    return swarm;
  }

  /** Waits until all managers are reachable, all replicas run and all requests succeed. Returns the tasks' IDs. */
  async untilWhole(): Promise<readonly string[]> {
    await this.#untilRunning();
    const signal = this.#signal;
    await pause(calmMs, undefined, { signal });
    const isCalm = (): true | undefined =>
      this.attempts.every((it) => !it.error || it.sentMs + it.tookMs < Date.now() - calmMs) ||
      undefined;
    await waitUntil(isCalm, { what: "every request to succeed", timeoutMs, signal });
    // A rebooted host is ready a moment before it reports that its task has ended.
    return await this.#untilRunning();
  }

  #untilRunning(): Promise<readonly string[]> {
    return this.#api.until(
      "three reachable managers and three replicas",
      ({ nodes, tasks }) => {
        const ready = nodes.filter(
          ({ managerStatus, status }) =>
            status.state === "READY" && managerStatus?.reachability === "REACHABLE",
        );
        const running = tasks.filter(
          ({ desiredState, status }) => desiredState === "RUNNING" && status.state === "RUNNING",
        );
        const isWhole = ready.length === names.length && running.length === names.length;
        return isWhole ? running.map(({ id }) => id) : undefined;
      },
      timeoutMs,
    );
  }

  async #deploy(first: DebianHost): Promise<void> {
    const sh = async (script: string): Promise<string> => await first.run("sh", "-ec", script);
    let settings = "";
    for (const host of this.hosts) {
      await installProgram(host, "/usr/sbin/keepalived");
      write(host, "/srv/call", callScript, 0o755);
      write(host, "/etc/systemd/system/slow-shutdown.service", slowShutdownUnit);
      await installSwarm(host, settings);
      await host.run("systemctl", "enable", "--now", "slow-shutdown");
      const [token] = /SWMTKN\S+/.exec(await sh("swarmctl cluster join-token manager")) ?? [];
      settings = `join-addr = ${first.address}:4242\njoin-token = ${token}\n`;
    }
    // The limit brings a replica back to each rebooted host, so that the next reboot does not stop most of them.
    await sh(`swarmctl cluster update --floating-ip ${floatingIp}
      swarmctl network create app
      swarmctl service create --name web --replicas 3 --replicas-max-per-node 1 --network app \\
        --publish 8080:80 --mount type=bind,source=/srv/call,target=/www/cgi-bin/call,readonly \\
        --health-cmd 'wget -qO /dev/null http://127.0.0.1/' --health-interval 2s \\
        --no-resolve-image swarmkit-test:latest`);
  }
}
