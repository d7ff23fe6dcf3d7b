// The only host of a site. A volume has one text, and an archive of it is that text.
import { toMarker } from "../../../../packages/spec/src/records/index.ts";
import type { FakeAgent } from "../../../../packages/swarmd/src/testing/fake-agent.ts";
import type { SwarmWorld } from "../../../../packages/swarmd/src/testing/swarm-world.ts";
import { HostMarkers } from "../host-markers.ts";
import { mountsOf } from "../volume-host.ts";

export class SiteHost {
  /** The paths that an export reports as renamed or removed, one in each line. */
  moved = "";
  /** The markers take a volume's first write for its identity. An empty volume has no write. */
  readonly #volumes = new Map<string, readonly { readonly id: number; text: string }[]>();
  readonly #staged = new Map<string, string>();
  readonly #markers: HostMarkers;
  readonly #swarm: SwarmWorld;
  readonly #agent: FakeAgent;

  constructor(swarm: SwarmWorld, agent: FakeAgent) {
    this.#swarm = swarm;
    this.#agent = agent;
    this.#markers = new HostMarkers(agent.nodeId, this.#volumes);
    agent.beforeSession = () => this.#markers.report(swarm, agent.nodeId);
    agent.enter = (task, state) => {
      if (state !== "READY" && state !== "RUNNING") return undefined;
      const refusal = this.#markers.admit(task, state === "RUNNING", swarm.now);
      if (refusal !== undefined || state === "READY") return refusal;
      for (const { volume } of mountsOf(task))
        if (!this.#volumes.has(volume)) this.write(volume, `new ${volume}`);
      return undefined;
    };
  }

  read(volume: string): string | undefined {
    return this.#staged.get(volume) ?? this.#volumes.get(volume)?.[0].text;
  }

  write(volume: string, text: string): void {
    this.#volumes.set(volume, [{ id: this.#volumes.get(volume)?.[0].id ?? this.#swarm.now, text }]);
  }

  remove(volume: string): void {
    this.#volumes.delete(volume);
    this.#markers.remove(volume);
  }

  listUsed(): readonly string[] {
    return [...this.#agent.tasks.values()]
      .filter(({ state }) => state === "RUNNING")
      .flatMap(({ task }) => mountsOf(task).map(({ volume }) => volume));
  }

  report(): void {
    if (this.#markers.isChanged) this.#markers.report(this.#swarm, this.#agent.nodeId);
  }

  serve(path: string, body: string): string | object {
    const { pathname, searchParams: query } = new URL(path, "http://node");
    const [volume, operation] = pathname.split("/").slice(-2);
    const staging = `${volume}.staging`;
    const text = this.read(volume);
    if (operation === "scratch") return {};
    if (operation === "inspect") return { hasFiles: Boolean(text) };
    if (operation === "export") {
      if (text === undefined) throw new Error(`volume ${volume} does not exist`);
      return text + query.get("trailer") + this.moved;
    }
    if (operation === "restore") this.#staged.set(staging, body);
    else if (operation === "unstage") this.#staged.delete(staging);
    else if (operation !== "unused" && operation !== "activate")
      throw new TypeError(`${path} is not simulated`);
    else if (this.listUsed().includes(volume)) throw new Error(`${volume} is in use`);
    else if (operation === "activate") this.#activate(volume, query);
    return { staging };
  }

  #activate(volume: string, query: URLSearchParams): void {
    const text = this.#staged.get(query.get("staging"));
    if (text === undefined) throw new Error("no such staging volume");
    this.#staged.delete(query.get("staging"));
    const restored = toMarker(JSON.parse(query.get("marker")));
    this.#markers.replace(volume, `${volume}.replaced`, this.#swarm.now, { restored });
    this.write(volume, text);
  }
}
