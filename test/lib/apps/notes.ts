// A Compose project that stores each note three times: in PostgreSQL, in ./data, and in its image's VOLUME.
import { setTimeout as sleep } from "node:timers/promises";
import { formatShellLine } from "../../../packages/spec/src/parse/index.ts";
import { installLargeImage } from "../../../scripts/debian-hosts/debian-engine-host.ts";
import { buildPostgresImage } from "../../../scripts/lib/images/postgres-image.ts";
import type { UsedServers } from "../hosts/used-servers.ts";

// The test image has no psql, so this sends a startup message, one query and a termination.
const program = String.raw`#!/bin/sh
sql() { printf '\0\0\0\24\0\3\0\0user\0notes\0\0Q\0\0\0\151%-100s\0X\0\0\0\4' "$1" | nc -w 2 db 5432 | tr -c 'A-Za-z0-9 ' '\n'; }
printf 'Content-Type: text/plain\r\n\r\n'
if [ -z "$QUERY_STRING" ]; then sql 'SELECT * FROM notes'; cat /data/notes /state/notes; exit; fi
sql "CREATE TABLE IF NOT EXISTS notes (n text); INSERT INTO notes VALUES ('$QUERY_STRING')" | grep -q 'INSERT 0 1' &&
  echo "$QUERY_STRING" | tee -a /data/notes /state/notes
`;

const dockerfile = `FROM swarmkit-test:latest
COPY notes /www/cgi-bin/notes
VOLUME /state
ENTRYPOINT ["httpd", "-f", "-h", "/www"]`;

const composeFile = `services:
  db:
    image: postgres:17
    pull_policy: never
    command: sh -c 'echo host all all all trust >/tmp/hba; eval "$$(cat /entrypoint.sh) -c hba_file=/tmp/hba"'
    environment: {POSTGRES_USER: notes, POSTGRES_PASSWORD_FILE: /etc/hostname}
    volumes: [pg:/var/lib/postgresql/data]
    restart: always
  web:
    build: web
    init: true
    environment: [RELEASE]
    depends_on: [db]
    ports: ["8090:80"]
    volumes: [./data:/data]
    restart: always
volumes: {pg: {}}`;

export class Notes {
  /** With the time of each acknowledgment. */
  readonly acknowledged = new Map<string, number>();
  readonly #servers: UsedServers;
  #count = 0;

  constructor(servers: UsedServers) {
    this.#servers = servers;
  }

  /** Starts the project under Compose, in ~/notes on the first server. */
  async start(): Promise<void> {
    await installLargeImage(this.#servers.first, await buildPostgresImage());
    await this.checkOut("notes");
    await this.#servers.mustRun("cd notes; docker build -q -t notes-web web; docker compose up -d");
    await this.awaitWrite();
  }

  async checkOut(directory: string): Promise<void> {
    const files = {
      "compose.yaml": composeFile,
      "web/Dockerfile": dockerfile,
      "web/notes": program,
    };
    const writes = Object.entries(files).map(
      ([name, text]) => `${formatShellLine(["printf", "%s", text])} >${name}`,
    );
    await this.#servers.mustRun(
      [`mkdir -p ${directory}/web`, `cd ${directory}`, ...writes, "chmod +x web/notes"].join("; "),
    );
  }

  async write(host = "srv1"): Promise<boolean> {
    this.#count += 1;
    const note = `note${this.#count}x`;
    const isStored = (await this.#request(host, note, 0.5).catch(() => "")).includes(note);
    if (isStored) this.acknowledged.set(note, performance.now());
    return isStored;
  }

  async awaitWrite(host = "srv1"): Promise<void> {
    for (const end = performance.now() + 120_000; !(await this.write(host)); await sleep(50))
      if (performance.now() > end) throw new Error(`no note is accepted at ${host}`);
  }

  /** Keeps writing until one note has been stored after `work`. Returns the longest time without one, in milliseconds. */
  async writeDuring(work: () => Promise<unknown>, host = "srv1"): Promise<number> {
    await this.awaitWrite(host);
    const first = this.acknowledged.size - 1;
    let isOver = false;
    const writing = (async () => {
      for (; !isOver; await sleep(50)) await this.write(host);
    })();
    try {
      await work();
    } finally {
      isOver = true;
      await writing;
    }
    await this.awaitWrite(host);
    const times = [...this.acknowledged.values()].slice(first);
    return Math.max(...times.slice(1).map((time, index) => time - times[index]));
  }

  /** Returns the acknowledged notes that are not served from all three places. */
  async listMissing(): Promise<readonly string[]> {
    const served = await this.#request("srv1", "", 10);
    return [...this.acknowledged.keys()].filter((note) => served.split(note).length - 1 !== 3);
  }

  #request(host: string, query: string, seconds: number): Promise<string> {
    const { hosts } = this.#servers;
    const url = `http://${hosts.host(host).address}:8090/cgi-bin/notes?${query}`;
    return hosts.runOutside("curl", "-sf", "--noproxy", "*", "--max-time", String(seconds), url);
  }
}
