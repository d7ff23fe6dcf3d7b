// The POSIX shell scripts of the database presets, which run in the official images. Passwords stay in the environment.
// A restore script runs only in a new server, and must keep loading the dumps of earlier releases.
// docs/inside/backups.md explains the steps.
import type { BackupPreset } from "../policies/backup-policies.ts";

const startSecondsMax = 300;

/** Starts a script's warning, which has three lines: the manager keeps that many, so the tools' own notices drop out. */
const warningMark = "[preset] ";

export function findPresetWarning(errorOutput: string): string {
  return errorOutput.split(warningMark)[1] ?? "";
}

/** An entrypoint initializes the data with a temporary server, which is not process 1 and does not listen on TCP. */
const common = String.raw`
set -ef
fail() { echo "$*" >&2; exit 1; }
warn() {
  [ -n "$2" ] || return 0
  list=$(printf %.250s "$2")
  [ "$list" = "$2" ] || list="$list..."
  printf '%s\n' "${warningMark}$1:" "$list;" "$3" >&2
}
setting() {
  for name; do
    eval "value=\$$name file=\$$name""_FILE"
    [ -n "$value" ] || [ -z "$file" ] || value=$(cat "$file") || exit
    [ -z "$value" ] || break
  done
  printf %s "$value"
}
server_is_init() { case $(cat /proc/1/comm) in postgres | mariadbd | mysqld) ;; *) false ;; esac; }
await_server() {
  deadline=$(($(date +%s) + ${startSecondsMax}))
  until is_ready < /dev/null > /dev/null 2>&1; do
    [ "$(date +%s)" -lt $deadline ] || fail "the server is not ready after ${startSecondsMax} seconds"
    sleep 1
  done
}`;

const dumpRemedy = "choose another backup method";

function adviseOnLoad(program: string): string {
  return `the backup is a dump of ${program}, so restore it into a service that runs that server`;
}

/** `remedy` is for an image of another program. */
const postgres = (remedy: string): string => `${common}
command -v pg_dumpall > /dev/null || fail "the image has no pg_dumpall; ${remedy}"
PGUSER=$(setting POSTGRES_USER)
[ -n "$PGUSER" ] || PGUSER=postgres
PGPASSWORD=$(setting POSTGRES_PASSWORD PGPASSWORD)
unset PGHOST PGHOSTADDR PGSERVICE PGDATABASE PGCLIENTENCODING
export PGUSER PGPASSWORD PGHOST PGPORT
export PGOPTIONS='-c statement_timeout=0 -c default_transaction_read_only=off -c client_min_messages=error'
sql() { psql -XqAtw -v ON_ERROR_STOP=1 -v VERBOSITY=terse "$@"; }
is_ready() {
  if [ -r "$PGDATA/postmaster.pid" ]; then
    { read -r _; read -r _; read -r _; read -r PGPORT; read -r PGHOST; } < "$PGDATA/postmaster.pid"
  fi
  { server_is_init || pg_isready -d template1 -h 127.0.0.1; } && pg_isready -d template1
}
await_server`;

const postgresDump = String.raw`${postgres(dumpRemedy)}
query="SELECT string_agg(regexp_replace(datname, '[[:cntrl:]]', '?', 'g'), ', ' ORDER BY datname)
  FROM pg_database WHERE NOT datallowconn AND datname <> 'template0'"
omitted=$(sql -d postgres -c "$query" 2> /dev/null || sql -d template1 -c "$query")
[ -z "$omitted" ] || printf '%s\n' "-- Omitted: $omitted"
pg_dumpall --no-password --clean --if-exists --no-tablespaces
warn "databases that do not allow connections are not in the backup, and a restore removes them" "$omitted" \
  "allow connections, or use --backup-method pause"`;

