// A manager with a real engine, web servers and Chromium, which the tests of one file share.
import type { Browser } from "playwright-core";
import { afterAll, afterEach, beforeAll, expect, onTestFinished } from "vitest";
import { connectPage } from "../../../packages/swarmctl/src/ui/web/protocol/client.ts";
import { launchChromium } from "../../../scripts/lib/browser/chromium.ts";
import { hasProgramsFor } from "../../../scripts/lib/debian/test-programs.ts";
import { callEngine } from "../../../scripts/lib/engine/engine-api.ts";
import { freePort } from "../../../scripts/lib/swarm/local-swarm.ts";
import { hasEngineFor, testEngine } from "../base/test-engine.ts";
import { TestSwarm } from "./test-swarm.ts";
import { startWeb, type WebCommand } from "./web-page.ts";
import { Visitor } from "./web-visitor.ts";
import { dockerWorkload } from "./workload.ts";

export interface WebLabOptions {
  readonly what: string;
  /** The programs that the tests need besides Chromium. */
  readonly programs?: readonly string[];
  /** What no browser may store. */
  readonly secrets?: RegExp;
  /** The console errors that the tests cause on purpose. */
  readonly expectedErrors?: RegExp;
}

/** Volumes whose names contain this are removed at the end. */
export const volume = `data${process.pid}x`;

export class WebLab {
  readonly isPossible: boolean;
  swarm!: TestSwarm;
  usersAddress = "";
  #browser!: Browser;
  readonly #options: WebLabOptions;
  readonly #servers: WebCommand[] = [];
  readonly #visitors = new Set<Visitor>();

  /** Registers the hooks that start it, check every page after each test, and stop it. */
  constructor(options: WebLabOptions) {
    const { what, programs = [] } = options;
    this.#options = options;
    this.isPossible = hasEngineFor(what) && hasProgramsFor(what, ["chromium", ...programs]);
    if (!this.isPossible) return;
    beforeAll(() => this.#start());
    afterEach(async ({ task }) => {
      for (const { page } of task.result?.state === "fail" ? this.#visitors : []) {
        process.stderr.write(`A page shows:\n${await page.locator("body").ariaSnapshot()}\n`);
        // An open dialog would make the next tests fail too.
        await page.keyboard.press("Escape");
      }
      for (const visitor of this.#visitors) await this.#inspect(visitor);
    });
    afterAll(() => this.#stop());
  }

  ctl = (line: string, ...more: readonly string[]) =>
    this.swarm.local.mustCtl(...line.split(" "), ...more);
  create = (name: string, replicas: number, ...more: readonly string[]) =>
    this.swarm.create(name, replicas, ...more);
  findService = async (name: string) =>
    (await this.swarm.services()).find(({ spec }) => spec.annotations.name === name);

  async serve(...parameters: Parameters<typeof startWeb>): Promise<WebCommand> {
    const server = await startWeb(...parameters);
    this.#servers.push(server);
    return server;
  }

  /** Adds a user, and starts `swarmctl web` with their key. */
  async serveUser(words: string, environment: NodeJS.ProcessEnv = {}): Promise<WebCommand> {
    const SWARM_CREDENTIAL = (await this.ctl(`user add ${words}`)).trim();
    return await this.serve({ ...environment, SWARM_CREDENTIAL });
  }

  async open(url: string): Promise<Visitor> {
    const visitor = await Visitor.open(this.#browser, url);
    this.#visitors.add(visitor);
    return visitor;
  }

  /** An open page keeps sending queries, which slows the other tests. */
  async close(...visitors: readonly Visitor[]): Promise<void> {
    for (const visitor of visitors) {
      this.#visitors.delete(visitor);
      await this.#inspect(visitor);
      await visitor.page.close();
    }
  }

  /** Speaks the page's protocol until the end of the test, to send what the page would not. */
  connect({ url }: WebCommand): ReturnType<typeof connectPage> {
    const { hash, host, origin } = new URL(url);
    const session = connectPage({
      url: `ws://${host}/socket`,
      key: new URLSearchParams(hash.slice(1)).get("key"),
      createSocket: (address) => new WebSocket(address, { headers: { origin } }),
    });
    onTestFinished(() => session.close());
    return session;
  }

  async #inspect(visitor: Visitor): Promise<void> {
    const { expectedErrors, secrets } = this.#options;
    expect(visitor.errors.splice(0).filter((text) => !expectedErrors?.test(text))).toEqual([]);
    if (secrets) expect(await visitor.readStorage()).not.toMatch(secrets);
  }

  async #start(): Promise<void> {
    this.usersAddress = `127.0.0.1:${await freePort()}`;
    const workload = await dockerWorkload(testEngine);
    const flags = [...workload.flags, "--listen-users", this.usersAddress];
    this.swarm = await TestSwarm.start({ ...workload, flags }, 0);
    // For `image push`.
    process.env["DOCKER_HOST"] = `unix://${testEngine}`;
    this.#browser = await launchChromium();
  }

  async #stop(): Promise<void> {
    await this.#browser?.close();
    await Promise.all(this.#servers.map((server) => server.stop()));
    await this.swarm?.destroy();
    const { Volumes } = JSON.parse(
      await callEngine(testEngine, { method: "GET", path: "/volumes" }),
    );
    for (const { Name } of Volumes ?? []) {
      if (Name.includes(volume))
        await callEngine(testEngine, { method: "DELETE", path: `/volumes/${Name}?force=1` });
    }
  }
}
