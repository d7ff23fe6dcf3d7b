// The rows of the RPC table for stored projects.
import type { Services } from "@swarmkit/proto";
import {
  getProject,
  revealProject,
  saveProjectFiles,
} from "../../../core/deployments/project-files.ts";
import { checkVariables, updateVariables } from "../../../core/deployments/project-variables.ts";
import { hashOf } from "../../identity/join/hash.ts";
import { inTransaction, inView, type Row } from "./rpc.ts";

export const projectRpcs: { readonly [Name in keyof Services["Projects"]]: Row<Name> } = {
  GetProject: inView("read", "project", getProject),
  RevealProject: inView("reveal", "project", revealProject),
  CheckVariables: inView("reveal", "project", (...given) => checkVariables(...given, hashOf)),
  UpdateVariables: inTransaction("update", "project", (...given) =>
    updateVariables(...given, hashOf),
  ),
  SaveProjectFiles: inTransaction("update", "project", (...given) =>
    saveProjectFiles(...given, hashOf),
  ),
};