const postgresRestore = String.raw`${postgres(adviseOnLoad("PostgreSQL"))}
sql -d template1 -c 'CREATE DATABASE swarmkit_restore TEMPLATE template0'
export PGDATABASE=swarmkit_restore
printf %s "
ALTER ROLE CURRENT_USER RESET ALL;
SELECT format('ALTER DATABASE %I IS_TEMPLATE false ALLOW_CONNECTIONS false', datname),
  format('SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datid = %s', oid),
  format('DROP DATABASE %I', datname)
  FROM pg_database WHERE datname NOT IN ('template0', current_database()) \gexec
SELECT format('DROP TABLESPACE %I', spcname) FROM pg_tablespace WHERE spcname !~ '^pg_' \gexec
SELECT format(step, rolname)
  FROM unnest(ARRAY['REASSIGN OWNED BY %I TO CURRENT_USER', 'DROP OWNED BY %I', 'DROP ROLE %I'])
  WITH ORDINALITY AS steps (step, place), pg_roles
  WHERE rolname !~ '^pg_' AND rolname <> current_user ORDER BY place \gexec
CREATE DATABASE template1 TEMPLATE template0 IS_TEMPLATE true;
CREATE DATABASE postgres TEMPLATE template0 ALLOW_CONNECTIONS false;" | sql
self=$(sql -c 'SELECT quote_ident(current_user)')
{
  while IFS= read -r line; do
    case $line in
      '-- Omitted: '*) warn "databases that are not in the backup" "${"$"}{line#*: }" "they did not allow connections" ;;
      "DROP ROLE IF EXISTS $self;" | "CREATE ROLE $self;") ;;
      "ALTER ROLE $self WITH "*) [ -n "$PGPASSWORD" ] || printf '%s\n' "$line"; break ;;
      '\connect '*) printf '%s\n' "$line"; break ;;
      *) printf '%s\n' "$line" ;;
    esac
  done
  cat || echo '; the input is incomplete;'
} | sql > /dev/null
printf %s "
DROP DATABASE swarmkit_restore;
SELECT 'DROP DATABASE postgres' FROM pg_database WHERE datname = 'postgres' AND NOT datallowconn \gexec
CHECKPOINT;" | sql -d template1`;

/** With one of these variables, nothing in the container has the root password of a new server. */
export const hiddenPasswordVariables: readonly string[] = [
  "MARIADB_RANDOM_ROOT_PASSWORD",
  "MYSQL_RANDOM_ROOT_PASSWORD",
  "MARIADB_ROOT_PASSWORD_HASH",
];

export const hiddenPasswordRemedy =
  "replace that variable with MYSQL_ROOT_PASSWORD or MYSQL_ROOT_PASSWORD_FILE, set to root's current password, or use --backup-method pause";

const mysql = (remedy: string): string => `${common}
client=$(command -v mariadb || command -v mysql) && dumper=$(command -v mariadb-dump || command -v mysqldump) ||
  fail "the image has no mariadb-dump or mysqldump; ${remedy}"
for hidden in ${hiddenPasswordVariables.join(" ")}; do
  [ -z "$(setting $hidden)" ] || fail "$hidden hides the root password; ${hiddenPasswordRemedy}"
done
MYSQL_PWD=$(setting MARIADB_ROOT_PASSWORD MYSQL_ROOT_PASSWORD MYSQL_PWD)
export MYSQL_PWD
login='-uroot -hlocalhost --protocol=socket --default-character-set=utf8mb4 --max-allowed-packet=1G'
sql() { "$client" $login --batch --raw --skip-column-names "$@"; }
is_denied() { case $(sql "$@" -e 'DO 0' 2>&1) in *'ERROR 1'*) ;; *) false ;; esac; }
is_ready() {
  if server_is_init; then sql -e 'DO 0' || is_denied
  else [ "$(sql -e 'SELECT @@skip_networking')" = 0 ] || is_denied -h127.0.0.1 --protocol=tcp
  fi
}
await_server
version=$(sql -e 'SELECT version()') ||
  fail "(MARIADB_ROOT_PASSWORD, MYSQL_ROOT_PASSWORD or their _FILE form must have root's current password)"
databases="FROM information_schema.schemata WHERE schema_name NOT LIKE '#mysql50#%'
  AND CAST(schema_name AS BINARY) NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema')"`;

