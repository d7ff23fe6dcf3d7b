import { listParents } from "@swarmkit/spec/directories";
import { expect, test } from "vitest";
import { groupChanges, looksLikeData } from "./own-files.ts";

/** `+PATH` is added, `-PATH` deleted, and any other path modified, as are their parents. */
function group(text: string): Record<string, readonly string[]> {
  const own = text.split(" ").map((it) => ({
    Path: it.replace(/^[+-]/, ""),
    Kind: "/+-".indexOf(it.charAt(0)),
  }));
  const parents = own.flatMap(({ Path }) => listParents(Path)).map((Path) => ({ Path, Kind: 0 }));
  const changes = new Map([...parents, ...own].map((it) => [it.Path, it]));
  return Object.fromEntries(groupChanges([...changes.values()], ["/app/uploads"]));
}

test.each([
  ["+/tmp/a +/run/nginx.pid +/var/cache/nginx/x +/var/log/a.log +/app/.bash_history", {}],
  ["+/app/uploads +/app/__pycache__/a.pyc +/app/.npm/x -/app/old", {}],
  ["+/app/db/a.db +/app/db/a.lock", { "/app/db": ["/app/db/a.db", "/app/db/a.lock"] }],
  ["+/data +/data/a +/data/a/b +/data/c +/data/c/d", { "/data": ["/data/a/b", "/data/c/d"] }],
  ["/app/state.json +/app/db/a", { "/app": ["/app/state.json", "/app/db/a"] }],
  ["+/dump.rdb +/tmp/a /etc/a.conf", { "/": ["/dump.rdb"], "/etc": ["/etc/a.conf"] }],
])("the changes %s are kept as %j", (changes, expected) => {
  expect(group(changes)).toEqual(expected);
});

test.each([
  ["/app/db", 1, true],
  ["/etc/nginx/conf.d", 2000, false],
  ["/usr/local/etc/php", 2000, false],
  ["/etc/pihole", 2 ** 24, true],
])("%s with %i bytes counts as data: %s", (directory, bytes, expected) => {
  expect(looksLikeData(directory, bytes)).toBe(expected);
});
