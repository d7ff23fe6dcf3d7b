// Generates packages/proto/gen/services.ts: a table of all services and their authorization rules.
import type { Schema, SchemaMethod, SchemaService } from "./proto-schema.ts";
import { formatComment } from "./proto-types.ts";

/** Returns the contents of services.ts, without the header. */
export function formatServices(schema: Schema): string {
  const types = schema.services.map(formatServiceType).join("");
  const tables = schema.services.map(formatService).join("");
  const byName = schema.services.flatMap((service) =>
    service.methods.map(
      ({ name }) => `  readonly ${name}: Services["${service.name}"]["${name}"];\n`,
    ),
  );
  return `import type { Method } from "../src/method.ts";

/** All services, by name. */
export interface Services {
${types}}

/** The methods of all services, by name. */
export interface Rpcs {
${byName.join("")}}

/** The path, message types, streaming mode and authorization rule of every method. */
export const services: Services = {
${tables}};
`;
}

function formatServiceType(service: SchemaService): string {
  const methods = service.methods.map(
    (method) =>
      `${formatComment(method.comment, "    ")}    readonly ${method.name}: Method<` +
      `"${method.request}", "${method.response}", ${method.isClientStreaming}, ${method.isServerStreaming}>;\n`,
  );
  return `${formatComment(service.comment, "  ")}  readonly ${service.name}: {\n${methods.join("")}  };\n`;
}

function formatService(service: SchemaService): string {
  return `  ${service.name}: {\n${service.methods.map(formatMethod).join("")}  },\n`;
}

function formatMethod(method: SchemaMethod): string {
  return `    ${method.name}: {
      path: "${method.path}",
      request: "${method.request}",
      response: "${method.response}",
      clientStreaming: ${method.isClientStreaming},
      serverStreaming: ${method.isServerStreaming},
      isDeprecated: ${method.isDeprecated},
      authorization: {
        roles: ${JSON.stringify(method.roles)},
        insecure: ${method.isInsecure},
      },
    },
`;
}
