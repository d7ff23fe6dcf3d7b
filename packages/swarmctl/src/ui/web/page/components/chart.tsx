import { useEffect, useRef, useState } from "react";
import Plot from "uplot";
import { type Palette, usePalette } from "../theme.ts";
import { Card } from "./layout.tsx";
import { Legend, type Tone } from "./status.tsx";

export interface Line {
  readonly label: string;
  readonly tone: Tone;
  /** Dashed, for a reservation or a limit. */
  readonly isThreshold?: boolean;
}

export interface Scale {
  readonly format: (value: number) => string;
  /** The smallest top of the axis, so that noise looks flat. */
  readonly floor: number;
  /** The allowed distances between ticks. */
  readonly steps: number[];
}

interface ChartProps {
  readonly title: string;
  readonly scale: Scale;
  readonly lines: readonly Line[];
  /** Unix milliseconds, then the values of each line. Null is a gap. */
  readonly data: [number[], ...(number | null)[][]];
}

const clock = new Intl.DateTimeFormat(undefined, { timeStyle: "medium", hourCycle: "h23" });
const shortClock = new Intl.DateTimeFormat(undefined, { timeStyle: "short", hourCycle: "h23" });

/** The legend gives the latest values as text, or those under the pointer. */
export function Chart({ title, scale, lines, data }: ChartProps) {
  const element = useRef<HTMLDivElement>(null);
  const palette = usePalette();
  const [plot, setPlot] = useState<Plot>();
  const [cursor, setCursor] = useState(-1);
  const linesJson = JSON.stringify(lines);
  useEffect(() => {
    const parent = element.current;
    if (parent === null) return;
    const size = () => ({ width: parent.clientWidth, height: parent.clientHeight });
    const hooks = { setCursor: [(self: Plot) => setCursor(self.cursor.idx ?? -1)] };
    const created = new Plot(
      { ...toOptions(JSON.parse(linesJson), scale, palette), ...size(), hooks },
      undefined,
      parent,
    );
    const observer = new ResizeObserver(() => created.setSize(size()));
    observer.observe(parent);
    setPlot(created);
    return () => {
      observer.disconnect();
      created.destroy();
    };
  }, [linesJson, scale, palette]);
  useEffect(() => {
    // After a change of lines, the new plot arrives with the next render.
    if (plot?.series.length === data.length) plot.setData(data);
  }, [plot, data]);
  const labels = lines.map(({ label, tone }, index) => {
    const value = data[index + 1]?.at(cursor);
    return [tone, `${label} ${typeof value === "number" ? scale.format(value) : "–"}`];
  });
  const peak = Math.max(0, ...(data[1] ?? []).map(Number));
  return (
    <Card title={title} tools={<Legend labels={Object.fromEntries(labels)} />}>
      <div
        className="chart"
        ref={element}
        role="img"
        aria-label={`${title} over time, with a peak of ${scale.format(peak)}`}
      />
    </Card>
  );
}

function toOptions(
  lines: readonly Line[],
  { format, floor, steps }: Scale,
  palette: Palette,
): Omit<Plot.Options, "width" | "height"> {
  const axis = { stroke: palette.muted, font: `11px ${palette.font}`, ticks: { show: false } };
  const series = lines.map(
    ({ tone, isThreshold }): Plot.Series => ({
      stroke: palette[tone],
      width: 1.5,
      points: { show: false },
      ...(isThreshold ? { dash: [5, 4] } : { fill: palette[tone].replace(")", ", 0.12)") }),
    }),
  );
  return {
    ms: 1,
    legend: { show: false },
    cursor: { y: false, drag: { x: false } },
    scales: { y: { range: (_plot, _min, max) => [0, Math.max(floor, max * 1.1)] } },
    series: [{}, ...series],
    axes: [
      {
        ...axis,
        size: 26,
        space: 80,
        grid: { show: false },
        values: (_plot, times, _axis, _space, stepMs) =>
          times.map((time) => (stepMs < 60_000 ? clock : shortClock).format(time)),
      },
      {
        ...axis,
        size: 66,
        space: 24,
        incrs: steps,
        grid: { stroke: palette.line, width: 1 },
        values: (_plot, values) => values.map(format),
      },
    ],
  };
}
