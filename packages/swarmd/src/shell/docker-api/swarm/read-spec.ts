import { getCodec } from "@swarmkit/proto";
import type { DeepPartial, MessageTypes } from "@swarmkit/proto/types";
import { type JsonValue, parseJson, type SpecRequest } from "@swarmkit/spec/docker";
import type { Parsed } from "@swarmkit/spec/template";
import { ApiProblem } from "../http/api-problem.ts";
import { readJsonText } from "../http/read-request.ts";
import type { ApiCall } from "../http/route.ts";

type SpecName = Extract<keyof MessageTypes, `${string}Spec`>;

type SpecOf<Name extends SpecName> = MessageTypes[Name];

type Reader<Name extends SpecName> = (
  json: JsonValue,
  request: SpecRequest<SpecOf<Name>>,
) => Parsed<DeepPartial<SpecOf<Name>>>;

/** Parses the request body as a spec. Fields that Docker's JSON cannot express keep their stored values. */
export async function readSpec<Name extends SpecName>(
  call: ApiCall,
  name: Name,
  read: Reader<Name>,
  stored?: SpecOf<Name>,
): Promise<SpecOf<Name>> {
  const json = take(parseJson(await readJsonText(call)));
  return convertSpec(name, read, json, { apiVersion: call.version, stored });
}

export function convertSpec<Name extends SpecName>(
  name: Name,
  read: Reader<Name>,
  json: JsonValue,
  request: SpecRequest<SpecOf<Name>>,
): SpecOf<Name> {
  return getCodec(name).create(take(read(json, request)));
}

function take<T>(result: Parsed<T>): T {
  if (result.ok) return result.value;
  throw new ApiProblem(400, result.message);
}
