/** Whether a container in this state has processes. A paused container does. */
export function isRunning(state: string): boolean {
  return state !== "created" && state !== "exited" && state !== "dead";
}
