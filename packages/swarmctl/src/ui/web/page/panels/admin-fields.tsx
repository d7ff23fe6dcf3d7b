// The inputs of the actions on users, secrets, receivers and the gateway.
import { type ComponentProps, useId, useState } from "react";
import type { AdminAction, Rights } from "../../../../view-model/areas/admin.ts";
import { verbatim } from "../components/verbatim.ts";
import { useLive, useRows } from "../data/live.ts";
import { useQuery } from "../data/query.ts";
import type { Props } from "./fields.ts";

type Editor<Value> = { readonly value: Value; readonly set: (change: Partial<Value>) => void };
type EditorOf<Kind> = Editor<Extract<AdminAction, { readonly kind: Kind }>>;

const roles = {
  viewer: "Viewer: reads state and logs",
  deployer: "Deployer: operates some stacks",
  admin: "Administrator: may do everything",
};
const accesses = { link: "A login link for the web UI", credential: "A credential for swarmctl" };
const formats = {
  slack: "Slack, Mattermost or Discord",
  ntfy: "ntfy",
  json: "Any webhook (JSON)",
  alertmanager: "Alertmanager",
  heartbeat: "Heartbeat for an uptime monitor",
};

export function AdminFields({ initial, onChange }: Props<AdminAction>) {
  const [value, setValue] = useState(initial);
  const set = (change: object): void => {
    setValue({ ...value, ...change });
    onChange({ ...value, ...change });
  };
  switch (value.kind) {
    case "invite":
      return (
        <>
          <Line label="Name" onText={(name) => set({ name })} />
          <RightsFields value={value} set={set} />
          <Choice
            label="Access"
            options={accesses}
            value={value.isByLink ? "link" : "credential"}
            onChoice={(access) => set({ isByLink: access === "link" })}
          />
        </>
      );
    case "change-role":
      return <RightsFields value={value} set={set} />;
    case "offboard":
      return <KeepFields value={value} set={set} />;
    case "revoke":
      return (
        <Toggle
          label="Also revoke the access that was issued with it"
          checked={value.includesIssued}
          onToggle={(includesIssued) => set({ includesIssued })}
        />
      );
    case "create-secret":
      return <SecretFields value={value} set={set} />;
    case "rotate-secret":
      return <SecretValue label="New value" onText={(data) => set({ data })} />;
    case "add-receiver":
      return <ReceiverFields value={value} set={set} />;
    case "enable-https":
      return (
        <Line
          label="Email address"
          type="email"
          hint="The contact for your account at the certificate authority."
          onText={(email) => set({ email })}
        />
      );
    default:
      return null;
  }
}

function RightsFields({ value: { exec, role, stacks }, set }: Editor<Rights>) {
  const known = useRows("stacks").map(({ name }) => name);
  const choose = (role: string): void =>
    set(role === "deployer" ? { role } : { role, stacks: [], exec: false });
  return (
    <>
      <Choice label="Role" options={roles} value={role} onChoice={choose} />
      {role === "deployer" && (
        <>
          <Line
            label="Stacks"
            defaultValue={stacks.join(", ")}
            placeholder={known.slice(0, 3).join(", ")}
            hint="Separate the names with commas. A stack need not exist yet."
            onText={(text) => set({ stacks: text.split(/[\s,]+/).filter(Boolean) })}
          />
          <Toggle
            label="Allow a console in their containers"
            checked={exec}
            onToggle={(exec) => set({ exec })}
          />
        </>
      )}
    </>
  );
}

/** The plan below reports a failure to read the list. */
function KeepFields({ value: { keep, name }, set }: EditorOf<"offboard">) {
  return useQuery("removal", { name }).value?.issued.map(({ keep: id, text }) => (
    <Toggle
      key={text}
      label={`Keep ${text}`}
      checked={keep.includes(id)}
      onToggle={(isKept) => set({ keep: isKept ? [...keep, id] : keep.filter((it) => it !== id) })}
    />
  ));
}

function SecretFields({ value, set }: EditorOf<"create-secret">) {
  const known = useRows("stacks").map(({ name }) => name);
  const { user } = useLive().session.info ?? {};
  const isDeployer = user?.role === "deployer";
  const options = Object.fromEntries((isDeployer ? user.stacks : known).map((it) => [it, it]));
  return (
    <>
      <Line label="Name" onText={(name) => set({ name })} />
      <Choice
        label="Stack"
        required={isDeployer}
        options={{ "": isDeployer ? "Select a stack" : "None", ...options }}
        value={value.stack}
        onChoice={(stack) => set({ stack })}
      />
      <SecretValue label="Value" onText={(data) => set({ data })} />
    </>
  );
}

function ReceiverFields({ value, set }: EditorOf<"add-receiver">) {
  const hasText = (format: string): boolean => format !== "heartbeat";
  const hasNews = (format: string): boolean => hasText(format) && format !== "alertmanager";
  const choose = (format: string): void =>
    set({
      format,
      deployments: value.deployments && hasNews(format),
      logLines: value.logLines && hasText(format),
    });
  const discord = value.format === "slack" ? " For Discord, append /slack." : "";
  return (
    <>
      <Line label="Name" onText={(name) => set({ name })} />
      <Choice label="Format" options={formats} value={value.format} onChoice={choose} />
      <Line
        label="URL"
        type="url"
        hint={`It is stored as a secret, and never shown again.${discord}`}
        onText={(url) => set({ url })}
      />
      {hasNews(value.format) && (
        <Toggle
          label="Also report each deployment"
          checked={value.deployments}
          onToggle={(deployments) => set({ deployments })}
        />
      )}
      {hasText(value.format) && (
        <Toggle
          label="Include a failed task's last log lines"
          checked={value.logLines}
          onToggle={(logLines) => set({ logLines })}
        />
      )}
    </>
  );
}

interface TextProps {
  readonly label: string;
  readonly onText: (text: string) => void;
}

function Line({
  label,
  hint,
  onText,
  ...input
}: TextProps & ComponentProps<"input"> & { hint?: string }) {
  const id = useId();
  return (
    <div className="stack labeled">
      <label htmlFor={id}>{label}</label>
      <input
        {...verbatim}
        {...input}
        id={id}
        className="field"
        required
        aria-describedby={hint && `${id}-hint`}
        onChange={({ target }) => onText(target.value.trim())}
      />
      {hint && (
        <span className="muted" id={`${id}-hint`}>
          {hint}
        </span>
      )}
    </div>
  );
}

function SecretValue({ label, onText }: TextProps) {
  return (
    <label className="stack labeled">
      {label}
      <textarea
        {...verbatim}
        className="field code"
        rows={4}
        required
        onChange={({ target }) => onText(target.value)}
      />
      <span className="muted">A line break at the end becomes part of the secret.</span>
    </label>
  );
}

function Choice({
  label,
  options,
  onChoice,
  ...select
}: ComponentProps<"select"> & {
  label: string;
  options: Readonly<Record<string, string>>;
  onChoice: (value: string) => void;
}) {
  return (
    <label className="stack labeled">
      {label}
      <select {...select} className="field" onChange={({ target }) => onChoice(target.value)}>
        {Object.entries(options).map(([value, text]) => (
          <option key={value} value={value}>
            {text}
          </option>
        ))}
      </select>
    </label>
  );
}

function Toggle({
  label,
  checked,
  onToggle,
}: {
  label: string;
  checked: boolean;
  onToggle: (checked: boolean) => void;
}) {
  return (
    <label className="row">
      <input
        type="checkbox"
        checked={checked}
        onChange={({ target }) => onToggle(target.checked)}
      />
      {label}
    </label>
  );
}
