import {
  readConfigSpec,
  readSecretSpec,
  toDockerConfig,
  toDockerSecret,
} from "@swarmkit/spec/docker";
import { readFilters } from "../../../core/docker-api/filters.ts";
import { filterKeys, toDataFilters } from "../../../core/docker-api/list-filters.ts";
import { answerEmpty, answerJson, answerList } from "../http/answer.ts";
import { take } from "../http/api-problem.ts";
import { readObjectVersion } from "../http/read-request.ts";
import type { ApiCall, Route } from "../http/route.ts";
import { type DockerApiNode, openSwarm } from "./context.ts";
import { openObject } from "./find-object.ts";
import { readSpec } from "./read-spec.ts";
import { findStackCommand, omitManual, withOrigin } from "./stack-commands.ts";

export function secretRoutes(node: DockerApiNode): readonly Route[] {
  return [
    {
      method: "GET",
      path: "/secrets",
      answer: async (call) => {
        const filters = readDataFilters(call);
        const swarm = openSwarm(node, call);
        const { secrets } = await swarm.call("ListSecrets", { filters });
        return answerList(await omitManual(call, swarm, filters.labels, secrets), toDockerSecret);
      },
    },
    {
      method: "POST",
      path: "/secrets/create",
      answer: async (call) => {
        const swarm = openSwarm(node, call);
        const spec = await readSpec(call, "SecretSpec", readSecretSpec);
        const { secret } = await swarm.call("CreateSecret", withOrigin(call, { spec }));
        return answerJson({ entries: { ID: secret?.id ?? "" } }, 201);
      },
    },
    {
      method: "GET",
      path: "/secrets/{id}",
      answer: async (call) => {
        const { found } = await openObject(node, call, "secret");
        return answerJson(toDockerSecret(found));
      },
    },
    {
      method: "POST",
      path: "/secrets/{id}/update",
      answer: async (call) => {
        const secretVersion = readObjectVersion(call, "secret");
        const { found, swarm } = await openObject(node, call, "secret");
        const spec = await readSpec(call, "SecretSpec", readSecretSpec, found.spec);
        await swarm.call("UpdateSecret", { secretId: found.id, secretVersion, spec });
        findStackCommand(call)?.definedIds.add(found.id);
        return answerEmpty();
      },
    },
    {
      method: "DELETE",
      path: "/secrets/{id}",
      answer: async (call) => {
        const { found, swarm } = await openObject(node, call, "secret");
        await swarm.call("RemoveSecret", { secretId: found.id });
        return answerEmpty(204);
      },
    },
  ];
}

export function configRoutes(node: DockerApiNode): readonly Route[] {
  return [
    {
      method: "GET",
      path: "/configs",
      answer: async (call) => {
        const filters = readDataFilters(call);
        const swarm = openSwarm(node, call);
        const { configs } = await swarm.call("ListConfigs", { filters });
        return answerList(await omitManual(call, swarm, filters.labels, configs), toDockerConfig);
      },
    },
    {
      method: "POST",
      path: "/configs/create",
      answer: async (call) => {
        const swarm = openSwarm(node, call);
        const spec = await readSpec(call, "ConfigSpec", readConfigSpec);
        const { config } = await swarm.call("CreateConfig", withOrigin(call, { spec }));
        return answerJson({ entries: { ID: config?.id ?? "" } }, 201);
      },
    },
    {
      method: "GET",
      path: "/configs/{id}",
      answer: async (call) => {
        const { found } = await openObject(node, call, "config");
        return answerJson(toDockerConfig(found));
      },
    },
    {
      method: "POST",
      path: "/configs/{id}/update",
      answer: async (call) => {
        const configVersion = readObjectVersion(call, "config");
        const { found, swarm } = await openObject(node, call, "config");
        const spec = await readSpec(call, "ConfigSpec", readConfigSpec, found.spec);
        await swarm.call("UpdateConfig", { configId: found.id, configVersion, spec });
        findStackCommand(call)?.definedIds.add(found.id);
        return answerEmpty();
      },
    },
    {
      method: "DELETE",
      path: "/configs/{id}",
      answer: async (call) => {
        const { found, swarm } = await openObject(node, call, "config");
        await swarm.call("RemoveConfig", { configId: found.id });
        return answerEmpty(204);
      },
    },
  ];
}

function readDataFilters({ query }: ApiCall): ReturnType<typeof toDataFilters> {
  return toDataFilters(take(readFilters(query.get("filters"), filterKeys.data)));
}
