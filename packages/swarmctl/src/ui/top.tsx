import { type Key, useApp, useInput, useWindowSize } from "ink";
import { type ReactNode, useMemo, useState } from "react";
import { type SwarmSnapshot, toOverview } from "../top/swarm.ts";
import { firstViewpoint, type Press, pressKey } from "../top/viewpoint.ts";
import { TopScreen } from "./top-screen.tsx";

export interface TopProps {
  readonly snapshot: SwarmSnapshot;
  readonly hasColor: boolean;
}

/** The root component, which handles key presses. */
export function Top({ snapshot: { swarm, trouble }, hasColor }: TopProps): ReactNode {
  const size = useWindowSize();
  const { exit } = useApp();
  const [viewpoint, setViewpoint] = useState(firstViewpoint);
  const overview = useMemo(() => toOverview(swarm), [swarm]);
  useInput((input, key) => {
    if (input.includes("q")) return exit();
    setViewpoint((before) =>
      toPresses(input, key).reduce((at, press) => pressKey(overview, at, press), before),
    );
  });
  return (
    <TopScreen
      overview={overview}
      viewpoint={viewpoint}
      trouble={trouble}
      hasColor={hasColor}
      {...size}
    />
  );
}

const letters: Readonly<Record<string, Press>> = { j: "down", k: "up" };

/** Letters that are typed quickly arrive in one input string. */
function toPresses(input: string, key: Key): readonly Press[] {
  if (key.upArrow) return ["up"];
  if (key.downArrow) return ["down"];
  if (key.pageUp) return ["page-up"];
  if (key.pageDown) return ["page-down"];
  if (key.tab) return [key.shift ? "previous-pane" : "next-pane"];
  return [...input].flatMap((letter) => letters[letter] ?? []);
}
