import { describe, expect, test } from "vitest";
import { loadTexts } from "../testing/load-texts.ts";
import { formatProject, toPlainProject } from "../to-output.ts";
import type { ProjectOptions } from "./project.ts";

/** The services as `config` shows them, and all that there is to say. */
function load(files: Readonly<Record<string, string>>, options: Partial<ProjectOptions> = {}) {
  const { loaded, messages } = loadTexts(files, { name: "app", ...options });
  const project = loaded === undefined ? {} : toPlainProject(loaded.project);
  return { project: project as Record<string, never>, messages };
}

describe("a Compose file", () => {
  test("is printed in its fully resolved form", () => {
    const file = `
name: Shop!
services:
  web:
    image: web:1.10
    command: serve --port "80 80"
    environment: [A=1, TAG]
    ports: ["8080:80", "53:53/udp"]
    depends_on: [db]
    volumes: ["./site:/site:ro", "data:/data"]
    mem_limit: 1.5g
  db:
    image: db
    stop_grace_period: 90s
volumes:
  data:
`;
    const environment = { TAG: "3", HOME: "/me" };
    const { loaded, messages } = loadTexts({ "compose.yaml": file }, { environment });
    expect(messages).toEqual([]);
    expect(loaded === undefined ? "" : formatProject(loaded.project)).toMatchInlineSnapshot(`
      "name: shop
      services:
        db:
          image: db
          stop_grace_period: "1m30s"
          networks:
            default: null
        web:
          command:
            - serve
            - "--port"
            - "80 80"
          depends_on:
            db:
              condition: service_started
              required: true
          environment:
            A: "1"
            TAG: "3"
          image: web:1.10
          mem_limit: "1610612736"
          ports:
            - mode: ingress
              target: 80
              published: "8080"
              protocol: tcp
            - mode: ingress
              target: 53
              published: "53"
              protocol: udp
          volumes:
            - type: bind
              source: /shop/site
              bind: {}
              target: /site
              read_only: true
            - type: volume
              source: data
              volume: {}
              target: /data
          networks:
            default: null
      networks:
        default:
          name: shop_default
      volumes:
        data:
          name: shop_data
      "
    `);
  });

  test("overrides earlier files when several are merged", () => {
    const first = `
services:
  web:
    image: web:1
    command: [a]
    environment: {A: 1, B: 1, C: 1}
    ports: ["80:80", "81:81"]
    volumes: ["one:/data"]
    healthcheck: {test: [CMD, a], retries: 2}
    logging: {driver: json-file, options: {max-size: 1m}}
volumes: {one: , two: }
`;
    const second = `
services:
  web:
    command: null
    environment: [B=2, D]
    ports: ["80:80", "82:82"]
    volumes: ["two:/data:ro"]
    healthcheck: {test: [CMD, b]}
    logging: {driver: syslog}
    profiles: !reset []
`;
    const { project, messages } = load(
      { "a.yml": first, "b.yml": second },
      { files: ["a.yml", "b.yml"] },
    );
    expect(messages).toEqual([]);
    expect(project["services"]).toMatchObject({
      web: {
        environment: { A: "1", B: "2", C: "1", D: null },
        ports: [{ published: "80" }, { published: "81" }, { published: "82" }],
        volumes: [{ source: "two", target: "/data", read_only: true }],
        healthcheck: { test: ["CMD", "b"], retries: 2 },
        logging: { driver: "syslog" },
      },
    });
    expect(project["services"]).not.toHaveProperty("web.command");
    expect(project["services"]).not.toHaveProperty("web.logging.options");
  });

  test("removes values with !reset, and replaces them with !override", () => {
    const first =
      "services: {web: {image: web, ports: ['80:80'], dns: [1.1.1.1], labels: {a: 1, b: 2}}}";
    const second = `
services:
  web:
    ports: !reset []
    dns: !override [9.9.9.9]
    labels: {a: !reset null}
`;
    const { project } = load({ "a.yml": first, "b.yml": second }, { files: ["a.yml", "b.yml"] });
    expect(project["services"]).toEqual({
      web: { image: "web", dns: ["9.9.9.9"], labels: { b: "2" }, networks: { default: null } },
    });
  });
});

