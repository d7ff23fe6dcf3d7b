// Standalone containers on three hosts, through Docker CLI 29 and Compose 5.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeAll, describe, expect, test } from "vitest";
import { supportsOverlays } from "../../packages/spec/src/problems/index.ts";
import { ask } from "../../packages/swarmd/src/shell/docker-api/testing/docker-api-world.ts";
import { hasCondaProgramsFor } from "../../scripts/lib/debian/conda-programs.ts";
import { ContainerHosts } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import { ensureTestImage } from "../../scripts/lib/images/test-image.ts";
import { type DockerShell, on, openDockerShell } from "../lib/docker/docker-shell.ts";

const title = "standalone containers";
const isPossible =
  hasGoEngine("docker-api-standalone.test.ts") &&
  hasNetworkLabFor(title) &&
  hasCondaProgramsFor(title, ["docker", "docker-compose"]);
const image = "swarmkit-test:latest";
/** Declares `VOLUME /data`, as database images do. */
const database = "swarmkit-test:database";

let hosts: ContainerHosts;
let directory: string;
let socket: string;
let attempt: DockerShell["attempt"];
let sh: DockerShell["sh"];

beforeAll(async () => {
  if (!isPossible) return;
  const flags = ["--listen-docker-api", "unix:///run/docker/swarm.sock"];
  // The last test waits for a node to be DOWN.
  hosts = await ContainerHosts.start("ds", ["one", "two", "three"], { flags, heartbeatSeconds: 5 });
  directory = hosts.engine("one").path;
  socket = join(directory, "run", "swarm.sock");
  ({ attempt, sh } = await openDockerShell(socket, directory));
  for (const { socketPath } of hosts.engines.values())
    await ensureTestImage(socketPath, database, ["VOLUME /data"]);
  await hosts.local.api.until(
    "all nodes to support overlay networks",
    ({ nodes }) => nodes.filter(supportsOverlays).length === 3 || undefined,
  );
  await sh("docker network create --driver overlay --subnet 10.55.0.0/24 back");
  return () => hosts.destroy();
});

afterEach(async () => {
  if (isPossible) await sh("for id in $(docker ps -aq); do docker rm -fv $id; done");
});

describe.runIf(isPossible)(title, () => {
  test("have one ID and one name from create to rm", async () => {
    const since = Date.now() / 1000;
    const id = await sh(
      `docker create --name first ${on("two")} --restart unless-stopped --init ${image} sh -c 'cat /note; exec sleep 999'`,
    );
    await sh("echo hello > note; docker cp note first:/note; docker update --pids-limit 50 first");
    await sh(
      "docker network connect --alias db back first; docker rename first app; docker start app",
    );
    await sh("docker restart app; docker stop app");
    const format = "{{.Id}} {{.Name}} {{.Node.Name}} {{.HostConfig.PidsLimit}} {{.State.ExitCode}}";
    expect(await sh(`docker inspect --format '${format}' two/app`)).toBe(`${id} /app two 50 143`);
    expect(await sh("docker logs app; docker wait app")).toBe("hello\nhello\n143");
    for (const filter of [`id=${id}`, "name=^app$", "node=two", "network=back"]) {
      expect(
        await sh(`docker ps -a --filter '${filter}' --format '{{.ID}} {{.Names}}'`),
        filter,
      ).toBe(`${id.slice(0, 12)} app`);
    }
    const events = `docker events --since ${since} --until ${Date.now() / 1000} --filter container=${id}`;
    expect(
      await sh(`${events} --filter event=start --filter event=die --format '{{.Action}}'`),
    ).toBe("start\ndie\nstart\ndie");
    await expect(sh(`docker create --name app ${on("three")} ${image}`)).rejects.toThrow(
      `in use by container "${id}"`,
    );
    expect(await sh("docker container prune --force")).toContain(id);
  });

  test("apply each setting, or fail with an error that names it", async () => {
    const script = "ls /sys/class/net; grep -c ' /anon ' /proc/mounts";
    const body = {
      Image: image,
      Cmd: ["sh", "-c", script],
      NetworkDisabled: true,
      Volumes: { "/anon": {} },
    };
    await ask(socket, { method: "POST", path: "/containers/create?name=closed", body });
    expect(await sh("docker start --attach closed")).toBe("lo\n1");
    const addressed = `docker run --rm --network back --ip 10.55.0.77 --log-opt max-size=1m ${image}`;
    expect(await sh(`${addressed} ip address`)).toContain("10.55.0.77/24");
    const mac = "--network back --mac-address 02:00:00:00:00:01";
    await expect(sh(`docker create ${mac} ${image}`)).rejects.toThrow("MacAddress");
  });

  test.each([
    [`-d ${image} nosuchcmd`, 127, "executable file not found"],
    [`-d --user nobodyhere ${image}`, 125, "nobodyhere"],
    [`-d ${on("two")} -p 8071:80 ${image}`, 125, "port is already allocated"],
    [`-d --network back --ip 10.55.0.78 ${image}`, 125, "10.55.0.78 is already in use"],
    [`-d --network nosuch ${image}`, 125, "network nosuch not found"],
    [`-d --memory-reservation 900t ${image}`, 125, "no suitable node"],
    [`--rm ${image} sh -c 'echo failed >&2; exit 5'`, 5, "failed"],
    // A name of one character makes the container a service.
    [`-d --name a ${image} nosuchcmd`, 127, "executable file not found"],
    [`-d --name a ${on("two")} --memory-reservation 900t ${image}`, 125, "no suitable node"],
    [`-d --name a --privileged ${image}`, 125, "HostConfig.Privileged"],
  ])("fail with the reason: docker run %s", async (words, status, reason) => {
    if (/8071|--ip/.test(words))
      await sh(`docker run -d ${on("two")} -p 8071:80 --network back --ip 10.55.0.78 ${image}`);
    expect(await attempt(`docker run ${words}`)).toMatchObject({
      status,
      stderr: expect.stringContaining(reason),
    });
  });
});

