// A service follows a volume only if it mounts it by name.
import { expect, test } from "vitest";
import { AnonymousWorld } from "./anonymous-world.ts";

const directory = "/var/lib/docker/volumes/data/_data";

test.each([
  [`--bind ${directory}:/d:ro`, 1],
  [`--bind ${directory}/logs:/d`, 1],
  ["--bind /mnt/docker/volumes/data/_data:/d:ro", 1],
  ["--bind /srv/volumes/app/_data:/d:ro", 0],
  ["--bind /var/lib/docker/volumes:/d:ro --mode global", 0],
  ["--bind /var/lib/docker:/d:ro --mode global", 0],
  [`--bind ${directory}:/d:ro --protect-data=false`, 0],
  ["--volume data:/d:ro", 0],
])("a service with %s exits with %i", async (flags, code) => {
  const world = new AnonymousWorld();
  await world.ctl(
    "cluster update --defaults safe",
    "service create --name db --volume data:/a box",
  );
  const line = `service create --detach --name reader ${flags} shipper`;
  const { exitCode, stderr } = await world.run({ line });
  expect([exitCode, stderr.includes("data by its name")], stderr).toEqual([code, code === 1]);
  if (code === 1) await world.ctl(`--accept-risk split:reader:/d ${line}`);
  await world.ctl("service update --detach --env-add A=1 reader");
});
