// Errors shared by several parts of the CA. The wording is SwarmKit's.
import { type Refusal, refuse } from "../lib/outcome.ts";

/** The cluster object does not exist. */
export const signerStarting: Refusal = refuse("aborted", "CA signer is still starting");
