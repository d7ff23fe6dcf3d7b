// Runs shell scripts in which `docker` and `compose` are current clients of one Docker API socket.
import { type RunResult, run } from "../../../scripts/lib/base/run.ts";
import { ensureCondaProgram } from "../../../scripts/lib/debian/conda-programs.ts";

export interface DockerShell {
  attempt(script: string): Promise<RunResult>;
  /** Returns the output, and throws unless the script succeeds. */
  sh(script: string): Promise<string>;
}

/** `directory` is the working directory, and holds the clients' configuration. The Compose project is `app`. */
export async function openDockerShell(socket: string, directory: string): Promise<DockerShell> {
  const docker = await ensureCondaProgram("docker");
  const compose = await ensureCondaProgram("docker-compose");
  const programs = `docker() { ${docker} "$@"; }; compose() { ${compose} --project-name app "$@"; }`;
  const environment = {
    PATH: process.env["PATH"],
    DOCKER_CONFIG: directory,
    DOCKER_HOST: `unix://${socket}`,
  };
  const attempt = (script: string): Promise<RunResult> =>
    run("sh", ["-ec", `${programs}\n${script}`], {
      cwd: directory,
      environment,
      timeoutMs: 100_000,
    });
  return {
    attempt,
    sh: async (script) => {
      const { status, stderr, stdout } = await attempt(script);
      if (status !== 0) throw new Error(`${script} exited with code ${status}: ${stderr}`);
      return stdout.trim();
    },
  };
}

/** Returns the flag that places a container on a node. */
export function on(node: string): string {
  return `--env constraint:node==${node}`;
}
