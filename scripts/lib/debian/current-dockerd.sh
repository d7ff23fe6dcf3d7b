#!/bin/sh
# Runs an extracted dockerd with the defaults of Docker 29: images in containerd's store, a separate containerd whose
# data lies outside the engine's data root, and a minimum API version. dockerd keeps this script's PID.
engine=${0%/*}/../libexec/dockerd
previous=
for word; do
  case $previous in
    --data-root) data=$word ;;
    --exec-root) state=$word/containerd ;;
  esac
  previous=$word
done
[ -n "$data" ] && [ -n "$state" ] || exec "$engine" "$@"

socket=$state/containerd.sock
if ! kill -0 "$(cat "$state/pid" 2> /dev/null)" 2> /dev/null; then
  mkdir -p "$state" && rm -f "$socket"
  printf 'version = 3\ndisabled_plugins = ["io.containerd.grpc.v1.cri", "io.containerd.cri.v1.images", "io.containerd.cri.v1.runtime"]\n' > "$state/containerd.toml"
  # In a PID namespace, containerd outlives dockerd as on a real host. Elsewhere nothing would stop it.
  [ "$PPID" -le 1 ] && signal=clear || signal=TERM
  setpriv --pdeathsig "$signal" containerd --config "$state/containerd.toml" --log-level warn \
    --address "$socket" --root "${data%/*}/containerd" --state "$state/daemon" &
  echo $! > "$state/pid"
  # dockerd would wait a second before it tries again.
  while [ ! -S "$socket" ] && kill -0 $!; do sleep 0.02; done
fi

# dockerd refuses features that come from both a flag and its file.
grep -Eqs '"features"|storage-driver|userns-remap' /etc/docker/daemon.json ||
  set -- "$@" --feature containerd-snapshotter=true
DOCKER_MIN_API_VERSION=1.44 exec "$engine" --containerd "$socket" "$@"
