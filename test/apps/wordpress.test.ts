// A write is an upload through WordPress's XML-RPC API, so it needs both a row in MariaDB and a file in the site's volume.
import { expect } from "vitest";
import { buildWordpressImages } from "../../scripts/lib/images/example-images.ts";
import { type ExampleLab, password } from "../lib/apps/example-lab.ts";
import { describeScenario } from "../lib/apps/example-scenario.ts";

async function call(lab: ExampleLab, method: string, ...more: readonly string[]): Promise<string> {
  const values = ["1", "admin", password, ...more].map(
    (it) => `<param><value>${it}</value></param>`,
  );
  const body = `<methodCall><methodName>${method}</methodName><params>${values.join("")}</params></methodCall>`;
  const answer = await lab.visit(
    "/xmlrpc.php",
    "--header",
    "Content-Type: text/xml",
    "--data",
    body,
  );
  expect(answer).toMatch(/<methodResponse>\s*<params>/);
  return answer;
}

describeScenario({
  name: "wordpress",
  buildImages: buildWordpressImages,
  services: ["web", "db"],
  hasRoute: true,

  async setUp(lab) {
    await lab.hosts.until("the site", () => lab.visit("/wp-admin/install.php"), /weblog_title/);
    const form = `weblog_title=Test&user_name=admin&admin_email=admin@example.com&pw_weak=1&admin_password=${password}&admin_password2=${password}`;
    expect(await lab.visit("/wp-admin/install.php?step=2", "--data", form)).toContain("Success!");
  },

  async checkHealth(lab) {
    expect(await lab.visit("/?feed=rss2")).toContain("Hello world!");
  },

  async write(lab, value) {
    const file = {
      name: `${value}.txt`,
      type: "text/plain",
      bits: `<base64>${btoa(value)}</base64>`,
    };
    const members = Object.entries(file).map(
      ([name, text]) => `<member><name>${name}</name><value>${text}</value></member>`,
    );
    await call(lab, "wp.uploadFile", `<struct>${members.join("")}</struct>`);
  },

  async read(lab) {
    const urls = (await call(lab, "wp.getMediaLibrary")).match(/https:[^<]+\.txt/g) ?? [];
    return await Promise.all([...new Set(urls)].map((url) => lab.visit(url)));
  },
});
