// Images for the WordPress stack, built from Debian packages installed on this machine.
import { existsSync, globSync, mkdirSync, readFileSync, realpathSync, statSync } from "node:fs";
import { basename, join, relative } from "node:path";
import type { TarEntry } from "../../../packages/swarmctl/src/local/tar.ts";
import { runOrThrow } from "../../../scripts/lib/base/run.ts";
import { unpackPackages } from "../../../scripts/lib/debian/debian-packages.ts";
import type { ProgramImage } from "../../../scripts/lib/images/program-image.ts";

const packages = ["wordpress", "libphp-phpmailer", "php-getid3"];

/** Lists the contents of the WordPress and database images. */
export async function describePressImages(dir: string): Promise<readonly ProgramImage[]> {
  const root = join(dir, "wordpress");
  mkdirSync(root, { recursive: true });
  await unpackPackages("bookworm", packages, root);
  const askPhp = async (value: string): Promise<string> =>
    (await runOrThrow("php", ["-r", `echo ${value};`])).stdout;
  const [extensions, iniFile] = [
    await askPhp("PHP_EXTENSION_DIR"),
    await askPhp("php_ini_loaded_file()"),
  ];
  // Listed in dependency order.
  const needed = ["ctype", "tokenizer", "mysqlnd", "mysqli"];
  const modules = needed.map((name) => join(extensions, `${name}.so`)).filter(existsSync);
  const share = join(root, "usr/share");
  const settings = modules.map((path) => `extension=${basename(path)}`);
  // Debian's PHP needs the system time zone files to handle dates.
  const zones = globSync("/usr/share/zoneinfo/{UTC,zone.tab,Etc/UTC}");
  const tables = globSync(
    "/usr/share/mysql/{mysql_system_tables*.sql,errmsg*,english/*,charsets/*}",
  );
  return [
    {
      name: "press:1",
      programs: {
        "/usr/bin/php": realpathSync("/usr/bin/php"),
        ...Object.fromEntries(modules.map((path) => [path, path])),
      },
      entries: [
        ...readDir(join(share, "wordpress"), "www"),
        ...readDir(join(share, "php"), "usr/share/php"),
        ...zones.map((path) => readEntry(path, path.slice(1))),
        { type: "file", path: iniFile.slice(1), data: Buffer.from(settings.join("\n")) },
      ],
    },
    {
      name: "press-db:1",
      programs: {
        "/usr/sbin/mariadbd": "/usr/sbin/mariadbd",
        "/usr/bin/cat": "/usr/bin/cat",
        "/usr/bin/test": "/usr/bin/test",
      },
      entries: tables.map((path) => readEntry(path, path.slice(1))),
    },
  ];
}

/** Reads all files in a directory recursively, following symbolic links. */
function readDir(dir: string, path: string): readonly TarEntry[] {
  return globSync("**/*", { cwd: dir })
    .map((name) => join(dir, name))
    .filter((file) => existsSync(file) && statSync(file).isFile())
    .map((file) => readEntry(file, join(path, relative(dir, file))));
}

function readEntry(file: string, path: string): TarEntry {
  return { type: "file", path, data: readFileSync(file) };
}
