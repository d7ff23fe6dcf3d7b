// A write is a push over SSH and an issue, so it needs the host key, the repository and the SQLite database.
import { readFileSync, rmSync } from "node:fs";
import { expect } from "vitest";
import { runOrThrow } from "../../scripts/lib/base/run.ts";
import { buildGiteaImage } from "../../scripts/lib/images/example-images.ts";
import { type ExampleLab, password } from "../lib/apps/example-lab.ts";
import { describeScenario } from "../lib/apps/example-scenario.ts";

const issues = "repos/owner/notes/issues";

async function call(lab: ExampleLab, path: string, body?: object) {
  const data = body === undefined ? [] : ["--json", JSON.stringify(body)];
  return JSON.parse(await lab.visit(`/api/v1/${path}`, "--user", `owner:${password}`, ...data));
}

/** Clones the repository, and runs a script in the clone. SSH refuses a host key that differs from the first. */
function inClone(lab: ExampleLab, script: string): Promise<string> {
  const ssh = `ssh -F none -i ${lab.path("key")} -o IdentitiesOnly=yes -o IdentityAgent=none -o BatchMode=yes -o StrictHostKeyChecking=accept-new -o UserKnownHostsFile=${lab.path("known-hosts")}`;
  const clone = lab.path("clone");
  rmSync(clone, { recursive: true, force: true });
  return lab.hosts.runOutside(
    ...["env", `GIT_SSH_COMMAND=${ssh}`, "GIT_CONFIG_GLOBAL=/dev/null", "sh", "-ec"],
    `git clone -q ssh://git@${lab.address}:2222/owner/notes.git ${clone}; cd ${clone}; ${script}`,
  );
}

describeScenario({
  name: "gitea",
  buildImages: async () => [await buildGiteaImage()],
  services: ["server"],
  hasRoute: true,

  async setUp(lab) {
    await lab.mustCtl(
      `task exec --user git gitea_server gitea admin user create --admin --username owner --email owner@example.com --password ${password} --must-change-password=false`,
    );
    await lab.hosts.until("the site", () => lab.visit("/api/healthz"), /"pass"/);
    await runOrThrow("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", lab.path("key")]);
    await call(lab, "user/keys", { title: "test", key: readFileSync(lab.path("key.pub"), "utf8") });
    await call(lab, "user/repos", { name: "notes", auto_init: true });
  },

  async checkHealth(lab) {
    expect(JSON.parse(await lab.visit("/api/healthz")).status).toBe("pass");
  },

  async write(lab, value) {
    const author = "-c user.name=Owner -c user.email=owner@example.com";
    await inClone(lab, `git ${author} commit -q --allow-empty -m ${value}; git push -q`);
    await call(lab, issues, { title: value });
  },

  async read(lab) {
    const commits = (await inClone(lab, "git log --format=%s --grep ^value")).split("\n");
    const titles = (await call(lab, issues)).map(({ title }) => title);
    expect(titles.toSorted()).toEqual(commits.toSorted());
    return commits;
  },
});