describe.runIf(isPossible)("on several nodes, containers", () => {
  test("keep anonymous volumes until rm -v", async () => {
    await sh(
      `docker run -d --name kept ${database}; docker exec kept touch /data/mark; docker restart kept`,
    );
    const volume = await sh("docker inspect --format '{{(index .Mounts 0).Name}}' kept");
    await sh("docker rm --force kept");
    expect(await sh(`docker run --rm -v ${volume}:/data ${image} ls /data`)).toBe("mark");
    await sh(`docker volume rm ${volume}; docker run --rm ${database} true`);
    expect(await sh("docker volume ls --quiet")).toBe("");
  });

  test("resolve each other across nodes, only while they run", async () => {
    await sh(`docker run -d --name web ${on("two")} --network back --network-alias site ${image}`);
    await sh(
      `docker run -d --name client ${on("three")} ${image}; docker network connect back client`,
    );
    const fetch = (name: string) => sh(`docker exec client timeout 3 wget -qO- http://${name}/`);
    await hosts.until("the web server", () => fetch("site"), /swarmkit-test/);
    expect(await sh("docker network inspect --format '{{len .Containers}}' back")).toBe("2");
    expect(await hosts.local.list("task", "ls")).toEqual([]);
    // An unknown name goes to an upstream server, which the hosts do not have.
    const countAddresses = () =>
      sh("docker exec client timeout 2 nslookup site | grep -c 10.55. || true");
    await hosts.until("the address", countAddresses, /^1$/);
    await sh("docker stop web");
    await hosts.until("the name to go", countAddresses, /^0$/);
    await sh("docker rename web renamed; docker start renamed");
    await hosts.until("the new name", () => fetch("renamed"), /swarmkit-test/);
    await sh("docker network disconnect back client");
    expect(await sh("docker network inspect --format '{{len .Containers}}' back")).toBe("1");
  });

  test("release their addresses and networks while they are stopped", async () => {
    const create = "docker network create --driver overlay --subnet";
    await sh(
      `${create} 10.56.0.0/24 brief; docker run -d --name old ${on("two")} --network brief ${image}`,
    );
    const address = await sh(
      "docker inspect --format '{{.NetworkSettings.Networks.brief.IPAddress}}' old",
    );
    await expect(sh("docker network rm brief")).rejects.toThrow("in use by container");
    await sh(`docker stop old; docker run -d --name new --network brief --ip ${address} ${image}`);
    expect(await sh("docker start old; docker exec old ip address")).not.toContain(`${address}/`);
    await sh(
      `docker rm -f new; docker stop old; docker network rm brief; ${create} 10.57.0.0/24 brief`,
    );
    expect(await sh("docker start old; docker exec old ip address")).toContain("10.57.0.");
  });

  test("that share a bridge network are placed on the same node", async () => {
    await sh(`docker network create local; docker create --name web ${on("two")} ${image}`);
    await sh("docker network connect --alias site local web; docker start web");
    expect(await sh(`docker run --rm --network local ${image} wget -qO- http://site/`)).toBe(image);
    await sh(`docker create --name far ${on("three")} ${image}`);
    await expect(sh("docker network connect local far")).rejects.toThrow("on another node");
  });

  test("run on the node that has a local image", async () => {
    await ensureTestImage(hosts.engine("three").socketPath, "swarmkit-test:local");
    expect(await sh("docker run --rm swarmkit-test:local cat /etc/image")).toBe(
      "swarmkit-test:local",
    );
  });

  test("send their output to a client that attaches without an upgrade", async () => {
    await sh(`docker run --tty --name ended ${image} echo hello`);
    const path = "/containers/ended/attach?logs=1&stdout=1&stream=0";
    expect(await ask(socket, { method: "POST", path })).toMatchObject({
      status: 200,
      text: "hello\r\n",
    });
  });
});

