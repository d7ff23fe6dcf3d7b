// The inputs of the actions on users, secrets, receivers and the gateway.
import { useId, useState } from "react";
import type { AdminAction, Rights } from "../../../../view-model/areas/admin.ts";
import { verbatim } from "../components/verbatim.ts";
import { useLive, useRows } from "../data/live.ts";
import { useQuery } from "../data/query.ts";
import type { Props } from "./fields.ts";

interface Field {
  readonly label: string;
  /** The action's property that gets the input, or a function that returns the changed properties. */
  readonly to: string | ((text: string, isChecked: boolean) => object);
  readonly type?: "checkbox" | "email" | "secret" | "url";
  readonly options?: Readonly<Record<string, string>>;
  readonly initial?: string;
  readonly placeholder?: string;
  readonly hint?: string;
  readonly isChecked?: boolean;
  readonly isOptional?: boolean;
}

const roles = {
  viewer: "Viewer: reads state and logs",
  deployer: "Deployer: operates some stacks",
  admin: "Administrator: may do everything",
};
const formats = {
  slack: "Slack, Mattermost or Discord",
  ntfy: "ntfy",
  json: "Any webhook (JSON)",
  alertmanager: "Alertmanager",
  heartbeat: "Heartbeat for an uptime monitor",
};
const name: Field = { label: "Name", to: "name" };
const access: Field = {
  label: "Access",
  options: { link: "A login link for the web UI", credential: "A credential for swarmctl" },
  to: (text) => ({ isByLink: text === "link" }),
};
const secret: Field = {
  label: "Value",
  to: "data",
  type: "secret",
  hint: "A line break at the end becomes part of the secret.",
};

export function AdminFields({ initial, onChange }: Props<AdminAction>) {
  const [action, setAction] = useState(initial);
  const set = (change: object): void => {
    setAction({ ...action, ...change });
    onChange({ ...action, ...change });
  };
  return useFields(action).map((it) => it && <Input key={it.label} {...it} set={set} />);
}

function useFields(action: AdminAction): readonly (Field | false)[] {
  const known = useRows("stacks").map((it) => it.name);
  const { user } = useLive().session.info ?? {};
  // The plan reports a failure to read this list.
  const removal = useQuery(
    "removal",
    action.kind === "offboard" ? { name: action.name } : undefined,
  );
  switch (action.kind) {
    case "invite":
      return [name, ...listRights(action, known), access];
    case "change-role":
      return listRights(action, known);
    case "offboard":
      return (removal.value?.issued ?? []).map(({ keep: id, text }) => {
        const others = action.keep.filter((it) => it !== id);
        const to: Field["to"] = (_, isKept) => ({ keep: isKept ? [...others, id] : others });
        return toggle(`Keep ${text}`, to, action.keep.includes(id));
      });
    case "revoke":
      return [
        toggle(
          "Also revoke the access that was issued with it",
          "includesIssued",
          action.includesIssued,
        ),
      ];
    case "create-secret": {
      const isOptional = user?.role !== "deployer";
      const stacks = (isOptional ? known : user.stacks).map((it) => [it, it]);
      const options = Object.fromEntries([["", isOptional ? "None" : "Select a stack"], ...stacks]);
      return [
        name,
        { label: "Stack", to: "stack", options, initial: action.stack, isOptional },
        secret,
      ];
    }
    case "rotate-secret":
      return [{ ...secret, label: "New value" }];
    case "add-receiver":
      return listReceiverFields(action);
    case "enable-https": {
      const hint = "The contact for your account at the certificate authority.";
      return [{ label: "Email address", to: "email", type: "email", hint }];
    }
    default:
      return [];
  }
}

function toggle(label: string, to: Field["to"], isChecked: boolean): Field {
  return { label, to, type: "checkbox", isChecked };
}

function listRights({ exec, role, stacks }: Rights, known: readonly string[]): (Field | false)[] {
  return [
    {
      label: "Role",
      options: roles,
      initial: role,
      to: (role) => ({ role, stacks: [], exec: false }),
    },
    role === "deployer" && {
      label: "Stacks",
      initial: stacks.join(", "),
      placeholder: known.slice(0, 3).join(", "),
      hint: "Separate the names with commas. A stack need not exist yet.",
      to: (text) => ({ stacks: text.split(/[\s,]+/).filter(Boolean) }),
    },
    role === "deployer" && toggle("Allow a console in their containers", "exec", exec),
  ];
}

function listReceiverFields(
  action: Extract<AdminAction, { readonly kind: "add-receiver" }>,
): (Field | false)[] {
  const { deployments, format, logLines } = action;
  const hasText = (it: string): boolean => it !== "heartbeat";
  const hasNews = (it: string): boolean => hasText(it) && it !== "alertmanager";
  const to = (it: string): object => ({
    format: it,
    deployments: deployments && hasNews(it),
    logLines: logLines && hasText(it),
  });
  const hint = `It is stored as a secret, and never shown again.${format === "slack" ? " For Discord, append /slack." : ""}`;
  return [
    name,
    { label: "Format", options: formats, initial: format, to },
    { label: "URL", to: "url", type: "url", hint },
    hasNews(format) && toggle("Also report each deployment", "deployments", deployments),
    hasText(format) && toggle("Include a failed task's last log lines", "logLines", logLines),
  ];
}

function Input({ set, ...field }: Field & { set: (change: object) => void }) {
  const { hint, initial, isChecked, isOptional, label, options, to, type } = field;
  const id = useId();
  const onChange = ({ target }: { target: { value: string; checked?: boolean } }): void => {
    const { checked = false, value } = target;
    const text = type === "secret" ? value : value.trim();
    set(
      typeof to === "string" ? { [to]: type === "checkbox" ? checked : text } : to(text, checked),
    );
  };
  if (type === "checkbox")
    return (
      <label className="row">
        <input type="checkbox" checked={isChecked} onChange={onChange} />
        {label}
      </label>
    );
  const shared = {
    id,
    onChange,
    className: "field",
    defaultValue: initial,
    required: !isOptional,
    "aria-describedby": hint && `${id}-hint`,
  };
  return (
    <div className="stack labeled">
      <label htmlFor={id}>{label}</label>
      {options ? (
        <select {...shared}>
          {Object.entries(options).map(([value, text]) => (
            <option key={value} value={value}>
              {text}
            </option>
          ))}
        </select>
      ) : type === "secret" ? (
        <textarea {...verbatim} {...shared} className="field code" rows={4} />
      ) : (
        <input {...verbatim} {...shared} type={type} placeholder={field.placeholder} />
      )}
      {hint && (
        <span className="muted" id={`${id}-hint`}>
          {hint}
        </span>
      )}
    </div>
  );
}
