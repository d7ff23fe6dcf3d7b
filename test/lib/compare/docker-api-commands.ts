// Every swarm-related Docker CLI command, for comparing our Docker API with a stock dockerd. The service, node, secret
// and config commands come from docker-manual.ts.
import { pages as manual, files as manualFiles, type Page } from "./docker-manual.ts";

const stack = `version: "3.8"
services:
  web:
    image: localhost:5000/shop:1
    environment: { B: "2", A: "1" }
    labels: { of: container }
    ports: ["8080:80"]
    stop_grace_period: 1s
    healthcheck: { test: ["CMD", "true"], interval: 500ms }
    volumes: ["data:/data"]
    configs: [greeting]
    secrets: [password]
    networks: [front, back]
    deploy:
      replicas: 1
      labels: { of: service }
      resources: { limits: { cpus: "0.5", memory: 50M } }
      update_config: { parallelism: 2, delay: 1s }
      placement: { constraints: [node.role == manager] }
  back:
    image: localhost:5000/shop:1
    command: top
    stop_grace_period: 1s
networks: { front: , back: { internal: true } }
volumes: { data: }
configs: { greeting: { file: ./shop.conf } }
secrets: { password: { file: ./api.json } }
`;

const changed = stack.replace('B: "2"', 'B: "3"').replace("command: top", "command: web");

/** Files in the working directory of the commands. */
export const files: Readonly<Record<string, string>> = {
  ...manualFiles,
  "stack.yml": stack,
  "changed.yml": changed,
  "smaller.yml": changed.replace(/ {2}back:\n {4}image.*\n {4}command.*\n.*\n/, ""),
};

