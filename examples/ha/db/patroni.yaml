scope: notes

# Do not use etcd3 with Patroni 3.0.2: a primary that returns from a partition can overwrite its successor's lock, which
# loses acknowledged writes. With the v2 API, the lock is renewed by compare-and-swap.
etcd:
  hosts: [etcd-1:2379, etcd-2:2379, etcd-3:2379]

restapi:
  listen: 0.0.0.0:8008

postgresql:
  listen: 0.0.0.0:5432
  data_dir: /data/postgres
  pgpass: /tmp/pgpass
  use_unix_socket: true
  use_pg_rewind: true
  parameters:
    unix_socket_directories: /tmp
    # Commits wait for a lost synchronous standby until the primary gives up on it.
    wal_sender_timeout: 10s
    wal_receiver_timeout: 10s
    # A host that stays down must not fill the primary's disk.
    max_slot_wal_keep_size: 4GB
    # Frees the connections and locks of clients on a lost host.
    tcp_keepalives_idle: 10
    tcp_keepalives_interval: 5
    tcp_user_timeout: 20s
  pg_hba:
    - local all postgres peer
    - host all all all scram-sha-256
    - host replication patroni all scram-sha-256

# Applies only to a new cluster. Later, use 'sh patroni.sh edit-config'.
bootstrap:
  initdb: [data-checksums, encoding: UTF8]
  post_bootstrap: psql --set ON_ERROR_STOP=1 --file /app/bootstrap.sql
  dcs:
    # A lost primary is replaced after ttl seconds, which must be at least loop_wait + 2 * retry_timeout.
    ttl: 20
    loop_wait: 2
    retry_timeout: 9
    # A commit is acknowledged only when two hosts have it, even if that means waiting for a standby.
    synchronous_mode: true
    synchronous_mode_strict: true
