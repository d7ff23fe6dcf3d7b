import { RefusalError } from "../../base/refusal-error.ts";
import { answerJson } from "../http/answer.ts";
import { ApiProblem } from "../http/api-problem.ts";
import type { Route } from "../http/route.ts";
import { type DockerApiNode, openSwarm } from "./context.ts";

export function distributionRoutes(node: DockerApiNode): readonly Route[] {
  return [
    {
      method: "GET",
      path: "/distribution/{name...}/json",
      answer: async (call) => {
        const header = call.request.headers["x-registry-auth"];
        const registryAuth = typeof header === "string" ? header : "";
        const image = call.parameters["name"] ?? "";
        try {
          const found = await openSwarm(node, call).describeImage({
            image,
            registryAuth,
            stack: "",
          });
          const { digest, mediaType, platforms, size } = found;
          const descriptor = { entries: { mediaType, digest, size } };
          const shown = platforms.map(({ architecture, os }) => ({
            entries: { architecture, os },
          }));
          return answerJson({ entries: { Descriptor: descriptor, Platforms: shown } });
        } catch (error) {
          throw toDistributionProblem(error);
        }
      },
    },
  ];
}

/** Like Docker Engine, returns the registry's error without the gRPC prefix. */
function toDistributionProblem(error: unknown): unknown {
  if (!(error instanceof RefusalError)) return error;
  const status = { "not-found": 404, "failed-precondition": 401, "invalid-argument": 400 }[
    error.code as string
  ];
  return new ApiProblem(status ?? 500, error.message, { cause: error });
}
