# dump      writes the database to standard output
# rehearse  loads standard input into a scratch server in this container
# restore   loads standard input into the live database, in one transaction
set -eu

PGPASSWORD=$(cat /run/secrets/app-password)
export PGPASSWORD

load() { pg_restore --dbname notes --clean --if-exists --single-transaction; }

case ${1-} in
  # restic can deduplicate only an uncompressed dump.
  dump) pg_dump --format custom --compress 0 ;;
  rehearse)
    export PGHOST=/tmp PGDATA=/tmp/scratch
    initdb --username notes --auth trust --encoding UTF8 --no-sync
    pg_ctl start --log /tmp/scratch.log --options "-k /tmp -h ''"
    createdb notes
    load
    ;;
  restore) load ;;
  *) echo "usage: sh backup.sh dump|rehearse|restore" >&2; exit 2 ;;
esac
