// Asks the nodes about host paths with the leader's real surveyor.
import type { Commit } from "../../../packages/swarmd/src/core/store/types.ts";
import { createSurveyRunner } from "../../../packages/swarmd/src/shell/manager/local-data/survey-paths.ts";
import { LeaderLink, type LinkWorld } from "./leader-link.ts";

export class SurveyHost {
  readonly #world: LinkWorld;
  readonly #link: LeaderLink;
  readonly #runner: ReturnType<typeof createSurveyRunner>;
  /** The surveyor writes, so it gets each commit after the store has finished with it. */
  readonly #commits: Commit[] = [];

  constructor(world: LinkWorld) {
    const { swarm } = world;
    this.#world = world;
    this.#link = new LeaderLink(world, () => false);
    this.#runner = createSurveyRunner({
      callNode: this.#link.connect(),
      clock: this.#link.clock,
      store: { view: () => swarm.view, batch: (run) => swarm.batch(run) ?? true },
    });
    this.#runner.start();
  }

  handle(commit: Commit): void {
    this.#commits.push(commit);
  }

  step(): void {
    this.#world.swarm.settle();
    for (const commit of this.#commits.splice(0)) this.#runner.handle(commit);
    this.#link.step();
  }

  changeLeader(): void {
    this.#runner.stop();
    this.#commits.length = 0;
    this.#runner.start();
  }
}
