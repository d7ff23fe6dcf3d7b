// Redis keeps its latest keys only in memory, so it must write them before a backup reads its files.

import type { TaskSpec } from "@swarmkit/proto/types";
import { findRedisFlag, savesSnapshots } from "../local-data/server-directory.ts";
import { listMembers } from "../pods/members.ts";

export interface RedisSave {
  readonly words: readonly string[];
  /** The command's standard input. The engine's events would show a password among its arguments. */
  readonly input: string;
}

/** BGSAVE does not block the clients. One that is in progress may have begun before the backup, so a new one follows it. */
const script = String.raw`
fail() { echo "$*" >&2; exit 1; }
IFS= read -r port; IFS= read -r password; IFS= read -r file
cli=$(command -v redis-cli || command -v valkey-cli) || fail "the image has no redis-cli"
setting() { sed -n "s/^[[:space:]]*$1[[:space:]]*//p" "$file" 2> /dev/null | tail -n 1 | tr -d '\r"'; }
[ -n "$port" ] || port=$(setting port)
[ -n "$port" ] || port=6379
ask() { "$cli" -p "$port" "$@" < /dev/null 2> /dev/null | tr -d '\r'; }
for secret in "$REDISCLI_AUTH" "$password" "$REDIS_PASSWORD" "$(setting requirepass)"; do
  [ -z "$secret" ] || export REDISCLI_AUTH="$secret"
  [ "$(ask ping)" != PONG ] || break
done
has() { case $(ask info persistence) in *"$1"*) ;; *) false ;; esac; }
await() { while has rdb_bgsave_in_progress:1; do sleep 0.2 || sleep 1; done; }
has aof_enabled:1 && exit 0
has aof_enabled:0 || fail "redis-cli cannot reach it; set REDISCLI_AUTH to its password"
[ "$(ask config get save)" != save ] || exit 0
await
case $(ask bgsave) in *started* | *"already in progress"*) ;; *) fail "it has refused BGSAVE" ;; esac
await
has rdb_last_bgsave_status:ok || fail "BGSAVE has failed"`;

/** Returns undefined for any other program, and for a Redis whose files are always current or never written. */
export function planRedisSave(task: TaskSpec): RedisSave | undefined {
  if (!savesSnapshots(task)) return undefined;
  const { args = [], command = [] } = listMembers(task)[0].spec.container ?? {};
  const [file = ""] = /[^\s"']+\.conf\b/.exec([...command, ...args].join(" ")) ?? [];
  const lines = [findRedisFlag(task, "port"), findRedisFlag(task, "requirepass"), file];
  return { words: ["sh", "-c", script], input: `${lines.join("\n")}\n` };
}
