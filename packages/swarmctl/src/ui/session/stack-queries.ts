// What the cards of stacks show. No registry, repository or node is asked, because every open overview repeats this.
import { listRecords } from "@swarmkit/proto/records";
import type { Service } from "@swarmkit/proto/types";
import { listTrackedImages, watchRecords } from "@swarmkit/spec/images";
import { ownerIdOf } from "@swarmkit/spec/releases";
import { dependenciesOf } from "@swarmkit/spec/stack";
import { ignoring } from "../../client/rpc-error.ts";
import { formatRelease } from "../../format/images.ts";
import { serviceName } from "../../format/names.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { judgeHistory } from "../../stack/history/judge-revisions.ts";
import { loadStackHistory } from "../../stack/history/stack-history.ts";
import { loadPresent, ofStack } from "../../stack/present.ts";
import { listUrls, type UrlFacts } from "../../stack/report/list-urls.ts";
import type { StackDetails } from "../../view-model/areas/inventory.ts";
import type { QueryResult } from "../../view-model/queries.ts";
import { listBackupStatuses } from "./backup-queries.ts";

const ifMissing = ignoring("UNIMPLEMENTED", "PERMISSION_DENIED");

export async function describeStacks(
  context: CommandContext,
  names: readonly string[],
): Promise<QueryResult<"stacks">> {
  const { client } = context;
  const [{ nodes }, { services }, gateway, watches, statuses, histories] = await Promise.all([
    client.call("ListNodes", {}),
    client.call("ListServices", {}),
    client.call("GetGateway", {}).catch(ifMissing),
    listRecords(client, watchRecords).catch(ifMissing),
    listBackupStatuses(context),
    Promise.all(names.map((name) => loadStackHistory(client, name).catch(ifMissing))),
  ]);
  const stacks = names.map((name, index) => {
    const history = histories[index] ?? [];
    const own = ofStack(services, name).filter(({ spec }) => ownerIdOf(spec) === undefined);
    return {
      name,
      history,
      own,
      isSettled: (history.at(-1)?.outcome ?? "deployed") === "deployed",
    };
  });
  // Tasks decide the outcome of a deployment, and the address of a port in host mode.
  const serviceIds = stacks.flatMap(({ isSettled, own }) =>
    own.filter((it) => !isSettled || hasHostPort(it)).map(({ id }) => id),
  );
  const [{ tasks }, present] = await Promise.all([
    serviceIds.length === 0 ? { tasks: [] } : client.call("ListTasks", { filters: { serviceIds } }),
    stacks.every(({ isSettled }) => isSettled) ? undefined : loadPresent(context),
  ]);
  const routes = gateway?.serviceId ? gateway.routes : [];
  const facts = { nodes, services, tasks, routes, place: context.findPlace() };
  const checks = new Map(watches?.map(({ key, record }) => [key, record.checks]));
  const isOutdated = ({ id, spec }: Service): boolean =>
    listTrackedImages(spec).some(({ digest, image }) =>
      checks.get(id)?.some((it) => it.image === image && it.latest !== "" && it.latest !== digest),
    );
  const rows = stacks.map(({ history, name, own }): StackDetails => {
    const last = (present ? judgeHistory(history, { ...present, tasks }, name) : history).at(-1);
    return {
      name,
      urls: listUrls(own, facts),
      image: formatRelease(chooseMain(own, facts)?.spec.task.container?.image ?? ""),
      deployment: last && {
        number: last.number,
        createdAt: last.createdAt,
        outcome: last.outcome,
        author: last.cause === "other changes" ? "" : last.author,
      },
      outdated: own.filter(isOutdated).map(serviceName).sort(),
      backups: statuses.rows
        .filter((row) => own.some((it) => serviceName(it) === row.name))
        .map(({ isPartial, name, savedAt, state }) => ({ isPartial, name, savedAt, state })),
    };
  });
  return { rows, notes: [] };
}

function hasHostPort({ spec }: Service): boolean {
  return spec.endpoint?.ports.some(({ publishMode }) => publishMode === "HOST") ?? false;
}

/** The service at the stack's address, or else the one that depends on the most others. */
function chooseMain(services: readonly Service[], facts: UrlFacts): Service | undefined {
  const [url = ""] = listUrls(services, facts);
  const count = ({ spec }: Service): number => dependenciesOf(spec).size;
  return (
    services.find((it) => url.includes("://") && listUrls([it], facts).includes(url)) ??
    services.toSorted(
      (a, b) => count(b) - count(a) || (serviceName(a) < serviceName(b) ? -1 : 1),
    )[0]
  );
}