const composeFile = `
services:
  db:
    image: ${database}
    volumes: [named:/named]
    ports: ["8072:80"]
    restart: unless-stopped
  web:
    image: ${image}
    scale: 2
    configs: [greeting]
    depends_on: [db]
configs:
  greeting: { content: hello }
volumes:
  named:
`;

describe.runIf(isPossible)("a Compose project", () => {
  const listData = () => sh("compose exec db find /data /named -type f");
  const place = () => sh("docker inspect --format '{{.Node.Name}}' app-db-1");

  test("is unchanged by a second up, and keeps its data", async () => {
    writeFileSync(join(directory, "compose.yaml"), composeFile);
    await sh("compose up -d; compose exec db touch /data/mark /named/mark");
    const [ids, node] = [await sh("compose ps --quiet"), await place()];
    expect(await sh("compose exec web cat /greeting")).toBe("hello");
    expect(await sh("compose exec --index 2 web wget -qO- http://db/")).toBe(database);
    expect(await sh("compose up -d; compose ps --quiet")).toBe(ids);
    for (const change of ["restart db", "up -d --force-recreate db"]) {
      await sh(`compose ${change}`);
      expect(await listData(), change).toBe("/data/mark\n/named/mark");
    }
    await sh("compose down");
    // Now the volume's node is the busiest, so only the volume draws the container there.
    await sh(`for i in 1 2 3; do docker create ${on(node)} ${image}; done; compose up -d db`);
    expect([await place(), await listData()]).toEqual([node, "/named/mark"]);
    await sh("compose down --volumes");
    expect(
      await sh(
        "docker volume ls --quiet --filter name=app_; docker network ls --quiet --filter name=app_",
      ),
    ).toBe("");
  });
});