const mysqlDump = `${mysql(dumpRemedy)}
root="User = 'root' AND Host = 'localhost'"
case $version in
  10.[0-3].*MariaDB*) fail "this method needs MariaDB 10.4 or later; use --backup-method pause" ;;
  *MariaDB*)
    options=--loose-dump-history
    remember="CREATE TEMPORARY TABLE kept AS SELECT * FROM global_priv
      WHERE $root OR User = 'healthcheck' AND Host IN ('localhost', '127.0.0.1', '::1')"
    reinstate='REPLACE INTO global_priv SELECT * FROM kept' ;;
  *)
    options=--set-gtid-purged=OFF
    remember="SELECT plugin, authentication_string INTO @plugin, @hash FROM user WHERE $root"
    reinstate="UPDATE user SET plugin = @plugin, authentication_string = @hash WHERE $root" ;;
esac
omitted='proc|event|(general|slow)_log|transaction_registry|.*_stats|(help|gtid|slave|ndb|replication|wsrep)_.*'
[ -n "$MARIADB_INITDB_SKIP_TZINFO$MYSQL_INITDB_SKIP_TZINFO" ] || omitted="$omitted|time_zone.*"
tables=$(sql -e "SELECT table_name FROM information_schema.tables
  WHERE table_schema = 'mysql' AND table_type = 'BASE TABLE' AND table_name NOT RLIKE '^($omitted)$'")
names=$(sql -e "SELECT schema_name $databases ORDER BY 1")
floats=$(sql -e "SELECT GROUP_CONCAT(REPLACE(CONCAT_WS('.', table_schema, table_name, column_name), CHAR(10 USING utf8mb4), '?') SEPARATOR ', ')
  FROM information_schema.columns WHERE data_type = 'float' AND numeric_scale IS NULL
  AND table_schema NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema')
  AND (table_schema, table_name) NOT IN (SELECT table_schema, table_name FROM information_schema.views) HAVING COUNT(*) > 0")
set -- "$dumper" $login $options --single-transaction --routines --events --triggers --hex-blob
IFS='\n'
echo "USE mysql; $remember;"
"$@" mysql $tables
echo "$reinstate; COMMIT; FLUSH PRIVILEGES;"
[ -z "$names" ] || "$@" --databases -- $names
warn "the backup rounds FLOAT columns to six significant digits" "$floats" "change them to DOUBLE, or use --backup-method pause"`;

const mysqlRestore = String.raw`${mysql(adviseOnLoad("MariaDB or MySQL"))}
sql -e 'SET GLOBAL event_scheduler = OFF' 2> /dev/null || true
drops=$(sql -e "SELECT CONCAT('DROP DATABASE \"', REPLACE(schema_name, '\"', '\"\"'), '\";') $databases")
sql -e "SET GLOBAL max_allowed_packet = 1073741824, GLOBAL automatic_sp_privileges = 0,
  GLOBAL log_bin_trust_function_creators = 1, SESSION foreign_key_checks = 0, SESSION sql_mode = ANSI_QUOTES; $drops"
case $("$client" --help) in *print-query-on-error*) set -- --skip-print-query-on-error ;; esac
user=$(setting MARIADB_USER MYSQL_USER)
logins=$(sql -e "SELECT CONCAT('ALTER USER IF EXISTS ', QUOTE(User), '@', QUOTE(Host),
  ' IDENTIFIED WITH ', plugin, ' AS ', QUOTE(CONVERT(authentication_string USING utf8mb4)), ';') FROM mysql.user
  WHERE authentication_string <> '' AND (User = '$user' OR User = 'root' AND Host <> 'localhost')")
sql "$@" --binary-mode --comments --init-command='SET sql_log_bin = 0, autocommit = 1'
printf '%s\n' "SET sql_log_bin = 0, sql_mode = ''; $logins" | sql --binary-mode > /dev/null 2>&1 ||
  fail "cannot give the accounts their configured passwords; load the dump with --command"
[ -z "$user" ] || [ -n "$(sql -e "SELECT 1 FROM mysql.user WHERE User = '$user'")" ] ||
  warn "the configured user is not in the backup" "$user" "create it, and grant it access"
sql -e 'FLUSH TABLES'`;

export const presetScripts: Readonly<
  Record<BackupPreset, { readonly dump: string; readonly restore: string }>
> = {
  postgres: { dump: postgresDump, restore: postgresRestore },
  mariadb: { dump: mysqlDump, restore: mysqlRestore },
  mysql: { dump: mysqlDump, restore: mysqlRestore },
};
