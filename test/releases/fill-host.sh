# Makes a release store every file format. record-host.ts runs this on a test host that has the release installed, and
# names the steps that the release supports. The sample is collected in /sample.
set -eux
image=swarmkit-test:latest
mkdir -p /sample /srv/project
cd /srv/project

await() { timeout 240 sh -c "until { $1; } >/dev/null 2>&1; do sleep 1; done"; }
create() { swarmctl service create --no-resolve-image --update-monitor 1ms --stop-grace-period 1s --name "$@"; }
deploy="swarmctl stack deploy --resolve-image never -c"

users() {
  swarmctl user add ci --role deployer --stack shop >/sample/credential
  swarmctl context create ci --credential-file /sample/credential
  swarmctl --context ci config create --label com.docker.stack.namespace=shop shop_conf /etc/hostname
  if swarmctl --context ci config create refused /etc/hostname; then exit 1; fi
  await 'grep refused /var/lib/swarmd/audit/*/failures*'
}

# Two workers fall silent together, which is an outage.
processes() {
  token=$(swarmctl cluster inspect default | grep -om1 'SWMTKN-[-a-z0-9]*')
  for name in worker-1 worker-2; do
    systemd-run --unit $name swarmd --state-dir /srv/$name --listen-control-api /run/$name.sock \
      --hostname $name --executor process --join-addr "$ADDRESS:4242" --join-token "$token"
    await "swarmctl node ls | grep '$name.*READY'"
  done
  create plain --constraint node.hostname==worker-1 none sh -c 'echo output; exec sleep 9999'
  await 'swarmctl service logs plain | grep output'
  swarmctl node pause worker-1
  swarmctl node pause worker-2
  systemctl kill --signal KILL worker-1 worker-2
}

pod() {
  cat >shop.yaml <<END
services:
  app:
    image: $image
    command: sh -c 'echo main | tee /data/file; exec sleep 9999'
    stop_grace_period: 1s
    volumes: [data:/data]
    networks: { default: { ipv4_address: 10.77.0.9 } }
    pre_start: [{ command: echo init }]
    post_start: [{ command: "true" }]
  side:
    image: $image
    command: sh -c 'echo side >&2; exec sleep 9999'
    stop_grace_period: 1s
    network_mode: service:app
volumes: { data: {} }
networks: { default: { ipam: { config: [{ subnet: 10.77.0.0/24 }] } } }
END
  swarmctl cluster update default --task-history-limit 1 --log-retention 1000h
  $deploy shop.yaml shop
  swarmctl service update --force shop_app
  await 'ls /var/lib/swarmd/worker/logs/*.side.*.gz && ls /var/lib/swarmd/worker/logs/*.app.*.gz'
  swarmctl cluster update default --task-history-limit 5
  create removed $image sh -c 'echo removed; exec sleep 9999'
  swarmctl service rm removed
  await 'zgrep removed /var/lib/swarmd/worker/logs/*.gz'
}

lan() {
  swarmctl network create -d macvlan -o parent=eth0 --attachable --subnet 198.51.100.0/24 lan
  docker -H unix:///run/swarm-api.sock run -d --name standalone --network lan $image
}

backups() {
  swarmctl backup enable /sample/repository --output /sample/recovery-kit.txt
  saved="--sticky-volumes --backup-verify=never --backup-method"
  sql="CREATE TABLE notes AS SELECT 'saved' AS note"
  # The file contains the word Linux.
  password=/proc/sys/kernel/ostype
  create postgres $saved postgres --volume postgres:/var/lib/postgresql/data \
    -e POSTGRES_USER=shop -e POSTGRES_PASSWORD_FILE=$password "$POSTGRES_IMAGE"
  create mariadb $saved mariadb --volume mariadb:/var/lib/mysql \
    -e MARIADB_DATABASE=shop -e MARIADB_ROOT_PASSWORD_FILE=$password "$MARIADB_IMAGE"
  create large $saved live --volume large:/data $image
  swarmctl task exec large.1 sh -c 'yes | head -c 70000000 >/data/large; ln -s large /data/link; chown 7:8 /data/large'
  await 'swarmctl task exec postgres.1 pg_isready -h 127.0.0.1'
  await "swarmctl task exec mariadb.1 mariadb --defaults-file=/var/lib/mysql/.my-healthcheck.cnf -h 127.0.0.1 -e 'DO 0'"
  swarmctl task exec postgres.1 psql -U shop -c "$sql"
  swarmctl task exec mariadb.1 mariadb -pLinux -e "$sql" shop
  mkdir /srv/share
  echo shared >/srv/share/file
  create shared $saved live --replicas 2 --volume /srv/share:/data $image
  for name in postgres mariadb large shared; do swarmctl backup run $name; done
  # A backup gets a warning only if it meets a file that has just been renamed.
  create renaming $saved live --volume renaming:/data $image \
    sh -c 'cd /data; touch $(seq 200); n=1; while mv $n $((n + 200)); do n=$((n + 1)); done'
  await 'swarmctl backup run --force renaming; swarmctl backup ls renaming | grep "may lack files"'
  swarmctl backup disable
  swarmctl service rm postgres mariadb large shared renaming
  RESTIC_PASSWORD='later password' swarmctl backup enable /srv/repository --output /srv/recovery-kit.txt
  swarmctl backup disable
}

