import { Box, Text } from "ink";
import type { ReactNode } from "react";
import type { Pane, Row } from "../top/screen.ts";

export interface PaneTableProps {
  readonly pane: Pane;
  /** The terminal width. */
  readonly width: number;
  readonly hasColor: boolean;
}

/** The largest share of the width for a long column, so that one long name cannot hide the others. */
const longShare = 0.3;

/** Renders a pane. Each column is as wide as its widest cell, and long columns shrink to fit. */
export function PaneTable({ pane, width, hasColor }: PaneTableProps): ReactNode {
  const { name, isFocused, columns, rows } = pane;
  return (
    <Box columnGap={2} marginBottom={1} flexShrink={0}>
      {columns.map(({ title, isLong = false }, index) => {
        const isLast = index === columns.length - 1;
        const longest = isLong ? { maxWidth: Math.floor(width * longShare) } : {};
        const size = isLast ? { flexGrow: 1, flexBasis: 0 } : longest;
        return (
          <Box key={title} flexDirection="column" flexShrink={isLong ? 1 : 0} {...size}>
            <Text wrap="truncate" bold={isFocused} dimColor={!isFocused}>
              {index === 0 ? mark(isFocused, title) : title}
            </Text>
            {rows.map((row) => (
              <Text
                key={`${name} ${row.id}`}
                wrap="truncate"
                bold={isFocused && row.isSelected}
                {...(hasColor ? colorOf(row, isFocused) : {})}
              >
                {index === 0 ? mark(row.isSelected, row.cells[0]) : row.cells[index] || " "}
              </Text>
            ))}
          </Box>
        );
      })}
    </Box>
  );
}

function mark(isMarked: boolean, text = ""): string {
  return `${isMarked ? ">" : " "} ${text}`;
}

function colorOf({ isBad, isSelected }: Row, isFocused: boolean): { readonly color?: string } {
  if (isBad) return { color: "red" };
  return isFocused && isSelected ? { color: "cyan" } : {};
}