describe("a project", () => {
  test("includes other projects, which resolve their own paths and variables", () => {
    const files = {
      "compose.yaml": `
include: [parts/db.yaml]
services:
  web: {image: web, depends_on: [db]}
  db: {environment: {MODE: fast}}
`,
      "parts/db.yaml": "services: {db: {image: 'db:$DB_TAG', volumes: ['./sql:/sql']}}",
      "parts/.env": "DB_TAG=16",
    };
    const { project, messages } = load(files);
    expect(messages).toEqual([]);
    expect(project["services"]).toMatchObject({
      db: {
        image: "db:16",
        environment: { MODE: "fast" },
        volumes: [{ source: "/shop/parts/sql" }],
      },
    });
  });

  test("extends services from the same file and from other files", () => {
    const files = {
      "compose.yaml": `
services:
  web:
    extends: {file: common/base.yaml, service: app}
    environment: {B: 2}
  job: {extends: web, command: run}
`,
      "common/base.yaml": `
services:
  root: {image: base, env_file: app.env}
  app: {extends: root, environment: {A: 1, B: 1}, volumes: [./x:/x]}
`,
      "common/app.env": "FROM_FILE='yes'\nA=0",
    };
    const { project, messages } = load(files);
    expect(messages).toEqual([]);
    expect(project["services"]).toMatchObject({
      web: {
        image: "base",
        environment: { A: "1", B: "2", FROM_FILE: "yes" },
        volumes: [{ source: "/shop/common/x" }],
      },
      job: { command: ["run"], environment: { A: "1" } },
    });
  });

  test("enables a service only when its profile is active", () => {
    const files = {
      "compose.yaml": `
services:
  web: {image: web, depends_on: {debug: {condition: service_started, required: false}}}
  debug: {image: debug, profiles: [debug]}
  both: {image: both, profiles: [debug, more]}
`,
    };
    const names = (profiles: readonly string[]) =>
      Object.keys(load(files, { profiles }).project["services"] ?? {});
    expect(names([])).toEqual(["web"]);
    expect(names(["more"])).toEqual(["both", "web"]);
    expect(names(["*"])).toEqual(["both", "debug", "web"]);
  });

  test("can be a legacy Distributed Application Bundle", () => {
    const bundle = `{
	"version": "0.1",
	"Services": {
		"web": {
			"Image": "web@sha256:abc", "Command": ["/entry"], "Args": ["-v"], "Env": ["A=b"],
			"Labels": {"tier": "front"}, "Ports": [{"Protocol": "tcp", "Port": 80}],
			"WorkingDir": "/srv", "User": "web", "Networks": ["default"]
		}
	}
}`;
    const { project, messages } = load({ "web.dab": bundle }, { files: ["web.dab"] });
    expect(messages).toEqual([]);
    expect(project["services"]).toEqual({
      web: {
        image: "web@sha256:abc",
        entrypoint: ["/entry"],
        command: ["-v"],
        environment: { A: "b" },
        working_dir: "/srv",
        user: "web",
        deploy: { labels: { tier: "front" } },
        ports: [{ mode: "ingress", target: 80, protocol: "tcp" }],
        networks: { default: null },
      },
    });
  });

  test("is found in the current or a parent directory, or through environment variables", () => {
    const file = "services: {web: {image: 'web:$TAG'}}";
    const found = load({ "compose.yml": file, "sub/.env": "TAG=7" }, { folder: "/shop/sub" });
    expect(found.project["services"]).toMatchObject({ web: { image: "web:7" } });
    const named = load({ "other.yml": file, ".env": "COMPOSE_FILE=other.yml\nTAG=8" });
    expect(named.project["services"]).toMatchObject({ web: { image: "web:8" } });
  });

  test("takes its name from the user, a variable, the file or the directory", () => {
    const name = (file: string, options: Partial<ProjectOptions>) =>
      loadTexts({ "compose.yaml": file }, options).loaded?.project.name;
    const file = "name: from-file\nservices: {web: {image: web}}";
    expect(name(file, { name: "mine" })).toBe("mine");
    expect(name(file, { environment: { COMPOSE_PROJECT_NAME: "variable" } })).toBe("variable");
    expect(name(file, {})).toBe("from-file");
    expect(name("services: {web: {image: web}}", {})).toBe("shop");
  });
});

describe("an error in a file is reported with its location", () => {
  test.each([
    [
      "services:\n  web:\n    imge: x\n",
      '3:5: "imge" cannot be used: services.web has no such key; did you mean "image"?',
    ],
    [
      "services:\n  web:\n    image: x\n    ports: [99999]\n",
      '4:13: services.web.ports[0] cannot be used: "99999" is not a valid container port',
    ],
    [
      "services:\n  web:\n    command: ls\n",
      "2:3: services.web cannot be used: it has no image; add image: NAME",
    ],
    [
      "services:\n  web:\n    image: x\n    volumes: ['a/b:/c']\n",
      "use ./a/b to mount a directory",
    ],
    [
      "services:\n  web:\n    image: x\n    command: a && b\n",
      'the command is not run by a shell, so "&" has no special meaning',
    ],
    [
      "services:\n  web:\n    image: x\n    environment:\n      - A: 1\n",
      "remove the dash before KEY: VALUE",
    ],
    [
      "services:\n  a: {image: x, depends_on: [b]}\n  b: {image: x, depends_on: [a]}\n",
      "the services form a dependency cycle: a → b → a",
    ],
    ["services:\n  web:\n    extends: web\n", "it extends itself"],
    [
      '{"Services": {"web": {"Image": 1, "Ports": 5}}}',
      "services.web.ports cannot be used: it is a string",
    ],
    ["web:\n  image: x\n", '1:1: "web" cannot be used: a Compose file has no such key'],
    ["apiVersion: v1\nkind: Pod\n", "this is a Kubernetes manifest"],
    ["- a\n- b\n", "the file cannot be used: it is a list"],
  ])("%j", (file, message) => {
    expect(load({ "compose.yaml": file }).messages.join("\n")).toContain(message);
  });

  test("a missing file and an empty file", () => {
    expect(load({}, { files: ["lost.yml"] }).messages).toEqual([
      "lost.yml cannot be read: it does not exist; specify a readable file",
    ]);
    expect(load({ "compose.yaml": "" }).messages).toEqual([
      "there is nothing to run: the files define no services; specify a Compose file that defines a service",
    ]);
    expect(load({}).messages[0]).toContain("no Compose file was found");
  });
});