# The second deployment is killed while its update of web waits for db.
interruption() {
  cat >halted.yaml <<END
services:
  db:
    image: $image
    stop_grace_period: 1s
    healthcheck: { test: "\$CHECK", interval: 3s, start_period: 1h }
  web:
    image: $image
    environment: [CHECK]
    depends_on: { db: { condition: service_healthy } }
END
  CHECK=true $deploy halted.yaml halted
  CHECK=false $deploy halted.yaml halted &
  await 'swarmctl stack history halted | grep ^2'
  await "swarmctl service inspect --format json halted_db | grep '\"false\"'"
  kill -KILL $!
}

fencing() {
  create fenced --stop-after 5m "$PULLED_IMAGE"
}

floating_ip() {
  swarmctl cluster update --floating-ip "${ADDRESS%.*}.200"
  await 'ip address | grep sk-float'
}

# Each service has its own policy, because safe defaults would change what the other steps store.
protection() {
  create pledged --volume /data $image sh -c 'echo pledged >/data/file; exec sleep 9999'
  swarmctl service update --protect-data pledged
  await 'ls /var/lib/docker/volumes/*/swarmkit-pledge.json'
  mkdir /srv/noted
  create noted --protect-data --volume noted:/data --volume /srv/noted:/files $image \
    sh -c 'echo noted | tee /data/file /files/file; exec sleep 9999'
  swarmctl service update --force noted
  await 'ls /var/lib/docker/volumes/noted/swarmkit-files.json /var/lib/swarmd/worker/directories/*'
}

# The stack never becomes healthy, so the project stays suspended.
adoption() {
  label=com.docker.compose
  docker network create -d bridge --label $label.project=old --label $label.network=default old_default
  docker volume create --label $label.project=old --label $label.volume=data old_data
  docker run -d --name custom --restart always --pids-limit 99 --stop-timeout 1 --network old_default --network-alias db \
    -v old_data:/data -l $label.project=old -l $label.service=db -l $label.oneoff=False -l $label.container-number=1 \
    -l $label.config-hash=test $image
  cat >old.yaml <<END
services:
  db:
    image: $image
    container_name: custom
    volumes: [data:/data]
    healthcheck: { test: "false", start_period: 1h }
  web:
    image: $image
    depends_on: { db: { condition: service_healthy } }
volumes: { data: {} }
END
  $deploy old.yaml --adopt old >/srv/adoption.log 2>&1 &
  await 'docker ps | grep old_db.1'
}

save_files() {
  for id in $(docker ps -aq); do docker inspect -f '{{json .}}' "$id"; done >/sample/containers.jsonl
  systemctl kill --kill-who main --signal STOP swarmd
  find -L /etc/swarmkit ~/.config/swarmkit /var/lib/swarmd/audit /var/lib/swarmd/worker /srv/worker-1/worker \
    /dev/shm/swarmkit-* /run/docker/plugins/swarmkit-dns $(find /run -maxdepth 1 -name 'swarmkit-vrrp-*') \
    /var/lib/docker/volumes/*/swarmkit-* \
    $(find /var/lib/docker/volumes -maxdepth 3 -name '.swarmkit-*' -o -name swarmkit-placeholder.txt) -type f >/srv/files
  tar -ch -T /srv/files -f /srv/files.tar
  tar -xf /srv/files.tar -C /sample
  systemctl kill --kill-who main --signal CONT swarmd
}

faults() {
  systemctl kill --kill-who main --signal STOP docker.service
  await 'swarmctl node inspect --format json test-host | grep swarmkit.ts.fault'
  await 'swarmctl node ls | grep "worker-1.*DOWN"'
  await 'swarmctl stack history halted | grep interrupted'
}

for step; do "$step"; done
swarmctl cluster snapshot save /sample/backup