describe.runIf(isPossible)("placement", () => {
  test("returns to a volume's data after a constraint has used another node", async () => {
    const mount = `docker run --rm -v first:/data`;
    await sh(
      `${mount} ${on("three")} ${image} touch /data/mark; ${mount} ${on("two")} ${image} true`,
    );
    expect(await sh(`${mount} ${image} ls /data`)).toBe("mark");
  });

  test("gives a node the definition of a volume that it lacks, and refuses a plain one", async () => {
    const options = "--opt type=tmpfs --opt device=tmpfs --opt o=size=1m --label tier=back";
    await sh(`docker volume create ${options} share; docker volume rm two/share three/share`);
    const run = (node: string) =>
      sh(`docker run --rm ${on(node)} -v share:/d ${image} grep ' /d ' /proc/mounts`);
    expect(await run("two")).toMatch(/^tmpfs .*size=1024k/);
    expect(await sh("docker volume inspect --format '{{.Labels.tier}}' two/share")).toBe("back");
    await hosts.engine("three").docker("volume", "create", "share");
    await expect(run("three")).rejects.toThrow("is a plain local volume on node three");
  });

  test("keeps containers off the original of a moved volume, and protects the copy", async () => {
    const flags = ["--init", "--no-resolve-image", "--sticky-volumes", "--volume", "moved:/d"];
    const command = [image, "sh", "-c", "touch /d/mark; sleep 999"];
    await hosts.local.mustCtl("service", "create", "--name", "db", ...flags, ...command);
    await sh(`docker run -d --init --name reader -v moved:/d:ro ${image} sleep 999`);
    const source = await sh("docker inspect --format '{{.Node.Name}}' reader");
    const move = await hosts.local.ctl(
      "service",
      "move",
      "db.1",
      source === "two" ? "three" : "two",
    );
    expect(move.stderr).toContain("container reader does not move");
    await sh("docker stop reader; docker cp reader:/etc/hostname - >/dev/null");
    await expect(sh("docker cp reader:/d/mark -")).rejects.toThrow("is outdated");
    await expect(sh(`docker run --volumes-from reader ${image} true`)).rejects.toThrow(
      "is outdated",
    );
    await hosts.local.mustCtl("service", "rm", "db");
    for (const engine of hosts.engines.values())
      await hosts.until("no container", () => engine.docker("ps", "-aqf", "name=^db\\."), /^$/);
    await sh("docker rm reader");
    await expect(sh("docker volume rm moved")).rejects.toThrow("use --force");
    await sh(`docker volume rm --force ${source === "two" ? "three" : "two"}/moved`);
    await expect(sh(`docker volume rm ${source}/moved`)).rejects.toThrow("use --force");
    await sh(`docker run --rm -v seed:/d ${image} touch /d/mark`);
    await hosts.local.mustCtl(
      "service",
      "create",
      "--replicas",
      "0",
      "--no-resolve-image",
      "--volume",
      "seed:/d",
      "--name",
      "idle",
      image,
    );
    await expect(sh("docker volume rm seed")).rejects.toThrow("use --force");
    await hosts.local.mustCtl("service", "rm", "idle");
  });

  test("ignores the memory of containers that --rm has removed", async () => {
    const bytes = await sh(
      "docker node inspect --format '{{.Description.Resources.MemoryBytes}}' two",
    );
    const command = `docker run --rm ${on("two")} --memory-reservation ${bytes} ${image} echo ran`;
    expect(await sh(`${command}; ${command}`)).toBe("ran\nran");
  });

  test("keeps the bridge networks of a Compose project on one node", async () => {
    const services = { x: { image, networks: ["p"] }, y: { image, networks: ["q"] } };
    const networks = { p: { driver: "bridge" }, q: { driver: "bridge" } };
    writeFileSync(join(directory, "bridges.json"), JSON.stringify({ services, networks }));
    await sh("compose --file bridges.json create");
    const nodes = await sh("docker inspect --format '{{.Node.Name}}' app-x-1 app-y-1 | uniq");
    expect(nodes).toMatch(/^\w+$/);
  });
});

describe.runIf(isPossible)("a standalone container whose node fails", () => {
  test("keeps its name and data, and restarts after the reboot", async () => {
    await sh(
      `docker run -d --name db ${on("three")} --restart always --network back -v kept:/data ${image}`,
    );
    await sh(`docker run -d --name client ${on("two")} --network back ${image}`);
    await sh(
      `docker run -d --name sidecar --restart always --network container:db --init ${image} sleep 999`,
    );
    const worker = hosts.local.nodes.find(({ name }) => name === "three");
    await worker?.stop("SIGKILL");
    await hosts.local.api.until("the node to be DOWN", ({ nodes }) =>
      nodes.find(({ status }) => status.state === "DOWN"),
    );
    expect(await sh("docker node ls")).toMatch(/three +Down/);
    expect(await sh("docker ps --format '{{.Names}}'")).toBe("client");
    await expect(sh("docker volume rm kept")).rejects.toThrow("its data is on node three");
    await expect(sh("docker logs db")).rejects.toThrow("node three is down");
    await expect(sh(`docker create --name db ${image}`)).rejects.toThrow("Its node is unavailable");
    await expect(sh(`docker create -v kept:/data ${image}`)).rejects.toThrow(
      "volume kept is on three; three is down",
    );
    await hosts.restart("three");
    const fetch = () => sh("docker exec client timeout 3 wget -qO- http://db/");
    await hosts.until("the container to serve again", fetch, /swarmkit-test/);
    await hosts.until("its sidecar", () => sh("docker exec sidecar echo running"), /^running$/);
  });
});
