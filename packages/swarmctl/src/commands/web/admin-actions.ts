// The page's actions on users, secrets, receivers and the gateway.

import { getCodec } from "@swarmkit/proto";
import { checkSecretSpec } from "@swarmkit/spec";
import { findNameFault } from "@swarmkit/spec/access";
import { gatewayName } from "@swarmkit/spec/gateway";
import { stackLabel } from "@swarmkit/spec/stack";
import { CliError, usageError } from "../../base/errors.ts";
import { throwFault } from "../../cli/flags/grant-flags.ts";
import { toCliError } from "../../client/report-error.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { Change } from "../../ui/session/changes.ts";
import { checkHttps } from "../../ui/session/setup-query.ts";
import type { AdminAction } from "../../view-model/areas/admin.ts";
import { chooseAcme, gatewayEnable, letsEncrypt } from "../gateway/enable.ts";
import { notifyAdd } from "../notify/add.ts";
import { notifyRemove } from "../notify/remove.ts";
import { notifyTest } from "../notify/send-sample.ts";
import { secretCreate } from "../secret/create.ts";
import { secretUpdate } from "../secret/update.ts";
import { removePerson, revoke } from "./removal-actions.ts";
import { dryRun, toSteps } from "./run-command.ts";
import { changeRole, createLink, invite } from "./user-actions.ts";

type ActionOf<Kind> = Extract<AdminAction, { readonly kind: Kind }>;

export async function prepareAdminAction(
  context: CommandContext,
  action: AdminAction,
): Promise<Change> {
  switch (action.kind) {
    case "invite":
      return await invite(context, action);
    case "login-link":
      return await createLink(context, action.name);
    case "change-role":
      return await changeRole(context, action);
    case "offboard":
      return await removePerson(context, action);
    case "revoke":
      return await revoke(context, action);
    case "create-secret":
      return await createSecret(context, action);
    case "rotate-secret": {
      const { data, name: subject } = action;
      const call = { command: secretUpdate, name: "secret update", subject, files: { "-": data } };
      return {
        title: `Rotate secret ${subject}`,
        message: `Rotated secret ${subject}`,
        noun: "secret",
        ...toSteps(context, call, "Each service that switches replaces its tasks"),
        ...(await dryRun(context, call)),
      };
    }
    case "add-receiver":
      return addReceiver(context, action);
    case "test-receiver": {
      const call = { command: notifyTest, name: "notify test", subject: action.name };
      const steps = toSteps(context, call, "The leader sends a sample message");
      return {
        ...steps,
        title: `Test receiver ${action.name}`,
        message: `${action.name} accepted the sample`,
        apply: () =>
          steps.apply().catch((error: unknown) => {
            const { kind, parts } = toCliError(error, call.name);
            throw new CliError(kind, { ...parts, what: "the sample was not delivered" });
          }),
      };
    }
    case "remove-receiver":
      return await removeReceiver(context, action.name);
    case "enable-https":
      return await enableHttps(context, action.email);
  }
}

async function createSecret(
  context: CommandContext,
  { data, name: given, stack }: ActionOf<"create-secret">,
): Promise<Change> {
  // The objects of a stack have its prefix and its label.
  const name = stack === "" || given.startsWith(`${stack}_`) ? given : `${stack}_${given}`;
  const spec = getCodec("SecretSpec").create({ annotations: { name }, data: Buffer.from(data) });
  const refusal = checkSecretSpec(spec);
  if (refusal) throw usageError("cannot create the secret", refusal.message, "correct the field");
  const { secrets } = await context.client.call("ListSecrets", { filters: { names: [name] } });
  if (secrets.length > 0)
    throw new CliError("conflict", {
      what: `cannot create secret ${name}`,
      why: "it exists",
      remedy: "choose another name, or rotate that secret",
    });
  context.report({ kind: "change", effect: "create", type: "secret", name });
  const flags = { label: stack && `${stackLabel}=${stack}` };
  return {
    title: `Create secret ${name}`,
    message: `Created secret ${name}`,
    ...toSteps(
      context,
      {
        command: secretCreate,
        name: "secret create",
        subject: [name, "-"],
        flags,
        files: { "-": data },
      },
      `Its value is never shown again. To use it in a Compose file, declare ${name} with external: true`,
    ),
  };
}

/** The URL reaches the command as its standard input, and appears nowhere else. */
function addReceiver(context: CommandContext, action: ActionOf<"add-receiver">): Change {
  const { deployments, format, logLines, name, url } = action;
  if (name.includes("/"))
    throw usageError(
      "the name looks like a URL",
      "the URL is a secret",
      "enter it in its own field",
    );
  throwFault("cannot add the receiver", findNameFault(name));
  const fields = [{ field: "format", to: format }];
  context.report({ kind: "change", effect: "create", type: "receiver", name, fields });
  const flags = { format, deployments, logLines };
  return {
    title: `Add receiver ${name}`,
    message: `Added receiver ${name}`,
    ...toSteps(
      context,
      { command: notifyAdd, name: "notify add", subject: name, flags, files: { "-": url } },
      format === "heartbeat"
        ? "The leader requests the URL every minute"
        : "The leader sends it every problem, including the current ones",
    ),
  };
}

async function removeReceiver(context: CommandContext, name: string): Promise<Change> {
  const { receivers } = await context.client.call("ListReceivers", {});
  if (!receivers.some((it) => it.name === name))
    throw new CliError("not-found", {
      what: `receiver ${name} not found`,
      why: "it has been removed",
      remedy: "check the list of receivers",
    });
  context.report({ kind: "change", effect: "remove", type: "receiver", name });
  if (!receivers.some((it) => it.name !== name && it.format !== "heartbeat"))
    context.report({ kind: "warning", text: "no other receiver is notified of problems" });
  const call = { command: notifyRemove, name: "notify remove", subject: name };
  return {
    title: `Remove receiver ${name}`,
    message: `Removed receiver ${name}`,
    isDestructive: true,
    ...toSteps(context, call, "Its URL and its undelivered messages are deleted"),
  };
}

async function enableHttps(context: CommandContext, email: string): Promise<Change> {
  const { acme, lastSettings, serviceId } = await context.client.call("GetGateway", {});
  const { directoryUrl } = await chooseAcme(context, { email }, acme);
  const authority = directoryUrl === letsEncrypt ? "Let's Encrypt" : directoryUrl;
  const effect = serviceId === "" ? "create" : "update";
  context.report([
    { kind: "change", effect, type: "service", name: gatewayName },
    {
      kind: "warning",
      text: `this accepts the terms of service of ${authority}, for an account with the contact ${email}`,
    },
  ]);
  const { httpPort = 80, httpsPort = 443 } = lastSettings ?? {};
  const steps = toSteps(
    context,
    { command: gatewayEnable, name: "gateway enable", subject: [], flags: { email } },
    serviceId === ""
      ? `Runs the gateway on the nodes' ports ${httpPort} and ${httpsPort}, which must be free and reachable`
      : "Changes the contact of the running gateway",
  );
  return {
    ...steps,
    title: "Enable HTTPS",
    message: "HTTPS is enabled. Give a service a route, and point its DNS name at the nodes.",
    noun: "gateway",
    resolved: `${serviceId} ${directoryUrl}`,
    async apply() {
      await steps.apply();
      // The command also succeeds if no node can run the gateway.
      const { detail: text, state } = await checkHttps(context);
      if (state !== "done") context.report({ kind: "verdict", tone: "warning", text });
    },
  };
}
