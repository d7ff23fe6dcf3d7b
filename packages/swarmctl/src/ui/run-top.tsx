// The entry point of dist/swarmctl-ui.mjs.
import { render } from "ink";
import type { ReactNode } from "react";
import type { SwarmSnapshot } from "../top/swarm.ts";
import { Top } from "./top.tsx";

export interface TopOptions {
  readonly hasColor: boolean;
  /** The terminal streams. Default to those of the process. */
  readonly stdin?: NodeJS.ReadStream;
  readonly stdout?: NodeJS.WriteStream;
}

/** Renders each snapshot until the user quits, then restores the terminal. */
export async function runTop(
  snapshots: AsyncGenerator<SwarmSnapshot, void, undefined>,
  { hasColor, ...streams }: TopOptions,
): Promise<void> {
  const toView = (snapshot: SwarmSnapshot): ReactNode => (
    <Top snapshot={snapshot} hasColor={hasColor} />
  );
  // An error before the first snapshot is reported like that of any other command.
  const first = await snapshots.next();
  if (first.done === true) return;
  const app = render(toView(first.value), {
    ...streams,
    // Ink would otherwise assume that there is no terminal when $CI is set.
    interactive: true,
    alternateScreen: true,
    incrementalRendering: true,
    // Nothing here writes to the console.
    patchConsole: false,
  });
  const exit = app.waitUntilExit();
  const follow = async (): Promise<void> => {
    for await (const snapshot of snapshots) app.rerender(toView(snapshot));
  };
  try {
    await Promise.race([exit, follow()]);
  } finally {
    app.unmount();
    await exit;
  }
}
