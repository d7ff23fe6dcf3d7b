import { Box, Text } from "ink";
import type { ReactNode } from "react";
import { composePanes } from "../top/screen.ts";
import type { Overview } from "../top/swarm.ts";
import type { Viewpoint } from "../top/viewpoint.ts";
import { PaneTable } from "./pane-table.tsx";

export interface TopScreenProps {
  readonly overview: Overview;
  readonly viewpoint: Viewpoint;
  /** Why updates have stopped. Undefined while they are arriving. */
  readonly trouble: string | undefined;
  readonly columns: number;
  readonly rows: number;
  readonly hasColor: boolean;
}

/** The full-screen layout. */
export function TopScreen(props: TopScreenProps): ReactNode {
  const { overview, viewpoint, trouble, columns, rows, hasColor } = props;
  return (
    <Box flexDirection="column" width={columns} height={rows} overflow="hidden">
      <Text wrap="truncate" {...(hasColor && trouble !== undefined ? { color: "red" } : {})}>
        {trouble === undefined ? "Up to date" : `Out of date, reconnecting: ${trouble}`}
      </Text>
      {composePanes(overview, viewpoint, rows).map((pane) => (
        <PaneTable key={pane.name} pane={pane} width={columns} hasColor={hasColor} />
      ))}
      <Box flexGrow={1} />
      <Text wrap="truncate">{"up/down or j/k: select   tab: next pane   q: quit"}</Text>
    </Box>
  );
}
