// The interface of the handlers that serve volume requests on a node.
import type {
  StreamOperation,
  VolumeOperation,
  VolumeResult,
} from "../../../core/local-data/volume-request.ts";
import type { OpenRepository } from "../../base/tree-repository.ts";
import type { Bytes, Call } from "./disk.ts";
import type { LocalVolumes } from "./local-volumes.ts";

export interface VolumeRequest<Name extends VolumeOperation> extends Call<Name> {
  readonly volumes: LocalVolumes;
  /** A volume's name, or the name that stands for a path of the host. */
  readonly name: string;
  readonly openRepository?: OpenRepository | undefined;
}

/** A stream can still fail after it has begun. */
export type Handlers<Names extends VolumeOperation> = {
  readonly [Name in Names]: (
    request: VolumeRequest<Name>,
  ) => Promise<Name extends StreamOperation ? Bytes : VolumeResult<Name>>;
};
