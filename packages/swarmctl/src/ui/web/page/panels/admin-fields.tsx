import type { AdminAction } from "../../../../view-model/areas/admin.ts";
import { verbatim } from "../components/verbatim.ts";
import type { Props } from "./fields.ts";

export function AdminFields({ initial, onChange }: Props<AdminAction>) {
  switch (initial.kind) {
    case "rotate-secret":
      return (
        <label className="stack labeled">
          New value
          <textarea
            {...verbatim}
            className="field code"
            rows={4}
            required
            onChange={({ target }) => onChange({ ...initial, data: target.value })}
          />
          <span className="muted">A line break at the end becomes part of the secret.</span>
        </label>
      );
    case "revoke":
      return (
        <label className="row">
          <input
            type="checkbox"
            onChange={({ target }) => onChange({ ...initial, includesIssued: target.checked })}
          />
          Also revoke the access that it has issued (--issued)
        </label>
      );
  }
}
