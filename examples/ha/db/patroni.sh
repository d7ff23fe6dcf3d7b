# Starts Patroni, which cannot read passwords from files. With arguments, runs patronictl instead.
set -aeu

PATRONI_SUPERUSER_PASSWORD=$(cat /run/secrets/postgres-password)
PATRONI_REPLICATION_PASSWORD=$(cat /run/secrets/patroni-password)
PATRONI_RESTAPI_PASSWORD=$PATRONI_REPLICATION_PASSWORD
PATRONI_SUPERUSER_USERNAME=postgres
PATRONI_REPLICATION_USERNAME=patroni
PATRONI_RESTAPI_USERNAME=patroni
PATRONI_POSTGRESQL_CONNECT_ADDRESS=$PATRONI_NAME:5432
PATRONI_RESTAPI_CONNECT_ADDRESS=$PATRONI_NAME:8008

[ $# = 0 ] || exec patronictl --config-file patroni.yaml "$@"
# After a power loss, this file names a process ID that the new container may use for something else.
rm -f /data/postgres/postmaster.pid
exec patroni patroni.yaml
