// What only an administrator can replace or review after a removal. The swarm cannot tell whether it has been done.

import type { Cluster, OffboardingAdvice } from "@swarmkit/proto/types";
import { loginRuleRecords, userRecords, webName } from "@swarmkit/spec/access";
import { acmeKey, acmeRecords, certificateRecords } from "@swarmkit/spec/gateway";
import { formatLoan, listLoans } from "@swarmkit/spec/loans";
import { listMembers } from "@swarmkit/spec/pods";
import { stackOf, withoutDigest } from "@swarmkit/spec/stack";
import { receiverRecords } from "../notify/records.ts";
import { findRecord, listRecords } from "../records/records.ts";
import { readProject, type Stamp } from "../releases/projects.ts";
import { findGateway } from "../routes/gateway.ts";
import type { ReadView } from "../store/types.ts";
import { isSamePerson } from "../users/keys.ts";
import { hasExternalCa, savesBackups } from "./exposure.ts";
import type { Person } from "./person.ts";

/** This is a checklist, so it names more than a message would. */
const namesMax = 50;

export function listAdvice(
  view: ReadView,
  cluster: Cluster,
  { issued, record, unattributed }: Person,
): readonly OffboardingAdvice[] {
  const { hadBackups, name, stacks, wasAdmin } = record;
  const account = when(
    /[#@]/.test(name),
    `Disable the account of ${name} at the identity provider. This swarm refuses its logins, unless the leader has an earlier release.`,
  );
  if (!wasAdmin)
    return [
      ...account,
      ...listStored(view, name, stacks),
      ...listApplications(view, (it) => stacks.includes(it)),
    ];
  const leaving = new Set(issued.flatMap(({ id, isKept }) => (isKept ? [] : id)));
  const staying = <T extends { readonly id: string }>(all: ReadonlyMap<string, T>): [string, T][] =>
    [...all].filter(([, { id }]) => !leaving.has(id));
  return [
    ...account,
    advise(
      `Remove the SSH access of ${name} from every host. An administrator is root on all of them, so reinstall any host that you no longer trust.`,
    ),
    ...listOwnKeys(cluster),
    ...listApplications(view, () => true),
    ...listRegistriesAndCertificates(view),
    ...forNames(
      "Replace the client secrets of these login rules",
      staying(listRecords(view, loginRuleRecords)).flatMap(([key, it]) =>
        it.hasClientSecret ? key : [],
      ),
      "swarmctl login-rule update NAME --client-secret-file FILE",
    ),
    ...forNames(
      "Give these receivers new URLs",
      staying(listRecords(view, receiverRecords)).map(([key]) => key),
      "swarmctl notify rm NAME",
      "swarmctl notify add NAME --url-file FILE",
    ),
    ...forNames(
      "Replace the credential files and CI variables of these users, which work but still trust the old CA",
      staying(listRecords(view, userRecords)).flatMap(([key]) => (key === name ? [] : key)),
      "swarmctl user ls --keys",
      "(umask 077; swarmctl user add-key NAME --expires LIFETIME > NAME.credential)",
      "swarmctl user revoke NAME --key OLD_ID",
    ),
    ...forNames(
      `Take back any of these loans that ${name} should not have made`,
      listLoans(view).flatMap((it) => (it.isEnded ? [] : `${it.stack} ${formatLoan(it)}`)),
      "swarmctl stack release STACK LOAN",
    ),
    ...when(
      hadBackups || savesBackups(view) || record.repositoryId !== "",
      `Revoke the old repository's storage credentials, with which ${name} could delete its backups, and put new ones in the old recovery kit. Do not back up there again.`,
    ),
    advise(
      `Review what ${name} has changed, and look for unknown nodes and services.`,
      "swarmctl audit",
      "swarmctl node ls",
      "swarmctl service ls",
    ),
    ...when(
      unattributed > 0,
      "Review the users, keys, login rules and receivers that have no recorded creator.",
      "swarmctl user ls --keys",
      "swarmctl login-rule ls",
      "swarmctl notify ls",
    ),
  ];
}

function listOwnKeys(cluster: Cluster): readonly OffboardingAdvice[] {
  return [
    ...when(
      hasExternalCa(cluster),
      "Rotate the root at your external CA, because the nodes' keys could have been copied.",
    ),
    ...when(
      cluster.spec.encryptionConfig.autoLockManagers,
      "Check that each manager's unlock-key-file has the new key. A manager that was down during the rotation must first start once with the old key.",
    ),
  ];
}

/** What a deployer has stored limits every deployment that uses it to that deployer's rights. */
function listStored(
  view: ReadView,
  name: string,
  stacks: readonly string[],
): readonly OffboardingAdvice[] {
  const isOwn = (it: Stamp | undefined): boolean =>
    it?.limit !== undefined && isSamePerson(name, it.author);
  return stacks.flatMap((stack) => {
    const { variables, versions } = readProject(view, stack);
    return [
      ...forNames(
        `Review these variables of ${stack}, and set or remove them again, because deployments that use them have only the rights of ${name}`,
        variables.filter(isOwn).map((it) => it.name),
        `swarmctl stack env ls -p ${stack} --show-values`,
      ),
      ...when(
        isOwn(versions.at(-1)),
        `Deploy ${stack} from a checkout, because ${name} has stored its current files.`,
      ),
    ];
  });
}

function listRegistriesAndCertificates(view: ReadView): readonly OffboardingAdvice[] {
  const certificates = [...listRecords(view, certificateRecords).values()].filter(
    ({ fingerprint }) => fingerprint !== "",
  );
  return [
    ...forNames(
      "Replace the registry credentials of these services",
      view
        .find("service", { by: "all" })
        .filter(({ spec }) =>
          listMembers(spec.task).some((it) => it.spec.container?.pullOptions?.registryAuth),
        )
        .map(({ spec }) => spec.annotations.name),
      "swarmctl service update SERVICE --with-registry-auth",
    ),
    ...when(
      Boolean(findRecord(view, acmeRecords, acmeKey)?.dnsProvider),
      "Replace the DNS provider's credentials, and revoke the old ones, with which anyone can get certificates for your domains.",
      "swarmctl gateway enable --dns-credentials FILE",
    ),
    ...forNames(
      "Upload these certificates with new keys, and revoke the old ones",
      certificates.flatMap((it) => (it.isUploaded ? it.name : [])),
      "swarmctl certificate add NAME --cert FILE --key FILE",
    ),
    ...forNames(
      "Renew these certificates, and revoke the old ones at their CA",
      certificates.flatMap((it) => (it.isUploaded ? [] : it.name)),
      "swarmctl certificate renew HOST",
    ),
  ];
}

/** `couldRead` receives a stack's name, which is empty outside of stacks. */
function listApplications(
  view: ReadView,
  couldRead: (stack: string) => boolean,
): readonly OffboardingAdvice[] {
  const services = view.find("service", { by: "all" }).filter((it) => couldRead(stackOf(it) ?? ""));
  const containers = services.flatMap((service) =>
    listMembers(service.spec.task).map(({ spec }) => ({ service, ...spec.container })),
  );
  const isOwn = (id: string): boolean =>
    id === findGateway(view)?.id || view.get("service", id)?.spec.annotations.name === webName;
  const mounted = containers.flatMap(({ secrets = [] }) => secrets.map((it) => it.secretId));
  return [
    ...forNames(
      "Replace these secrets",
      view
        .find("secret", { by: "all" })
        .filter(({ id, internal }) => !internal && (couldRead("") || mounted.includes(id)))
        .map(({ spec }) => withoutDigest(spec.annotations.name)),
      "swarmctl secret update SECRET FILE",
    ),
    ...forNames(
      "Change the passwords and keys in the variables of these stacks and services, a database's in the database first",
      containers.flatMap(({ env = [], service }) =>
        env.length === 0 || isOwn(service.id)
          ? []
          : stackOf(service) || service.spec.annotations.name,
      ),
      "swarmctl stack env set -p STACK NAME=VALUE",
      "swarmctl stack deploy",
      "swarmctl service update SERVICE --env-add NAME=VALUE",
    ),
  ];
}

function advise(text: string, ...commands: readonly string[]): OffboardingAdvice {
  return { text, commands };
}

function when(
  applies: boolean,
  text: string,
  ...commands: readonly string[]
): readonly OffboardingAdvice[] {
  return applies ? [advise(text, ...commands)] : [];
}

function forNames(
  what: string,
  names: readonly string[],
  ...commands: readonly string[]
): readonly OffboardingAdvice[] {
  return when(names.length > 0, `${what}: ${listNames(names)}.`, ...commands);
}

export function listNames(names: readonly string[]): string {
  const unique = [...new Set(names)].sort();
  const more = unique.length > namesMax ? `, and ${unique.length - namesMax} more` : "";
  return unique.slice(0, namesMax).join(", ") + more;
}
