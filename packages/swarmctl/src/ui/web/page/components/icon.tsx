import type { Tone } from "./status.tsx";

const circle = "M3 12a9 9 0 1 0 18 0 9 9 0 1 0-18 0";

/** Outlines on a 24 by 24 grid. */
const paths = {
  overview: "M3 12h4l3-8 4 16 3-8h4",
  services: "m12 3 9 5-9 5-9-5zM3 12.5l9 5 9-5M3 17l9 5 9-5",
  stacks: "M3 3h8v8H3zM13 3h8v8h-8zM3 13h8v8H3zM13 13h8v8h-8z",
  users: "M8 8a4 4 0 1 0 8 0 4 4 0 1 0-8 0M4 21c0-8 16-8 16 0",
  audit: "M12 3 4 6v6c0 5 4 8 8 9 4-1 8-4 8-9V6zM9 12l2 2 4-4",
  nodes: "M3 4h18v7H3zM3 14h18v7H3zM7 7.5h1M7 17.5h1",
  jobs: `${circle}M12 7v5l3 2`,
  routes: `${circle}M3 12h18M12 3c-5 5-5 13 0 18 5-5 5-13 0-18`,
  volumes: "M4 6c0-4 16-4 16 0s-16 4-16 0v12c0 4 16 4 16 0V6M4 12c0 4 16 4 16 0",
  networks: "M9 3h6v6H9zM2 16h6v5H2zM16 16h6v5h-6zM12 9v3M5 16v-4h14v4",
  secrets: "M5 11h14v10H5zM8 11V7a4 4 0 0 1 8 0v4",
  configs: "M5 3h9l5 5v13H5zM9 12h6M9 16h6",
  backups: "M3 4h18v5H3zM5 9v11h14V9M10 13h4",
  events: "M9 6h12M9 12h12M9 18h12M3 6h2M3 12h2M3 18h2",
  more: "M4 12a1 1 0 1 0 2 0 1 1 0 1 0-2 0m7 0a1 1 0 1 0 2 0 1 1 0 1 0-2 0m7 0a1 1 0 1 0 2 0 1 1 0 1 0-2 0",
  alert: "M12 3 2 20h20zM12 10v4M12 17v.2",
  check: `${circle}M8 12l3 3 5-6`,
  info: `${circle}M12 11v5M12 8v.2`,
  search: "M4 11a7 7 0 1 0 14 0 7 7 0 1 0-14 0m12 5 5 5",
  console: "m4 6 6 6-6 6m9 0h7",
  theme: "M20 14A8.5 8.5 0 1 1 10 4a7 7 0 0 0 10 10",
  logout: "M10 4H4v16h6m5-13 5 5-5 5M9 12h11",
  keyboard: "M2 6h20v13H2zM6 10h1m4.5 0h1m4.5 0h1M8 15h8",
} as const;

export type IconName = keyof typeof paths;

export function Icon({ name, tone }: { name: IconName; tone?: Tone }) {
  return (
    <svg className="icon" viewBox="0 0 24 24" data-tone={tone} aria-hidden="true">
      <path d={paths[name]} />
    </svg>
  );
}
