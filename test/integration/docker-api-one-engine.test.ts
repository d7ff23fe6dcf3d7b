// Several nodes behave like one engine: a container gets the same files and image, and a refusal changes nothing.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeAll, describe, expect, test } from "vitest";
import { supportsOverlays } from "../../packages/spec/src/problems/index.ts";
import { ask } from "../../packages/swarmd/src/shell/docker-api/testing/docker-api-world.ts";
import { hasCondaProgramsFor } from "../../scripts/lib/debian/conda-programs.ts";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { ContainerHosts } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import { ensureTestImage } from "../../scripts/lib/images/test-image.ts";
import { type DockerShell, on, openDockerShell } from "../lib/docker/docker-shell.ts";
import { account, startDockerRegistry } from "../lib/servers/docker-registry.ts";

const title = "a swarm as one engine";
const isPossible =
  hasGoEngine("docker-api-one-engine.test.ts") &&
  hasNetworkLabFor(title) &&
  hasProgramsFor(title, ["docker-registry"]) &&
  hasCondaProgramsFor(title, ["docker", "docker-compose"]);
const image = "swarmkit-test:latest";

let hosts: ContainerHosts;
let directory: string;
let sh: DockerShell["sh"];
let publicRegistry: string;
let privateRegistry: string;

const socketOf = (name: string) => join(hosts.engine(name).path, "run", "swarm.sock");
const nodeOf = (name: string) => sh(`docker inspect --format '{{.Node.Name}}' ${name}`);
const onEngine = async (name: string, words: string) =>
  (await hosts.engine(name).docker(...words.split(" "))).trim();
/** Gives a name to a new image on one engine, as a build does. */
const build = (node: string, name: string, version: string) =>
  ensureTestImage(hosts.engine(node).socketPath, name, [`ENV VERSION=${version}`]);
const versionOf = (words: string) => sh(`docker run --rm ${words} sh -c 'echo $VERSION'`);

beforeAll(async () => {
  if (!isPossible) return;
  const flags = ["--listen-docker-api", "unix:///run/docker/swarm.sock"];
  const settings = { "daemon.json": JSON.stringify({ "insecure-registries": ["192.0.2.0/24"] }) };
  const files = { one: settings, two: settings };
  hosts = await ContainerHosts.start("de", ["one", "two"], { flags, files });
  const host = hosts.engine("one");
  const open = await startDockerRegistry({ host, isPublic: true });
  const closed = await startDockerRegistry({ host });
  [publicRegistry, privateRegistry, directory] = [open.address, closed.address, host.path];
  ({ sh } = await openDockerShell(socketOf("one"), directory));
  await hosts.local.api.until(
    "both nodes to support overlay networks",
    ({ nodes }) => nodes.filter(supportsOverlays).length === 2 || undefined,
  );
  return async () => {
    await Promise.all([open.stop(), closed.stop()]);
    await hosts.destroy();
  };
});

afterEach(async () => {
  if (isPossible) await sh("for id in $(docker ps -aq); do docker rm -fv $id; done");
});

/** Makes `two` the node with the fewest containers. */
const occupyOne = () => sh(`for i in 1 2 3; do docker create ${on("one")} ${image}; done`);

describe.runIf(isPossible)("a bind mount", () => {
  test("is on the serving node, with the Compose volumes that its container shares", async () => {
    const services = {
      db: { image, volumes: ["data:/data"] },
      app: { image, depends_on: ["db"], volumes: ["data:/data", "uploads:/up", "./conf:/conf"] },
    };
    const volumes = { data: {}, uploads: {} };
    writeFileSync(join(directory, "binds.json"), JSON.stringify({ services, volumes }));
    await occupyOne();
    await sh("compose --file binds.json create");
    expect(await nodeOf("app-app-1")).toBe("one");
  });

  test("takes precedence over a soft constraint, with a warning", async () => {
    for (const name of ["soft", "s"]) {
      const words = `--name ${name} -e 'constraint:node==~two' -v $PWD/etc:/here ${image} true`;
      expect(await sh(`docker create ${words} 2>&1`)).toContain("soft conditions are ignored");
      await sh(`docker start ${name}`);
      expect(await nodeOf(name)).toBe("one");
    }
  });

  test("of a volume's directory is on the serving node", async () => {
    await occupyOne();
    await sh("docker volume create -o type=none -o o=bind -o device=$PWD/etc bound");
    expect(await nodeOf(await sh(`docker create -v bound:/d ${image}`))).toBe("one");
  });

  test("is rejected with a volume of another node, unless a constraint requests it", async () => {
    await sh(`docker run --rm ${on("two")} -v pg:/d ${image} touch /d/rows`);
    for (const words of ["-v $PWD:/backup", "--name b --mount type=bind,src=$PWD,dst=/backup"]) {
      await expect(sh(`docker run --rm -v pg:/d ${words} ${image} true`)).rejects.toThrow(
        /volume pg is on two; bind mount source .* is on one/,
      );
    }
    const backup = `docker run --rm ${on("two")} -v pg:/d -v $PWD:/backup ${image} ls /d`;
    expect(await sh(backup)).toBe("rows");
  });
});

