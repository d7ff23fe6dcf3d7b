// The application's images, its Compose file, and the changes from one release to the next.
import { collectPrograms } from "../../lib/images/program-image.ts";
import { type ImportOptions, listTestImageFiles } from "../../lib/images/test-image.ts";

export const kinds = ["rename", "change of mode", "port handover", "plain release"] as const;
export type Kind = (typeof kinds)[number];

interface WebService {
  readonly name: string;
  readonly version: number;
  readonly isGlobal: boolean;
}

export interface Release {
  readonly database: string;
  /** The service with the port and the route. */
  readonly active: WebService;
  readonly standby: WebService;
}

const queryScript = `#!/bin/sh
printf '%s\\r\\nQUIT\\r\\n' "$*" | nc -w 1 db 6379
`;
const valueScript = `#!/bin/sh
printf 'Content-Type: text/plain\\r\\n\\r\\n'
exec query GET value
`;

export async function buildImages(): Promise<readonly ImportOptions[]> {
  const scripts = Object.entries({
    "bin/query": queryScript,
    "www/cgi-bin/value": valueScript,
  }).map(([path, text]) => ({ type: "file", path, data: Buffer.from(text), mode: 0o755 }) as const);
  const programs = { "/redis-server": "/usr/bin/redis-server" };
  return [
    {
      name: "app:1",
      entries: [...(await listTestImageFiles("app:1")), ...scripts],
      changes: ['CMD ["web"]'],
    },
    { name: "redis:1", entries: await collectPrograms({ programs }) },
  ];
}

export function firstRelease(isGlobal: boolean): Release {
  return {
    database: "db",
    active: { name: "blue", version: 1, isGlobal },
    standby: { name: "green", version: 1, isGlobal: false },
  };
}

/** Every kind also has a new version, so that it runs the hook and takes several requests. */
export function nextRelease(old: Release, kind: Kind): Release {
  const version = old.active.version + 1;
  const active = { ...old.active, version };
  switch (kind) {
    case "rename":
      return {
        ...old,
        database: old.database === "db" ? "store" : "db",
        active: { ...active, name: `web${version}` },
      };
    case "change of mode":
      return { ...old, active: { ...active, isGlobal: !active.isGlobal } };
    case "port handover":
      return { ...old, active: { ...old.standby, version }, standby: old.active };
    case "plain release":
      return { ...old, active };
  }
}

/** Returns each service's name and environment, sorted. */
export function listVersions({ active, database, standby }: Release): readonly string[] {
  const services = [active, standby, { name: "worker", version: active.version }];
  return [database, ...services.map(({ name, version }) => `${name} VERSION=${version}`)].sort();
}

export function toCompose(
  { active, database, standby }: Release,
  port: number,
  host: string,
): string {
  const toWeb = ({ isGlobal, version }: WebService, labels: string): string => `
    image: app:1
    environment: [VERSION=${version}]
    depends_on: { worker: { condition: service_healthy } }
    deploy:
      ${isGlobal ? "mode: global" : "replicas: 2"}
      update_config: { order: start-first, monitor: 1s }
      labels: [${labels}]`;
  return `
services:
  ${database}:
    image: redis:1
    command: /redis-server --dir /data --appendonly yes --protected-mode no
    volumes: ["data:/data"]
    networks: { default: { aliases: [db, store] } }
    deploy: { labels: [swarmkit.ts.sticky-volumes=true] }
  worker:
    image: app:1
    environment: [VERSION=${active.version}]
    depends_on: { ${database}: { condition: service_healthy } }
    x-pre_deploy: { command: [sh, -c, "until query INCR schema | grep ^:; do sleep 0.2; done"] }
    deploy: { update_config: { monitor: 1s } }
  ${standby.name}: ${toWeb(standby, "")}
  ${active.name}: ${toWeb(active, `"swarmkit.ts.routes=${host}:80"`)}
    ports: ["${port}:80"]
volumes:
  data:
`;
}
