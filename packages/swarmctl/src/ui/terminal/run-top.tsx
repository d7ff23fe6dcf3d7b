// The entry point of dist/swarmctl-ui.mjs.
import { render } from "ink";
import { Top, type TopProps } from "./top.tsx";

/**
 * Shows the UI until the user quits or the signal aborts, then restores the terminal. If the session fails for good,
 * it resolves with the cause.
 */
export async function runTop(props: TopProps, signal: AbortSignal): Promise<string | undefined> {
  const app = render(<Top {...props} />, {
    stdin: props.stdin,
    stdout: props.stdout,
    // Ink would otherwise assume that there is no terminal when $CI is set.
    interactive: true,
    alternateScreen: true,
    incrementalRendering: true,
    // Nothing here writes to the console.
    patchConsole: false,
  });
  const exit = app.waitUntilExit();
  const stop = (): void => app.unmount();
  signal.addEventListener("abort", stop);
  if (signal.aborted) stop();
  const failure = await exit.finally(() => signal.removeEventListener("abort", stop));
  return typeof failure === "string" ? failure : undefined;
}
