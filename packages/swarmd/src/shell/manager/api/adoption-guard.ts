// Keeps any client from stopping a Compose project whose files the stack would lack, unless it has accepted that.

import type { Finding } from "@swarmkit/proto/types";
import { adviseConsent, findOwnFileRisks } from "@swarmkit/spec/admission";
import { protectsData } from "@swarmkit/spec/data-model";
import {
  composeLabels,
  formatProjectRequest,
  type ListedContainer,
  type ProjectResult,
  projectOf,
} from "@swarmkit/spec/local-data-operations";
import { refuseWith } from "../../../core/lib/outcome.ts";
import type { ReadView } from "../../../core/store/types.ts";
import { readBody } from "../../base/net/read-body.ts";
import { RefusalError, unwrap } from "../../base/refusal-error.ts";

const answerBytesMax = 16 * 1024 * 1024;

type Ask = (
  method: string,
  path: string,
) => Promise<{ readonly status: number; readonly body: AsyncIterable<Uint8Array> }>;

/**
 * `path` is that of the request to suspend the project. The stack's services do not exist yet, so the swarm's default
 * decides, and a client accepts the risks of those that decline protection.
 */
export async function checkSuspension(
  view: ReadView,
  { path, project }: { readonly path: string; readonly project: string },
  ask: Ask,
): Promise<void> {
  if (!protectsData(view, { annotations: { labels: {} } })) return;
  const filters = JSON.stringify({ label: [`${composeLabels.project}=${project}`] });
  const query = new URLSearchParams({ all: "1", filters });
  const containers = await read<ListedContainer[]>(ask, "GET", `/containers/json?${query}`);
  const listing = read<ProjectResult>(ask, "POST", formatProjectRequest(project, "files"));
  const { files } = await listing.catch((error: unknown): ProjectResult => {
    if (error instanceof RefusalError && error.code === "permission-denied") return {};
    throw error;
  });
  const accepted = new URLSearchParams(path.split("?")[1]).getAll("accept");
  const open = containers
    .filter((it) => projectOf(it) === project)
    .flatMap((it) => findOwnFileRisks(project, it, files))
    .find(({ risk = "" }) => !accepted.includes(risk));
  if (open === undefined) return;
  const finding: Finding = { ...open, code: "own-files", severity: "error", subject: project };
  unwrap(refuseWith("failed-precondition", { ...finding, remedy: adviseConsent(open, undefined) }));
}

async function read<T>(ask: Ask, method: string, path: string): Promise<T> {
  const { body, status } = await ask(method, path);
  const text = (await readBody(body, answerBytesMax)).toString();
  if (status !== 200)
    throw new RefusalError("unavailable", `cannot examine the project's containers: ${text}`);
  return JSON.parse(text) as T;
}
