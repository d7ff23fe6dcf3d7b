export type Compose = typeof import("./compose.ts");

export function loadCompose(): Promise<Compose> {
  return import("./compose.ts");
}
