// How a pull ahead shares the engine and the disk with tasks. The engine's pulls end when the test says so.
import { once } from "node:events";
import { createServer, type ServerResponse } from "node:http";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { afterEach, beforeEach, expect, test } from "vitest";
import { ManualClock } from "../../../../testing/manual-clock.ts";
import { silentLogger as log } from "../../../base/log.ts";
import { makeTempDir } from "../../../manager/raft/testing/temp-dir.ts";
import { Engine } from "../engine.ts";
import { ImageLedger } from "./image-ledger.ts";
import { ImagePuller } from "./image-puller.ts";
import { pullAhead } from "./pull-ahead.ts";

const gib = 2 ** 30;
const [app, other] = ["a", "b"].map((digit) => `r.example/app@sha256:${digit.repeat(64)}`);

class Host {
  readonly clock = new ManualClock();
  readonly present = new Set<string>();
  readonly requested: string[] = [];
  readonly #directory = makeTempDir();
  readonly #server = createServer(({ url = "" }, response) => this.#serve(url, response));
  readonly #engine = new Engine(join(this.#directory.path, "docker.sock"));
  readonly warnings: unknown[] = [];
  readonly images = new ImagePuller(this.#engine, this.clock, {
    ...log,
    warn: (_, fields) => void this.warnings.push(fields),
  });
  freeBytes = 50 * gib;

  async start(): Promise<void> {
    const path = join(this.#directory.path, "images.json");
    this.images.ledger = await ImageLedger.open({ path, clock: this.clock, log });
    await once(this.#server.listen(this.#engine.socketPath), "listening");
  }

  async stop(): Promise<void> {
    this.#engine.close();
    this.#server.closeAllConnections();
    this.#server.close();
    await this.images.ledger.save();
    this.#directory.remove();
  }

  pullAhead(image: string, signal = new AbortController().signal, signatureKeys = []) {
    const { clock, images } = this;
    const size = { type: 0, bsize: 1, blocks: 100 * gib, files: 0, ffree: 0 };
    const measureDisk = async () => ({ ...size, bavail: this.freeBytes });
    return pullAhead(
      { image, registryAuth: "" },
      { clock, images, log, measureDisk, signatureKeys },
      signal,
    );
  }

  /** Call this before whatever starts the pull can get that far. */
  async nextPull() {
    const [image, response] = await once(this.#server, "pull");
    const tell = (line) => response.write(`${JSON.stringify(line)}\n`);
    const end = (error?: string) => {
      if (error === undefined) this.present.add(image);
      else tell({ error });
      response.end();
    };
    return { image, tell, end, closed: once(response, "close") };
  }

  /** Lets enough time pass for a silent pull to count as stalled. */
  stall(): Promise<void> {
    return this.wait(15_000);
  }

  async wait(durationMs: number): Promise<void> {
    for (let elapsedMs = 0; elapsedMs < durationMs; elapsedMs += 500) {
      this.clock.advance(500);
      await setImmediate();
    }
  }

  #serve(url: string, response: ServerResponse): void {
    const { pathname, searchParams } = new URL(url, "http://engine");
    const name = decodeURIComponent(/images\/(.+)\/json/.exec(pathname)?.[1] ?? "");
    const describe = (image) => ({ Id: `id of ${image}`, RepoDigests: [image], Config: {} });
    if (pathname.endsWith("/images/create")) {
      this.requested.push(searchParams.get("fromImage"));
      response.writeHead(200).write('{"status":"Pulling"}\n');
      this.#server.emit("pull", this.requested.at(-1), response);
    } else if (pathname.endsWith("/images/json"))
      response.end(JSON.stringify([...this.present].map(describe)));
    else if (name === "") response.end('{"ApiVersion":"1.41"}');
    else if (this.present.has(name)) response.end(JSON.stringify(describe(name)));
    else response.writeHead(404).end('{"message":"No such image"}');
  }
}

let host: Host;

beforeEach(() => {
  host = new Host();
  return host.start();
});
afterEach(() => host.stop());

test("an image is pulled once, and recorded as swarmd's", async () => {
  const outcome = host.pullAhead(app);
  (await host.nextPull()).end();
  expect(await outcome).toBe("pulled");
  expect(host.images.ledger.entries).toMatchObject([{ names: [app], usedAt: host.clock.now() }]);
  expect(await host.pullAhead(app)).toBe("pulled");
  await host.images.ensure(app, "");
  expect(host.requested).toEqual([app]);
});

test("a cancellation ends the engine's pull", async () => {
  const leader = new AbortController();
  const outcome = host.pullAhead(app, leader.signal);
  const { closed } = await host.nextPull();
  leader.abort();
  await closed;
  expect(await outcome).toBe("skipped");
});

test("a task takes the pull over, with its progress, and a cancellation then has no effect", async () => {
  const leader = new AbortController();
  const outcome = host.pullAhead(app, leader.signal);
  const pull = await host.nextPull();
  const task = host.images.follow("web.1", app, host.images.ensure(app, ""));
  leader.abort();
  pull.tell({ id: "layer", status: "Pulling fs layer" });
  await expect.poll(() => host.images.findPull("web.1")).toMatchObject({ layers: 1 });
  pull.end();
  await Promise.all([task, outcome]);
  expect(host.requested).toEqual([app]);
});

test("a task does not inherit the failure of the pull that it has taken over", async () => {
  const outcome = host.pullAhead(app);
  const first = await host.nextPull();
  const task = host.images.ensure(app, "");
  first.end("toomanyrequests");
  (await host.nextPull()).end();
  expect(await outcome).toBe("failed");
  expect(await task).toMatchObject({ id: `id of ${app}` });
});

test("a pull that stalls is restarted, even if a task has taken it over", async () => {
  const outcome = host.pullAhead(app);
  const first = await host.nextPull();
  const task = host.images.ensure(app, "");
  const restarted = Promise.all([host.nextPull(), first.closed]);
  await host.stall();
  (await restarted)[0].end();
  expect(await task).toMatchObject({ id: `id of ${app}` });
  expect(await outcome).toBe("pulled");
  expect(host.warnings).toEqual([{ image: app }]);
});

test("a pull that is queued behind another one's layers has not stalled", async () => {
  const first = host.images.follow("task", app, host.images.ensure(app, ""));
  const busy = await host.nextPull();
  const second = host.images.ensure(other, "");
  const queued = await host.nextPull();
  busy.tell({ id: "layer", status: "Pulling fs layer" });
  await expect.poll(() => host.images.findPull("task")?.layers).toBe(1);
  await host.stall();
  for (const { end } of [busy, queued]) end();
  await Promise.all([first, second]);
  expect(host.warnings).toEqual([]);
});

test("a pull that stalls fails if no task has taken it over", async () => {
  const outcome = host.pullAhead(app);
  await host.nextPull();
  const restarted = host.nextPull().then(() => "restarted");
  await host.stall();
  expect(await Promise.race([outcome, restarted])).toBe("failed");
});

test.each([false, true])(
  "the pull of a task that has been removed does not block later pulls; pulled ahead: %s",
  async (isAhead) => {
    const [removal, rollback] = [new AbortController(), new AbortController()];
    const pulling = host.nextPull();
    if (isAhead) await Promise.all([void host.pullAhead(other, rollback.signal), pulling]);
    const task = host.images.ensure(other, "", "missing", removal.signal);
    const { closed } = await pulling;
    for (const it of [removal, rollback]) it.abort();
    await expect(task).rejects.toThrow();
    const outcome = host.pullAhead(app);
    const [next] = await Promise.all([host.nextPull(), closed, host.wait(5000)]);
    expect(next.image).toBe(app);
    next.end();
    expect(await outcome).toBe("pulled");
  },
);

test("a task's replacement continues its pull", async () => {
  const removal = new AbortController();
  const task = host.images.ensure(app, "", "missing", removal.signal);
  const pull = await host.nextPull();
  removal.abort();
  await expect(task).rejects.toThrow();
  const replacement = host.images.ensure(app, "");
  await host.wait(5000);
  pull.end();
  expect(await replacement).toMatchObject({ id: `id of ${app}` });
  expect(host.requested).toEqual([app]);
});

test("a task's pull of another image goes first, and a task that has its image interrupts nothing", async () => {
  const task = host.images.ensure("r.example/first:1", "");
  const own = await host.nextPull();
  const outcome = host.pullAhead(app);
  await host.images.ensure("r.example/none:1", "", "never").catch(() => undefined);
  expect(host.requested).toHaveLength(1);
  own.end();
  const interrupted = await host.nextPull();
  await Promise.all([task, host.images.ensure("r.example/first:1", "")]);
  const second = host.images.ensure(other, "");
  const [urgent] = await Promise.all([host.nextPull(), interrupted.closed]);
  urgent.end();
  (await host.nextPull()).end();
  await second;
  expect(await outcome).toBe("pulled");
  expect(host.requested).toEqual(["r.example/first:1", app, other, app]);
});

test("a disk that is short of space gets no pull", async () => {
  host.freeBytes = 3 * gib;
  expect(await host.pullAhead(app)).toBe("skipped");
  expect(host.requested).toEqual([]);
});

test("a pull ends as soon as its layers turn out to be too large", async () => {
  host.freeBytes = 7 * gib;
  const outcome = host.pullAhead(app);
  const { closed, tell } = await host.nextPull();
  tell({ id: "layer", status: "Pulling fs layer" });
  tell({ id: "layer", status: "Downloading", progressDetail: { current: 1, total: gib } });
  void host.images.follow("observer", app, outcome);
  await expect.poll(() => host.images.findPull("observer")).toMatchObject({ totalBytes: gib });
  host.clock.advance(await host.clock.untilTimer());
  await closed;
  expect(await outcome).toBe("skipped");
});

test("a node with signature keys of its own pulls no unsigned image", async () => {
  expect(await host.pullAhead(app, undefined, ["key"])).toBe("skipped");
  expect(host.requested).toEqual([]);
});
