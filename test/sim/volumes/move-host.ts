// Copies the volumes of moves with the leader's real copy service.
import type { Commit } from "../../../packages/swarmd/src/core/store/types.ts";
import { silentLogger } from "../../../packages/swarmd/src/shell/base/log.ts";
import { CopyService } from "../../../packages/swarmd/src/shell/manager/local-data/copy-service.ts";
import type { Random } from "../engine/random.ts";
import { LeaderLink, type LinkWorld } from "./leader-link.ts";

export class MoveHost {
  readonly #world: LinkWorld;
  readonly #link: LeaderLink;
  #service: CopyService;

  constructor(world: LinkWorld, random: Random) {
    this.#world = world;
    // A move makes some thirty requests.
    this.#link = new LeaderLink(world, () => random.chance(0.12));
    this.#service = this.#createService();
  }

  handle(commit: Commit): void {
    this.#service.handle(commit);
  }

  step(): void {
    this.#link.step();
  }

  changeLeader(): void {
    this.#service.stop();
    this.#link.changeLeader();
    this.#service = this.#createService();
  }

  #createService(): CopyService {
    const { swarm } = this.#world;
    return new CopyService({
      callNode: this.#link.connect(),
      clock: this.#link.clock,
      log: silentLogger,
      managers: () => [],
      store: { view: () => swarm.view, batch: (run) => swarm.batch(run) ?? true },
    });
  }
}
