#!/bin/sh
# What the entrypoint of the public postgres image does, for the variables that the shop sets.
set -eu
as_postgres="setpriv --reuid postgres --regid postgres --clear-groups"
install -d -o postgres -g postgres -m 700 "$PGDATA" /run/postgresql
if [ ! -s "$PGDATA/PG_VERSION" ]; then
  # MD5, because SCRAM would make each connection cost several times as much CPU.
  $as_postgres initdb --username "$POSTGRES_USER" --pwfile "$POSTGRES_PASSWORD_FILE" --auth-local trust --auth-host md5
  echo "host all all all md5" >> "$PGDATA/pg_hba.conf"
  echo "CREATE DATABASE $POSTGRES_USER" | $as_postgres postgres --single postgres
fi
exec $as_postgres postgres -c listen_addresses='*'
