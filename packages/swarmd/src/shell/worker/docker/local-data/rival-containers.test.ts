import { taskMarkers } from "@swarmkit/spec/labels";
import { expect, test } from "vitest";
import { aTask } from "../../../../testing/builders.ts";
import { checkNoRival } from "./rival-containers.ts";

const target = "/var/lib/postgresql/data";
const volume = { Name: "pg", Source: "/var/lib/docker/volumes/pg/_data" };
const subpath = (Subpath) => ({ Mounts: [{ Target: target, VolumeOptions: { Subpath } }] });

function aContainer(Id, given) {
  const {
    image = "postgres:17",
    line = "postgres",
    mount,
    HostConfig = {},
    Running = true,
  } = given;
  return {
    Id,
    Image: image,
    Config: { Image: image },
    Path: "docker-entrypoint.sh",
    Args: line.split(" "),
    HostConfig,
    State: { Running },
    Mounts: [{ Source: "/srv/pg", Destination: target, RW: true, ...mount }],
  };
}

async function waits(other, own = {}, roles: string | null = "") {
  const info = aContainer("other", other);
  const listed = { Id: "other", Names: ["/app-db-1"], State: "running", Mounts: info.Mounts };
  const engine = {
    listContainers: async () => [listed],
    listMounting: async () => [listed],
    findContainer: async () => info,
    findImage: async () => ({ Config: { Cmd: ["postgres"] } }),
  };
  const labels = roles === null ? {} : { [taskMarkers.keepsVolumes]: roles };
  const task = aTask({ annotations: { labels } });
  const container = aContainer("own", { line: "postgres -c max_connections=50", ...own });
  return await checkNoRival(engine, task, container, new AbortController().signal).then(
    () => false,
    (error) => {
      expect(error.message).toContain("waiting for container app-db-1 to stop");
      return true;
    },
  );
}

test.each([
  [{}],
  [{ image: "postgres:16@sha256:ab" }],
  [{ image: "postgis/postgis:17-3.5" }],
  [{ image: "app-db", line: "-c fsync=off" }],
  [{ line: "sh -c exec /usr/bin/postgres" }],
  [{ mount: { Source: "/srv/pg/17", Destination: "/data" } }],
  [{ mount: { Source: "/srv/pg/" } }, { mount: { Source: "/srv/pg/17" } }],
  [{ mount: volume }, { mount: volume }],
  [{ mount: { Source: volume.Source } }, { mount: volume }],
  [
    { image: "app:1", line: "serve", mount: { Destination: "/d" } },
    { image: "app:2", line: "serve" },
  ],
])("a protected task waits for %j", async (other, own = {}) => {
  expect(await waits(other, own)).toBe(true);
});

test.each([
  [{ line: "pg_dump -U postgres" }],
  [{ line: "psql postgres" }],
  [{ image: "redis", line: "redis-server" }],
  [{ Running: false }],
  [{ mount: { RW: false } }],
  [{ mount: { Source: "/srv/pg2" } }],
  [{ mount: { Destination: "/etc/certs" } }, { mount: { Destination: "/etc/certs" } }],
  [
    { mount: volume, HostConfig: subpath("a") },
    { mount: volume, HostConfig: subpath("b") },
  ],
  [
    { image: "app", line: "--role=web" },
    { image: "app", line: "serve --role=worker" },
  ],
])("a protected task starts beside %j", async (other, own = {}) => {
  expect(await waits(other, own)).toBe(false);
});

test.each([null, `${target}=shared`])(
  "roles %j leave only the identical command",
  async (roles) => {
    expect(await waits({}, {}, roles)).toBe(false);
    expect(await waits({}, { line: "postgres" }, roles)).toBe(true);
  },
);