describe.runIf(isPossible)("an image name", () => {
  test("resolves to the latest build on every node, even if the registry tag moved", async () => {
    const name = `${publicRegistry}/site:latest`;
    await build("two", name, "1");
    const id = await build("one", name, "2");
    await onEngine("one", `tag ${name} ${publicRegistry}/site:2`);
    await onEngine("one", `push ${publicRegistry}/site:2`);
    await onEngine("two", `push ${name}`);
    expect(await sh(`docker image inspect --format '{{.Id}}' ${name}`)).toBe(id);
    expect(await versionOf(`${on("two")} ${name}`)).toBe("2");
    await sh(`docker pull ${name}`);
    expect(await versionOf(`${on("one")} ${name}`)).toBe("1");
  });

  test("of a local build runs on its node, and is rejected on another", async () => {
    await build("one", "local:1", "1");
    const id = await build("two", "local:1", "2");
    expect(await sh("docker image inspect --format '{{.Id}}' local:1")).toBe(id);
    expect(await versionOf("local:1")).toBe("2");
    await expect(versionOf(`${on("one")} local:1`)).rejects.toThrow("image local:1 is on two");
    expect(await sh("docker ps --all --quiet")).toBe("");
  });

  test("stays with its new image when the old one gets another name", async () => {
    const old = await build("one", "shop:live", "1");
    await build("two", "shop:next", "2");
    await sh("docker tag shop:next shop:live");
    // A task on this node would get any image that still has the name.
    expect(await onEngine("one", "images --quiet shop:live")).toBe("");
    await sh(`docker tag ${old} shop:previous`);
    expect([await versionOf("shop:live"), await versionOf("shop:previous")]).toEqual(["2", "1"]);
    await sh("docker tag shop:previous shop:live");
    expect(await versionOf("shop:live")).toBe("1");
    expect(await onEngine("two", "images --quiet shop:live")).toBe("");
  });

  test("is removed although a container uses its earlier image", async () => {
    await build("one", "gone:1", "1");
    await sh("docker create gone:1");
    await build("two", "gone:1", "2");
    await sh("docker rmi gone:1");
    expect(await sh("docker images --quiet gone")).toBe("");
  });

  test("does not fall back to an earlier image after a prune", async () => {
    const labeled = (version: string) => [`LABEL pruned=${version}`];
    await ensureTestImage(hosts.engine("one").socketPath, "pruned:1", labeled("1"));
    await sh("docker create pruned:1");
    await ensureTestImage(hosts.engine("two").socketPath, "pruned:1", labeled("2"));
    await sh("docker image prune --all --force --filter label=pruned");
    expect(await sh("docker images --quiet pruned")).toBe("");
  });
});

