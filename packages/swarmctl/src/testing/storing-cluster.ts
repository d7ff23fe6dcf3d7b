// A fake manager that stores changes, for commands that read their own writes. It runs no tasks and does not support
// dry runs.
import { getCodec } from "@swarmkit/proto";
import type { DeepPartial, Resource } from "@swarmkit/proto/types";
import type { Handlers } from "./fake-client.ts";
import { fakeCluster, matchesRecord, type Objects } from "./fake-cluster.ts";

interface Stored {
  readonly id?: string | undefined;
}

export function storingCluster(initial: Objects): Handlers {
  const { services = [], networks = [], secrets = [], configs = [] } = initial;
  const tables = {
    services: [...services],
    networks: [...networks],
    secrets: [...secrets],
    configs: [...configs],
  };
  const resources: DeepPartial<Resource>[] = [];
  let count = 0;
  const create = <T extends Stored>(table: T[], object: T): T => {
    count += 1;
    const created = { ...object, id: `new-${count}` };
    table.push(created);
    return created;
  };
  const update = <T extends Stored>(table: T[], id: string, change: T): T => {
    const index = table.findIndex((object) => object.id === id);
    table[index] = { ...table[index], ...change };
    return table[index];
  };
  const remove = (table: Stored[], id: string): object => {
    table.splice(0, Infinity, ...table.filter((object) => object.id !== id));
    return {};
  };
  return {
    ...fakeCluster({ ...initial, ...tables }),
    CreateService: ({ spec }) => ({ service: create(tables.services, { spec }) }),
    UpdateService: ({ serviceId, spec }) => {
      const previousSpec = tables.services.find(({ id }) => id === serviceId)?.spec;
      return { service: update(tables.services, serviceId, { spec, previousSpec }) };
    },
    RemoveService: ({ serviceId }) => remove(tables.services, serviceId),
    CreateNetwork: ({ spec }) => ({ network: create(tables.networks, { spec }) }),
    RemoveNetwork: ({ networkId }) => remove(tables.networks, networkId),
    CreateSecret: ({ spec }) => ({ secret: create(tables.secrets, { spec }) }),
    UpdateSecret: ({ secretId, spec }) => ({ secret: update(tables.secrets, secretId, { spec }) }),
    RemoveSecret: ({ secretId }) => remove(tables.secrets, secretId),
    CreateConfig: ({ spec }) => ({ config: create(tables.configs, { spec }) }),
    RemoveConfig: ({ configId }) => remove(tables.configs, configId),
    CreateExtension: () => ({}),
    ListResources: ({ filters }) => ({
      resources: resources.filter((it) => matchesRecord(getCodec("Resource").create(it), filters)),
    }),
    CreateResource: (request) => ({ resource: create(resources, request as Stored) }),
    UpdateResource: ({ resourceId, ...change }) => ({
      resource: update(resources, resourceId, change as Stored),
    }),
    RemoveResource: ({ resourceId }) => remove(resources, resourceId),
  };
}
