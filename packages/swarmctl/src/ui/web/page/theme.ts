// The light or dark theme. It follows the system until the user chooses the other one.
import { useSyncExternalStore } from "react";

const storageKey = "swarmkit-theme";
const prefersDark = matchMedia("(prefers-color-scheme: dark)");
const listeners = new Set<() => void>();
const colorNames = [
  "raised",
  "line",
  "text",
  "muted",
  "ok",
  "busy",
  "warning",
  "error",
  "idle",
] as const;

/** The design tokens as plain values, because a canvas cannot use CSS variables. */
export type Palette = Readonly<Record<(typeof colorNames)[number] | "font", string>>;

let palette: Palette | undefined;

function systemTheme(): string {
  return prefersDark.matches ? "dark" : "light";
}

function applyTheme(): void {
  document.documentElement.dataset["theme"] = localStorage.getItem(storageKey) ?? systemTheme();
  palette = undefined;
  for (const listener of listeners) listener();
}

export function startTheme(): void {
  applyTheme();
  prefersDark.addEventListener("change", applyTheme);
}

export function toggleTheme(): void {
  const next = document.documentElement.dataset["theme"] === "dark" ? "light" : "dark";
  if (next === systemTheme()) localStorage.removeItem(storageKey);
  else localStorage.setItem(storageKey, next);
  applyTheme();
}

function readPalette(): Palette {
  if (palette !== undefined) return palette;
  const probe = document.body.appendChild(document.createElement("span"));
  const colors = colorNames.map((name) => {
    probe.style.color = `var(--${name})`;
    return [name, getComputedStyle(probe).color];
  });
  palette = { ...Object.fromEntries(colors), font: getComputedStyle(probe).fontFamily } as Palette;
  probe.remove();
  return palette;
}

function subscribe(listener: () => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

export function usePalette(): Palette {
  return useSyncExternalStore(subscribe, readPalette);
}
