// The row without a fault: deployments on an overloaded machine must replace no healthy task and report no node.
import { spawn } from "node:child_process";
import type { Lift } from "../../lib/hosts/faults/fault.ts";
import { rollOut, toServer } from "./application.ts";
import type { Row } from "./trial.ts";

const busyProcesses = 8;
const pauseSeconds = 10;
const reason = "the row checks swarmd's own fault detection";

export const falseAlarms: Row = {
  name: "false-alarms",
  sick: [],
  holdSeconds: 1200,
  notFor: { docker: reason, nomad: reason },
  inject: async (scene) => {
    const { application, observer, runners, signal, hold, holdSeconds, notes, at } = scene;
    hold(overloadMachine());
    const readSeconds = (): number => (Date.now() - observer.recording.startMs) / 1000;
    let revision = 0;
    for (; readSeconds() < holdSeconds; revision += 1) {
      observer.doom(({ service }) => service === "deployed");
      await rollOut(
        scene,
        toServer("deployed", application.image, runners.length, revision),
        signal,
      );
      await at(readSeconds() + pauseSeconds);
    }
    const nodes = new Set([...observer.recording.problems.values()].map(({ node }) => node));
    notes.push(`${revision} deployments`, `${nodes.size} nodes reported unfit or down`);
  },
};

export function overloadMachine(): Lift {
  const words = ["--pdeathsig", "KILL", "sh", "-c", "while :; do :; done"];
  // The kernel may share CPU time per session, so each process gets its own, as each swarmd does.
  const children = Array.from({ length: busyProcesses }, () =>
    spawn("setpriv", words, { stdio: "ignore", detached: true }),
  );
  return async () => {
    for (const child of children) child.kill();
  };
}
