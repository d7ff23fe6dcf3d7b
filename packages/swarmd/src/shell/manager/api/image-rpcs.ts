// The rows of the RPC table with which clients look up, push and remove images.
import { removeImage } from "../../../core/images/pushed-images.ts";
import { inTransaction, onAnyManager, onLeader, type Row } from "./rpc.ts";

type ImageRpc =
  | "ResolveImage"
  | "CheckImages"
  | "FindBlobs"
  | "FindMissingImages"
  | "PushBlob"
  | "CommitImage"
  | "RemoveImage";

export const imageRpcs: { readonly [Name in ImageRpc]: Row<Name> } = {
  ResolveImage: onAnyManager("reveal", "registry", ({ images }, request, { caller, signal }) =>
    images.resolve(request, signal, caller.principal),
  ),
  CheckImages: onLeader("read", "registry", ({ imageChecks }, request, { caller, signal }) =>
    imageChecks.check(request, signal, caller.principal),
  ),
  FindBlobs: onAnyManager("read", "image", ({ blobs }, request) => blobs.find(request)),
  FindMissingImages: onAnyManager("read", "image", ({ blobs }) => blobs.findMissingImages()),
  PushBlob: onAnyManager("create", "image", ({ blobs }, requests) => blobs.push(requests)),
  CommitImage: onLeader("create", "image", async function* ({ commitImage }, request, call) {
    yield await commitImage(request, call);
  }),
  RemoveImage: inTransaction("delete", "image", (request, tx, { principal }) =>
    removeImage(tx, request, principal),
  ),
};
