# Starts etcd. A member that has lost its data cannot keep its identity, so it first replaces itself in the cluster.
set -eu

ctl() { etcdctl --endpoints etcd-1:2379,etcd-2:2379,etcd-3:2379 "$@"; }

# Only a cluster with a quorum answers a read.
if [ ! -d "$ETCD_DATA_DIR/member" ] && ctl get quorum 2> /dev/null; then
  members=$(ctl member list)
  # A member has a client URL once it has run.
  old=$(echo "$members" | grep -F "$ETCD_ADVERTISE_CLIENT_URLS" | cut -d, -f1)
  [ -z "$old" ] || ctl member remove "$old"
  ctl member list | grep -qF "$ETCD_INITIAL_ADVERTISE_PEER_URLS" ||
    ctl member add "$ETCD_NAME" --peer-urls "$ETCD_INITIAL_ADVERTISE_PEER_URLS"
  export ETCD_INITIAL_CLUSTER_STATE=existing
fi
exec etcd
