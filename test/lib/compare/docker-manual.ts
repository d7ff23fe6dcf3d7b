// The swarm commands that Docker's manual demonstrates, page by page, with our own names and test image. Each command
// is run with both docker and swarmctl. Examples that differ only in a name appear once.

/** Files in the working directory of the commands. */
export const files = {
  "api.json": '{"key": "hush"}\n',
  "shop.conf": "listen 80\n",
  "shop.env": "# of the shop\nCOLOUR=red\nGREETING=hello, you\n",
};

export interface Page {
  readonly name: string;
  /** One command per line. A trailing backslash continues the command on the next line. */
  readonly text: string;
  /** False to compare only services and not containers, because one of the swarms cannot run the tasks. */
  readonly runs?: boolean;
}

export const pages: readonly Page[] = [
  {
    name: "secret",
    text: String.raw`
printf "my secret" | docker secret create key-1 -
docker secret create api.json ./api.json
docker secret create --label env=dev -l rev=20260324 key-2 ./api.json
docker secret create --template-driver golang greeting ./shop.conf
docker secret create -d vault from-vault
docker secret create key-1 ./api.json
docker secret ls
docker secret list -q
docker secret ls --filter label=env --format "{{.ID}}: {{.Name}}"
docker secret ls -f label=env=dev --format '{{.Name}} {{.Labels}} {{.Label "rev"}}'
docker secret ls --filter label=env=live --quiet
docker secret ls --filter name=key --format "table {{.ID}}\t{{.Name}}\t{{.CreatedAt}}"
docker secret ls -f "id=$(docker secret inspect --format '{{.ID}}' key-1)" --format "{{.Name}}"
docker secret ls --format json
docker secret inspect key-2
docker secret inspect --pretty key-2
docker secret inspect --format='{{.CreatedAt}}' key-1
docker secret inspect -f '{{json .Spec}}' key-1 key-2
docker secret inspect --format json key-1
docker secret inspect nothing
docker secret rm greeting
docker secret remove key-2 from-vault
docker secret rm nothing`,
  },
  {
    name: "config",
    text: String.raw`
printf "listen 8080" | docker config create small -
docker config create shop.conf ./shop.conf
docker config create --label env=dev -l rev=20260324 labelled ./shop.conf
docker config create --template-driver golang greeting ./shop.conf
docker config create small ./shop.conf
docker config ls
docker config list -q
docker config ls --filter label=env --format "{{.ID}}: {{.Name}}"
docker config ls -f label=env=dev --format '{{.Name}} {{.Labels}} {{.Label "rev"}}'
docker config ls --filter name=s --format "table {{.ID}}\t{{.Name}}\t{{.CreatedAt}}"
docker config ls --format json
docker config inspect labelled
docker config inspect --pretty labelled
docker config inspect --format='{{.CreatedAt}}' small
docker config inspect -f '{{json .Spec}}' small labelled
docker config inspect --format json small
docker config rm small
docker config remove labelled greeting`,
  },
  {
    name: "node",
    text: `
docker node ls
docker node list -q
docker node ls -f id=0 -q
docker node ls --filter name=host-1 --format "{{.ID}}: {{.Hostname}} {{.TLSStatus}}"
docker node ls -f "label=disk" --format "{{.Hostname}}"
docker node ls -f "membership=accepted" --format "{{.Hostname}} {{.Self}} {{.Status}} {{.Availability}}"
docker node ls -f "role=manager" --format "{{.ManagerStatus}} {{.EngineVersion}}"
docker node ls -f role=worker --format "{{.Hostname}}"
docker node ls --format json
docker node update --label-add rack host-1
docker node update --label-add disk --label-add type=queue host-1
docker node ls --filter node.label=type --format "{{.Hostname}}"
docker node ls --filter node.label=type=queue --format "{{.Hostname}}"
docker node ls --filter node.label=type=web --format "{{.Hostname}}"
docker node update --label-rm rack --label-rm disk host-1
docker node update --availability drain --role manager host-1
docker node inspect --format '{{json .Spec}}' host-1
docker node update --availability active host-1
docker node update --availability active --label-add type=queue host-1
docker node inspect host-1
docker node inspect --pretty self
docker node inspect --format=pretty self
docker node inspect --format json self
docker node inspect --format '{{ .ManagerStatus.Leader }}' self
docker node inspect -f '{{json .Description}}' self
docker node promote host-1
docker node demote host-1
docker node rm host-1
docker node rm --force host-1
docker node rm nothing
docker service create -d --name shop --replicas 2 --container-label usage=shop localhost:5000/shop:1
docker node ps host-1
docker node ps -q
docker node ps --format "{{.Name}}: {{.Image}}"
docker node ps -f name=shop --format "{{.Name}} {{.Node}} {{.DesiredState}} {{.Error}} {{.Ports}}" host-1
docker node ps -f "label=usage" --format "{{.Name}}"
docker node ps --filter desired-state=shutdown -q self
docker node ps --no-trunc --no-resolve --format "{{.Name}} {{.Node}} {{.Image}}"`,
  },
  {
    name: "service create",
    text: String.raw`
docker service create --name web localhost:5000/shop:2
docker service create -d --mode global --name agent localhost:5000/shop:2
docker service ls
docker secret create key-1 ./api.json
docker secret create api.json ./api.json
docker config create shop.conf ./shop.conf
docker node update --label-add type=queue host-1
docker service create -d --with-registry-auth --name private localhost:5000/shop
docker service create -d --name many --replicas=5 localhost:5000/shop:2
docker service create -d --name secret --secret api.json localhost:5000/shop:1
docker service create -d --name secrets \
  --secret source=key-1,target=ssh \
  --secret source=api.json,target=app,uid=1000,gid=1001,mode=0400 \
  localhost:5000/shop:1
docker service create -d --name=config --config shop.conf localhost:5000/shop:1
docker service create -d --name config-at \
  --config source=shop.conf,target=/etc/shop/shop.conf,mode=0400 localhost:5000/shop:1
docker service create -d --replicas 3 --name rolling --update-delay 10s --update-parallelism 2 localhost:5000/shop:1
docker service create -d --name env --replicas 2 --env COLOUR=red -e SIZE=9 --env-file shop.env localhost:5000/shop:1
docker service create -d --name hostname --hostname shop localhost:5000/shop:1
docker service create -d --name labels --label com.example.tier="front" -l team=shop localhost:5000/shop:1
docker service create -d --name volume --replicas 2 \
  --mount type=volume,source=goods,destination=/srv/goods,volume-label="colour=red",volume-label="shape=round" \
  localhost:5000/shop:1
docker service create -d --name anonymous --mount type=volume,destination=/srv/goods localhost:5000/shop:1
docker service create -d --name driver --mount type=volume,src=paper,dst=/srv/paper,volume-driver=local,volume-nocopy=true,volume-opt=type=tmpfs,volume-opt=device=tmpfs,ro localhost:5000/shop:1
docker service create -d --name bind --mount type=bind,source=/etc,destination=/host,readonly,bind-propagation=rprivate localhost:5000/shop:1
docker service create -d --name bind-flat --mount type=bind,source=/etc,target=/host,bind-recursive=disabled,consistency=cached localhost:5000/shop:1
docker service create -d --name memory --mount type=tmpfs,destination=/fast,tmpfs-size=1m,tmpfs-mode=0700 localhost:5000/shop:1
docker service create -d --name placed --constraint node.platform.os==linux --constraint node.labels.type==queue localhost:5000/shop:1
docker service create -d --name east --constraint node.labels.region==east localhost:5000/shop:1
docker service ls --filter name=east --format "{{.Name}} {{.Replicas}}"
docker node update --label-add region=east host-1
docker service create -d --replicas 2 --name spread --placement-pref spread=node.labels.datacenter localhost:5000/shop:1
docker service create -d --name racks \
  --placement-pref 'spread=node.labels.datacenter' --placement-pref 'spread=node.labels.rack' localhost:5000/shop:1
docker service create -d --reserve-memory=4TB --name=too-big localhost:5000/shop:1
docker service create -d --limit-memory=4GB --name=limited localhost:5000/shop:1
docker service create -d --name single --replicas 2 --replicas-max-per-node 2 \
  --placement-pref 'spread=node.labels.datacenter' localhost:5000/shop:1
docker service create -d --name templated \
  --hostname="{{.Node.Hostname}}-{{.Service.Name}}-{{.Task.Slot}}" \
  --env "WHO={{.Service.Name}} {{.Service.Labels}} {{.Task.Slot}}" localhost:5000/shop:1 top
docker service create -d --name cuda --generic-resource "GPU=2" --generic-resource "SSD=1" localhost:5000/shop:1
docker service create -d --name job --mode replicated-job localhost:5000/shop:1 "true"
docker service create -d --name throttled --mode replicated-job --replicas 3 --max-concurrent 2 localhost:5000/shop:1 "true"
docker service create -d --name global-job --mode global-job localhost:5000/shop:1 "true"
docker service create -d --name shop localhost:5000/shop:1 sh -c 'echo "$0, $1"; exec web' hello "you there"
docker service create -d --name shop localhost:5000/shop:1`,
  },
  {
    name: "service create: the other flags",
    text: String.raw`
docker service create -d --name process -t -u guest:guest -w /tmp --group 1001 --init --read-only \
  --stop-signal SIGINT --stop-grace-period 3s --entrypoint "sh -c" localhost:5000/shop:1 "exec web"
docker service create -d --name user --user 1000 --workdir /srv --tty localhost:5000/shop:1 top
docker service create -d --name powers --cap-add NET_ADMIN --cap-drop CAP_CHOWN --sysctl net.ipv4.ip_forward=1 \
  --ulimit nofile=1024:2048 --container-label usage=shop localhost:5000/shop:1
docker service create -d --name names --dns 10.0.0.53 --dns-search shop.example --dns-option ndots:2 \
  --host db:10.0.0.5 localhost:5000/shop:1
docker service create -d --name health --health-cmd "test -d /www" --health-interval 30s --health-retries 2 \
  --health-start-period 5s --health-timeout 10s localhost:5000/shop:1
docker service create -d --name no-health --no-healthcheck localhost:5000/shop:1
docker service create -d --name sized --limit-cpu 0.5 --limit-memory 64m --limit-pids 100 --reserve-cpu .1 \
  --reserve-memory 16m localhost:5000/shop:1
docker service create -d --name logged --log-driver json-file --log-opt max-size=1m --log-opt max-file=3 localhost:5000/shop:1
docker service create -d --name restarted --restart-condition on-failure --restart-delay 3s \
  --restart-max-attempts 4 --restart-window 2m localhost:5000/shop:1
docker service create -d --name updated --update-failure-action rollback --update-max-failure-ratio .2 \
  --update-monitor 3s --update-order start-first --update-parallelism 0 --rollback-delay 1s \
  --rollback-failure-action continue --rollback-max-failure-ratio .3 --rollback-monitor 4s \
  --rollback-order start-first --rollback-parallelism 3 localhost:5000/shop:1
docker service create --detach --quiet --no-resolve-image --endpoint-mode dnsrr --name dnsrr localhost:5000/shop:1`,
  },
  {
    name: "for Windows, and for newer engines",
    runs: false,
    text: `
docker service create -d --name early --health-cmd true --health-start-interval 1s localhost:5000/shop:1
docker service create -d --name oom --oom-score-adj 100 localhost:5000/shop:1
docker service create -d --name windows --isolation=process localhost:5000/shop:1
docker service create -d --name managed --credential-spec file://shop.json localhost:5000/shop:1
docker service create -d --name shop localhost:5000/shop:1
docker service create -d --name newer localhost:5000/shop:1
docker service update -d --health-cmd true --health-start-interval 1s newer
docker service update -d --oom-score-adj 100 newer
docker service update -d --isolation=default shop
docker service update -d --credential-spec file://shop.json shop`,
  },
  {
    name: "networks and ports of the mesh",
    runs: false,
    text: `
docker network create --driver overlay front
docker service create -d --replicas 3 --network front --name in-front localhost:5000/shop:1
docker service create -d --network name=front,alias=web1,driver-opt=field1=value1 --name alias localhost:5000/shop:1
docker service create -d --name published --publish 8080:80 localhost:5000/shop:1
docker service create -d --name published-long --publish published=8081,target=80 localhost:5000/shop:1
docker service create -d --name published-udp -p 8082:53/udp -p 8082:53/tcp localhost:5000/shop:1
docker service create -d --name on-host --publish published=8083,target=80,protocol=tcp,mode=host localhost:5000/shop:1
docker service update -d --publish-add published=8084,target=80 alias
docker service update -d --publish-rm 80 published-long
docker service update -d --network-rm front --network-add name=front,alias=web2 alias`,
  },
  {
    name: "service ls",
    text: String.raw`
docker service create -d --name front --label project=shop --replicas 2 localhost:5000/shop:2
docker service create -d --name front-2 --label project localhost:5000/shop:2
docker service create -d --name top --mode global localhost:5000/shop:1 top
docker service create -d --name job --mode replicated-job --replicas 2 localhost:5000/shop:1 true
docker service ls
docker service list -q
docker service ls -f "id=$(docker service inspect --format '{{.ID}}' top)" --format "{{.Name}}"
docker service ls --filter label=project --format "{{.Name}}"
docker service ls --filter label=project=shop --format "{{.Name}}"
docker service ls --filter mode=global --format "{{.Name}}"
docker service ls --filter name=front --format "table {{.Name}}\t{{.Image}}"
docker service ls --format "{{.ID}}: {{.Mode}} {{.Replicas}}"
docker service ls --format "{{.Name}} {{.Image}} {{.Ports}}"
docker service ls --format json`,
  },
  {
    name: "service ps and logs",
    text: `
docker service create -d --name shop --replicas 3 localhost:5000/shop:1 sh -c 'echo one; echo two; exec web'
docker service ps shop
docker service update --detach --image localhost:5000/shop:2 --update-parallelism 0 shop
docker service ps -q shop
docker service ps --no-trunc shop
docker service ps -f "id=$(docker service ps -q -f name=shop.1 -f desired-state=running shop)" --format "{{.Name}}" shop
docker service ps -f "name=shop.1" --format "{{.Name}} {{.Image}}" shop
docker service ps -f name=shop.1 -f name=shop.2 --filter desired-state=running --format "{{.Name}}" shop
docker service ps -f "node=host-1" -f desired-state=running --format "{{.Name}} {{.Node}}" shop
docker service ps -f "desired-state=shutdown" --format "{{.Name}}: {{.Image}}" shop
docker service ps --no-resolve --format "{{.ID}} {{.Name}} {{.DesiredState}} {{.Error}}{{.Ports}}" shop
docker service ps nothing
docker service logs -n 1 --raw shop | sort
docker service logs --tail 2 --since 42m --no-task-ids shop | sort
docker service logs -t --details --no-resolve --no-trunc shop | sed 's/.*|//' | sort
docker service logs nothing`,
  },
  {
    name: "service inspect",
    text: `
docker service create -d --name shop --replicas 2 --label org.example.project=shop localhost:5000/shop:1
docker service inspect shop
docker service inspect "$(docker service ls -q)"
docker service inspect --pretty shop
docker service inspect --format pretty shop
docker service inspect --format='{{.Spec.Mode.Replicated.Replicas}}' shop
docker service inspect -f '{{.Spec.EndpointSpec.Mode}} {{.Spec.TaskTemplate.RestartPolicy.Condition}}' shop
docker service inspect --format json shop
docker service inspect nothing`,
  },
  {
    name: "service scale, rollback and rm",
    text: `
docker service create -d --name front localhost:5000/shop:1
docker service create -d --name back --mode global localhost:5000/shop:1
docker service scale -d front=3
docker service scale -d back=10
docker service ls --filter name=front --format "{{.Name}} {{.Replicas}}"
docker service update -d --replicas=2 front
docker service create -d --name side localhost:5000/shop:1
docker service scale --detach side=2 front=1
docker service rollback --detach --quiet side
docker service ls --format "{{.Name}} {{.Replicas}}"
docker service scale nothing=1
docker service rm side
docker service remove back nothing
docker service ls --format "{{.Name}}"`,
  },
  {
    name: "service update",
    text: String.raw`
docker secret create ssh-1 ./api.json
docker secret create ssh-2 ./api.json
docker config create settings ./shop.conf
docker config create shop.conf ./shop.conf
docker service create -d --name shop --replicas 2 --secret source=ssh-1,target=ssh-1 --config settings \
  --mount type=volume,source=goods,target=/srv/goods -e COLOUR=red --constraint node.role==manager localhost:5000/shop:1
docker service update -d --limit-cpu 2 shop
docker service update -d --force --update-parallelism 1 --update-delay 0s shop
docker service update -d --mount-add type=volume,source=paper,target=/srv/paper shop
docker service update -d --mount-rm /srv/goods shop
docker service update -d --secret-add source=ssh-2,target=ssh-2 --secret-rm ssh-1 shop
docker service update -d --config-rm settings --config-add source=shop.conf,target=/etc/shop.conf shop
docker service update --env-add COLOUR=blue --env-add SIZE=9 --label-add tier=front --container-label-add a=b shop
docker service update --replicas=4 shop
docker service update -d --rollback shop
docker service update -d --env-rm SIZE --label-rm tier --container-label-rm a --constraint-rm node.role==manager \
  --constraint-add node.platform.os==linux --placement-pref-add spread=node.labels.rack shop
docker service update -d --rollback --update-delay 0s shop
docker service update -d nothing --force`,
  },
  {
    name: "service update: the other flags",
    text: String.raw`
docker service create -d --name shop --dns 10.0.0.53 --dns-search a.example --dns-option ndots:2 --host db:10.0.0.5 \
  --group 1001 --sysctl net.ipv4.ip_forward=1 --ulimit nofile=1024 --placement-pref spread=node.labels.rack \
  --generic-resource "GPU=0" --cap-add NET_ADMIN localhost:5000/shop:1
docker service update -d --dns-rm 10.0.0.53 --dns-add 10.0.0.54 --dns-search-rm a.example --dns-search-add b.example \
  --dns-option-rm ndots:2 --dns-option-add ndots:3 --host-rm db:10.0.0.5 --host-add db:10.0.0.6 shop
docker service update -d --group-rm 1001 --group-add 1002 --sysctl-rm net.ipv4.ip_forward \
  --sysctl-add net.ipv4.ip_default_ttl=60 --ulimit-rm nofile --ulimit-add nproc=100 \
  --placement-pref-rm spread=node.labels.rack --cap-drop NET_ADMIN --cap-add SYS_TIME shop
docker service update -d --image localhost:5000/shop:2 --no-resolve-image --with-registry-auth --args "sh -c 'exec web'" \
  --hostname shop --user guest --workdir /tmp --tty --init --read-only --stop-signal SIGINT \
  --stop-grace-period 2s shop
docker service update -d --entrypoint "sh -c" --args "'exec web'" shop
docker service update -d --health-cmd "test -d /www" --health-interval 20s --health-retries 3 --health-timeout 9s \
  --health-start-period 2s --log-driver json-file --log-opt max-size=1m shop
docker service update -d --no-healthcheck --limit-memory 64m --limit-pids 50 --reserve-cpu .1 --reserve-memory 8m shop
docker service update -d --restart-condition on-failure --restart-delay 3s --restart-max-attempts 4 \
  --restart-window 2m --replicas-max-per-node 9 --endpoint-mode dnsrr shop
docker service update -d --update-failure-action continue --update-max-failure-ratio .2 --update-monitor 3s \
  --update-order start-first --rollback-delay 1s --rollback-failure-action continue --rollback-max-failure-ratio .3 \
  --rollback-monitor 4s --rollback-order start-first --rollback-parallelism 3 --quiet shop
docker service update -d --generic-resource-add "GPU=0" --generic-resource-rm SSD shop
docker service create -d --name job --mode replicated-job --replicas 2 localhost:5000/shop:1 true
docker service update -d --max-concurrent 1 --force job`,
  },
];

/** Splits a page into commands. */
export function linesOf({ text }: Page): readonly string[] {
  return text.trim().split(/(?<!\\)\n/);
}
