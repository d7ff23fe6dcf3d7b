// Hosts whose images declare volumes, with the steps that deploy a service and read its files.

import { expect } from "vitest";
import type { Handlers } from "../../../packages/swarmctl/src/testing/fake-client.ts";
import type { UserPrincipal } from "../../../packages/swarmd/src/core/model/principal.ts";
import { awaitProtection } from "../../../packages/swarmd/src/shell/manager/local-data/await-protection.ts";
import {
  inspectPaths,
  requestReports,
} from "../../../packages/swarmd/src/shell/manager/local-data/request-reports.ts";
import { present } from "../engine/present.ts";
import { ReplicaWorld } from "../safe-data/replica-world.ts";
import { callAs } from "../stacks/user-calls.ts";

export class AnonymousWorld extends ReplicaWorld {
  /** What a client is told about its caller. */
  role = "admin";

  constructor() {
    super(1);
    this.apis = {
      nodes: {
        inspectPaths: (paths) => inspectPaths(this.linkToNodes(), paths),
        requestReports: (unused) => requestReports(this.linkToNodes(), unused),
      },
    };
    for (const host of this.hosts) {
      host.unwatch();
      host.node.imageVolumes.set("store-a", ["/a"]);
      host.node.imageVolumes.set("nested", ["/a/db"]);
      host.node.imageVolumes.set("moved", ["/b"]);
      host.node.imageVolumes.set("both", ["/a", "/b"]);
    }
  }

  protected override extendHandlers(handlers: Handlers): Handlers {
    const WhoAmI = () => ({ user: { grant: { role: this.role } } });
    return super.extendHandlers({ ...handlers, WhoAmI });
  }

  async ctl(...lines: readonly string[]): Promise<string> {
    let output = "";
    for (const line of lines) {
      const { exitCode, stderr, stdout } = await this.run({ line });
      expect(exitCode, `${line}: ${stderr}`).toBe(0);
      output += stdout + stderr;
      await this.wait(3000);
    }
    return output;
  }

  /** Sends a request through the manager's own API, and lets time pass only until it is answered. */
  async request(name: "UpdateCluster" | "UpdateService", request: object): Promise<void> {
    const link = { ...this.linkToNodes(), clock: present(this.hosts.at(-1), "host").node.clock };
    const admin = { kind: "user", role: "admin" } as UserPrincipal;
    const answer = callAs(this.swarm, admin, name, request, {
      nodes: {
        ...present(this.apis.nodes, "nodes"),
        awaitProtection: (it) => awaitProtection(link, it),
      },
    });
    let isAnswered = false;
    void Promise.allSettled([answer]).then(() => {
      isAnswered = true;
    });
    while (!isAnswered) await this.wait(100);
    await answer;
  }

  async attempt(services: object, data: object = {}, user?: UserPrincipal) {
    const files = { "compose.yaml": JSON.stringify({ services, volumes: { data } }) };
    const line = "stack deploy --resolve-image never shop";
    const result = await this.run({ line, files, ...(user && { user }) });
    await this.wait(3000);
    return result;
  }

  async deploy(services: object, data: object = {}, user?: UserPrincipal): Promise<string> {
    const { exitCode, stderr, stdout } = await this.attempt(services, data, user);
    expect(exitCode, stderr).toBe(0);
    return stdout + stderr;
  }

  /** The running containers, by slot, with the volume that each has at the target. */
  list(target = "/a") {
    return this.hosts
      .flatMap(({ agent, name, node }) =>
        [...agent.tasks.values()]
          .filter(({ state }) => state === "RUNNING")
          .map(({ task }) => {
            const source = node.dataOf(task).find((it) => it.target === target)?.source ?? "";
            return { host: name, node, source, task };
          }),
      )
      .sort((left, right) => left.task.slot - right.task.slot);
  }

  get taskIds(): readonly string[] {
    return this.list().map(({ task }) => task.id);
  }

  /** Returns the files of each replica afterwards. */
  write(name: string, target = "/a") {
    for (const { node, source, task } of this.list(target))
      node.write(source, { [name]: `${task.slot} ${task.nodeId}` });
    return this.read(target);
  }

  read(target = "/a") {
    return this.list(target).map(({ node, source }) => node.read(source));
  }

  async crash(): Promise<void> {
    for (const { agent } of this.hosts) agent.loseAll();
    await this.wait(20_000);
  }
}
