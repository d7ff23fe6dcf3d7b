import { formatFinding, withFindings } from "@swarmkit/spec/admission";
import { readNodeSpec, toDockerNode } from "@swarmkit/spec/docker";
import { readFilters } from "../../../core/docker-api/filters.ts";
import { filterKeys, toNodeFilters } from "../../../core/docker-api/list-filters.ts";
import {
  keepOmittedPolicies,
  warnOfKeptLabels,
} from "../../../core/docker-api/omitted-policies.ts";
import { hostOf } from "../../../core/model/engine-support.ts";
import { unwrap } from "../../base/refusal-error.ts";
import { answerEmpty, answerJson, answerList, withWarnings } from "../http/answer.ts";
import { take } from "../http/api-problem.ts";
import { isAsked, readObjectVersion } from "../http/read-request.ts";
import type { Route } from "../http/route.ts";
import { type DockerApiNode, openSwarm } from "./context.ts";
import { openObject } from "./find-object.ts";
import { readSpec } from "./read-spec.ts";

export function nodeRoutes(node: DockerApiNode): readonly Route[] {
  return [
    {
      method: "GET",
      path: "/nodes",
      answer: async (call) => {
        const asked = take(readFilters(call.query.get("filters"), filterKeys.nodes));
        const filters = take(toNodeFilters(asked));
        const { nodes } = await openSwarm(node, call).call("ListNodes", { filters });
        return answerList(nodes, toDockerNode);
      },
    },
    {
      method: "GET",
      path: "/nodes/{id}",
      answer: async (call) => {
        const { found } = await openObject(node, call, "node");
        return answerJson(toDockerNode(found));
      },
    },
    {
      method: "POST",
      path: "/nodes/{id}/update",
      answer: async (call) => {
        const nodeVersion = readObjectVersion(call, "node");
        const { found, swarm } = await openObject(node, call, "node");
        const posted = await readSpec(call, "NodeSpec", readNodeSpec, found.spec);
        const { spec } = unwrap(
          keepOmittedPolicies(posted, found.spec, call.request.headers["user-agent"]),
        );
        const findings = warnOfKeptLabels(hostOf(found), posted, spec);
        const request = { nodeId: found.id, nodeVersion, spec };
        await swarm.call("UpdateNode", withFindings(request, findings));
        return withWarnings(answerEmpty(), findings.map(formatFinding));
      },
    },
    {
      method: "DELETE",
      path: "/nodes/{id}",
      answer: async (call) => {
        const { found, swarm } = await openObject(node, call, "node");
        await swarm.call("RemoveNode", { nodeId: found.id, force: isAsked(call, "force") });
        return answerEmpty();
      },
    },
  ];
}
