import { currentKey, lineageRecords } from "@swarmkit/spec/backups";
import type { ReadView } from "../store/types.ts";
import { findRecord } from "./records.ts";

/** A drill is a copy of a swarm that is still in production, and must not act in its name. */
export function isDrill(view: ReadView): boolean {
  return findRecord(view, lineageRecords, currentKey)?.isDrill === true;
}