describe.runIf(isPossible)("a refused request changes nothing:", () => {
  test("rmi", async () => {
    const name = `${publicRegistry}/only:1`;
    const id = await build("one", name, "1");
    await onEngine("one", `push ${name}`);
    await sh(`docker run -d --init ${on("two")} ${name} sleep 999`);
    for (const words of [name, id, `--force ${id}`]) {
      await expect(sh(`docker rmi ${words}`)).rejects.toThrow("conflict");
      expect(await onEngine("one", `images --quiet --no-trunc ${name}`), words).toBe(id);
    }
  });

  test("volume create", async () => {
    const options = "-o type=tmpfs -o device=tmpfs";
    // The engine cannot create the volume's directory.
    writeFileSync(join(hosts.engine("two").path, "data", "volumes", "half"), "");
    await expect(sh(`docker volume create ${options} half`)).rejects.toThrow("node two");
    expect(await onEngine("one", "volume ls --quiet --filter name=half")).toBe("");
  });

  test("container create", async () => {
    // The subnet has no address left for a second container.
    await sh("docker network create --driver overlay --subnet 10.58.0.0/30 tiny");
    const create = (volume: string) => sh(`docker create --network tiny -v ${volume}:/d ${image}`);
    await create("first").catch(() => undefined);
    const before = await sh("docker ps --all --quiet; docker volume ls --quiet");
    await expect(create("second")).rejects.toThrow("cannot connect to network tiny");
    expect(await sh("docker ps --all --quiet; docker volume ls --quiet")).toBe(before);
  });

  test("container create on a node with an outdated image", async () => {
    const name = `${publicRegistry}/late:1`;
    const old = await build("two", name, "1");
    await build("one", name, "2");
    await onEngine("one", `push ${name}`);
    await sh("docker network create --driver overlay --subnet 10.57.0.0/29 small");
    const create = (words: string) => sh(`docker create ${on("two")} ${words}`);
    let last = await create(`--network small ${image}`);
    await expect(async () => {
      for (let count = 0; count < 8; count++) last = await create(`--network small ${image}`);
    }).rejects.toThrow("cannot connect");
    const refusals = { "--memory 1k": "memory limit", "--network small": "cannot connect" };
    for (const [words, reason] of Object.entries(refusals)) {
      await expect(create(`${words} ${name}`)).rejects.toThrow(reason);
      expect(await onEngine("two", `images --quiet --no-trunc ${name}`), words).toBe(old);
    }
    await sh(`docker rm ${last}`);
    const id = await create(`--network small ${name} sh -c 'echo $VERSION'`);
    expect(await sh(`docker inspect --format '{{.Config.Image}}' ${id}`)).toBe(name);
    expect(await sh(`docker start --attach ${id}`)).toBe("2");
  });

  test("network rm and prune", async () => {
    await sh("docker network create --driver overlay used");
    await sh(`docker service create -d --no-resolve-image --replicas 0 --network used ${image}`);
    await sh(`docker create --network used ${image}`);
    const path = `/v1.52/networks/used`;
    const before = (await ask(socketOf("one"), { path })).text;
    await expect(sh("docker network rm used")).rejects.toThrow("in use by service");
    await sh("docker network prune --force");
    expect((await ask(socketOf("one"), { path })).text).toBe(before);
  });
});

describe.runIf(isPossible)(title, () => {
  test("checks credentials for docker login", async () => {
    const login = (password: string) =>
      sh(
        `echo ${password} | docker login -u ${account.username} --password-stdin ${privateRegistry}`,
      );
    await expect(login("wrong")).rejects.toThrow(/401|unauthorized/i);
    expect(await login(account.password)).toContain("Login Succeeded");
  });

  test("shows the built-in networks with the IDs that containers have", async () => {
    const gateway = "{{(index .IPAM.Config 0).Gateway}}";
    expect(await sh(`docker network inspect --format '${gateway}' bridge`)).toBe("172.31.9.1");
    for (const name of ["bridge", "host", "none"]) {
      const id = await sh(`docker network ls --quiet --no-trunc --filter name=^${name}$`);
      await sh(`docker create --name in-${name} ${on("two")} --network ${id} ${image}`);
      const format = `{{.NetworkSettings.Networks.${name}.NetworkID}}`;
      expect(await sh(`docker inspect --format '${format}' in-${name}`)).toBe(id);
    }
  });

  test("changes the aliases and the address of a container that is not running", async () => {
    await sh("docker network create --driver overlay --subnet 10.59.0.0/24 ov");
    await sh(`docker create --name web ${on("two")} --network ov ${image}`);
    await sh("docker network connect --alias first ov web; docker start web");
    const show = () => sh("docker inspect --format '{{json .NetworkSettings.Networks.ov}}' web");
    expect(await show()).toContain('"first"');
    await expect(sh("docker network connect --alias late ov web")).rejects.toThrow(
      "already exists",
    );
    await sh("docker stop web; docker network connect --ip 10.59.0.99 ov web; docker start web");
    expect(await show()).toContain('"IPAddress":"10.59.0.99"');
    const verbose = () => sh("docker network inspect --verbose ov");
    await hosts.until("the container's name", verbose, /"EndpointIP": "10.59.0.99"/);
  });

  test("lets a worker serve requests for its own containers", async () => {
    const worker = await openDockerShell(socketOf("two"), directory);
    await sh(`docker create ${on("one")} ${image}; docker run -d --name own ${on("two")} ${image}`);
    expect(await worker.sh("docker ps --all --format '{{.Names}}'")).toBe("own");
    expect(await worker.sh("echo hello | docker exec --interactive own cat")).toBe("hello");
    expect(await worker.sh(`docker run --rm ${image} echo hello`)).toBe("hello");
    const copy = "echo note > note; docker cp note own:/note; docker cp own:/note - | tar -xO";
    expect(await worker.sh(copy)).toBe("note");
    expect(await worker.sh("docker info --format '{{.Name}} {{.Containers}}'")).toBe("two 1");
  });
});