const own: readonly Page[] = [
  // This page runs first, because engines are slow to release the subnets of removed networks.
  {
    name: "stack",
    text: `
docker stack deploy -c stack.yml --resolve-image never shop
docker stack ls
docker stack services shop
docker stack services --format '{{.Name}} {{.Mode}} {{.Replicas}} {{.Image}} {{.Ports}}' shop
docker stack ps --format '{{.Name}} {{.Image}} {{.Node}} {{.DesiredState}} {{.Error}}' shop
docker service inspect shop_web
docker service inspect shop_back
docker network inspect shop_front
docker secret inspect shop_password
docker config inspect shop_greeting
docker stack deploy -c stack.yml --resolve-image never shop
docker stack ps --format '{{.Name}}' shop
docker stack deploy -c changed.yml shop
docker stack ps --format '{{.Name}} {{.DesiredState}}' shop | sort
docker stack deploy -c smaller.yml --prune shop
docker stack services --filter name=shop_web --format '{{.Name}}' shop
docker stack config -c stack.yml
docker stack rm shop
docker stack ls
docker stack ps shop
docker stack rm nothing`,
  },
  {
    name: "system",
    text: `
docker version --format '{{json .Server}}'
docker version --format '{{.Server.APIVersion}} {{.Server.MinAPIVersion}} {{.Server.Os}}/{{.Server.Arch}}'
docker info --format '{{json .}}'
docker info --format '{{json .Swarm}}'
docker service create -d --name shop --replicas 2 localhost:5000/shop:1
docker service scale -d shop=1
docker service rm shop
docker secret create key-1 ./api.json
docker events --since 10m --until 0s --filter type=service --format '{{.Type}} {{.Action}} {{json .Actor.Attributes}}'
docker events --since 10m --until 0s --filter type=secret --format '{{json .}}'
docker events --since 10m --until 0s --filter event=create --filter scope=swarm --format '{{.Type}} {{.Action}}'
docker events --since yesterday
docker inspect key-1
docker inspect --type secret nothing
docker inspect nothing`,
  },
  {
    name: "swarm",
    text: `
docker swarm init
docker swarm join --token nothing 192.0.2.9
docker swarm leave
docker swarm join-token worker
docker swarm join-token -q manager
docker swarm join-token --rotate worker
docker swarm join-token boss
docker swarm update --task-history-limit 3 --dispatcher-heartbeat 6s --cert-expiry 720h
docker swarm update --snapshot-interval 5000 --max-snapshots 1
docker info --format '{{json .Swarm.Cluster.Spec}}'
docker swarm unlock-key
docker swarm unlock
docker swarm update --autolock=true
docker swarm unlock-key -q
docker swarm unlock-key --rotate
docker swarm update --autolock=false
docker swarm ca
docker swarm ca --rotate --quiet
docker swarm ca --rotate --detach
docker swarm update --task-history-limit 5`,
  },
  {
    name: "networks",
    text: `
docker network create --driver overlay --attachable --label tier=front front
docker network create -d overlay --internal --subnet 10.9.0.0/24 --gateway 10.9.0.1 --ip-range 10.9.0.128/25 --opt a=b back
docker network create -d overlay front
docker network create -d overlay --subnet nonsense wrong
docker network create local
docker network inspect local
docker network rm local
docker network ls --filter driver=overlay
docker network ls --filter scope=swarm --format '{{.Name}} {{.Driver}} {{.Scope}} {{.Labels}} {{.Internal}} {{.IPv6}}'
docker network ls -q --filter name=fro
docker network ls --filter name=^front$ --format '{{.Name}}'
docker network ls --filter label=tier=front --format '{{.Name}}'
docker network ls --filter nothing=1
docker network inspect front
docker network inspect --verbose back
docker network inspect ingress
docker network inspect nothing
docker service create -d --name shop --network front localhost:5000/shop:1
docker service create -d --name lost --network nothing localhost:5000/shop:1
docker service create -d --name local --network bridge localhost:5000/shop:1
docker network rm front
docker service rm shop
docker network rm front back
docker network rm nothing
docker network rm bridge`,
  },
  {
    name: "requests",
    text: `
GET /_ping
HEAD /_ping
HEAD /version
OPTIONS /services
GET /nothing
POST /_ping
GET /v1.23/services
GET /v1.99/services
GET /v1.24/configs
GET /v1.24/secrets
GET /services?filters=x
GET /services?filters={"nothing":["x"]}
GET /nodes?filters={"role":["boss"]}
GET /nodes?filters={"membership":["boss"]}
GET /tasks?filters={"desired-state":["happy"]}
GET /tasks?filters={"service":["nothing"]}
GET /services/nothing
GET /services/nothing/logs?stdout=1
GET /events?since=yesterday
POST /services/create
POST /services/create {
POST /services/create {}{}
POST /services/create {"Name":7}
POST /services/create {"Name":"shop"}
POST /services/create {"Name":"shop","TaskTemplate":{"ContainerSpec":{}}}
POST /services/create {"Name":"shop","TaskTemplate":{"ContainerSpec":{"Image":"localhost:5000/shop:1"}},"Mode":{"Global":{},"Replicated":{}}}
POST /services/create {"Name":"shop","TaskTemplate":{"ContainerSpec":{"Image":"localhost:5000/shop:1"},"RestartPolicy":{"Condition":"x"}}}
POST /services/create {"Name":"shop","TaskTemplate":{"ContainerSpec":{"Image":"localhost:5000/shop:1"}}}
POST /services/create {"Name":"shop","TaskTemplate":{"ContainerSpec":{"Image":"localhost:5000/shop:1"}}}
GET /services/shop
GET /services/shop?insertDefaults=true
GET /services/shop/logs
GET /services/shop/logs?stdout=1&tail=x
POST /services/shop/update {}
POST /services/shop/update?version=x {}
POST /services/shop/update?version=1 {"Name":"shop","TaskTemplate":{"ContainerSpec":{"Image":"localhost:5000/shop:1"}}}
DELETE /services/shop
POST /secrets/create {"Name":"key","Data":"nonsense!"}
POST /secrets/create {"Data":"aGk="}
POST /secrets/create {"Name":"key","Data":"aGk="}
POST /secrets/key/update?version=1 {"Name":"key","Data":"aGV5"}
GET /secrets/key
DELETE /secrets/key
DELETE /secrets/key
POST /nodes/host-1/update {}
POST /nodes/host-1/update?version=1 {"Role":"worker"}
POST /swarm/update?version=1 {}
POST /swarm/update?version=1&rotateWorkerToken=maybe {}
POST /swarm/unlock {"UnlockKey":"x"}
POST /networks/create {"Name":"","Driver":"overlay"}
POST /networks/create {"Name":"front","Driver":"overlay","Scope":"swarm","ConfigOnly":true}
GET /networks/nothing
GET /distribution/localhost:5000/shop:1/json
GET /distribution/!/json`,
  },
  {
    name: "tasks",
    text: `
docker service create -d --name shop --replicas 2 -p 8080:80 -e A=1 localhost:5000/shop:1
docker service ls
docker inspect --type task $(docker service ps -q shop | head -1)
docker service inspect shop
docker node inspect self
docker node ls`,
  },
];

export const pages: readonly Page[] = [...own, ...manual];
