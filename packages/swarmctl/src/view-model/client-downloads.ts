// Where the team's web server offers its own swarmctl, and how people install it.

export const clientPaths = {
  linux: "/swarmctl",
  npm: "/swarmctl.tgz",
  windows: "/swarmctl-windows.tgz",
} as const;

export type ClientKind = keyof typeof clientPaths;

export function formatInstallCommands(origin: string): Readonly<Record<ClientKind, string>> {
  const { linux, npm, windows } = clientPaths;
  return {
    linux: `curl -fsSLO ${origin}${linux} && sudo install swarmctl /usr/local/bin/`,
    npm: `npm install --global ${origin}${npm}`,
    windows: `npm install --global ${origin}${windows}`,
  };
}

export function describeDownload(origin: string): string {
  return `Download swarmctl for Linux from ${origin}${clientPaths.linux}. The page at ${origin} has the commands for all systems.`;
}
