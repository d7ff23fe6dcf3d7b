// What is wrong with a host by its facts alone. Pure, as the facts have the host's clock.
import { formatShellLine } from "../format/shell-line.ts";
import { type Finding, sortFindings } from "./finding.ts";
import {
  asRoot,
  installEngine,
  installPrograms,
  openPorts,
  setClock,
  startUnit,
} from "./host-commands.ts";
import type { HostFacts } from "./host-facts.ts";
import { judgeSwarmd } from "./judge-swarmd.ts";

export type { Finding, Subject } from "./finding.ts";

/** Docker's first engine that swarmd works with. */
const engineVersionMin = [20, 10] as const;
const mebibyte = 1024 * 1024;
/** Below the first, logs and state cannot be written for long; below the second, images hardly fit. */
const freeBytesMin = 200 * mebibyte;
const freeBytesScarce = 2048 * mebibyte;
const memoryBytesMin = 400 * mebibyte;
/** A node renews its certificate after 80 % of its time at the latest. */
const renewedShare = 0.85;

/**
 * In the order in which to mend them. Who installs an engine or swarmd himself passes over those subjects; what could not
 * be found out is no finding.
 */
export function judgeHost(facts: HostFacts): readonly Finding[] {
  return sortFindings([
    ...judgeInstallation(facts),
    ...judgeEngine(facts),
    ...judgeSwarmd(facts),
    ...judgeDisk(facts),
    ...judgeCertificate(facts),
    ...judgePorts(facts),
    ...judgeFirewall(facts),
    ...judgeKernel(facts),
  ]);
}

function judgeInstallation(facts: HostFacts): readonly Finding[] {
  const { architecture, canBeRoot, memoryBytes, systemdVersion, systemName } = facts;
  const findings: Finding[] = [];
  const subject = "installation";
  if (architecture !== undefined && architecture !== "amd64" && architecture !== "arm64") {
    findings.push({
      ...{ subject, weight: "blocks", what: `swarmd is not made for ${architecture}` },
      why: "there are programs for amd64 and arm64",
      remedy: "take another host",
    });
  }
  if (canBeRoot === false) {
    findings.push({
      ...{ subject, weight: "blocks", what: "this user may not install anything" },
      why: "he is not root, and sudo asks for his password",
      remedy: "log in as root, or as a user whom sudo asks for no password",
    });
  }
  if (systemName !== undefined && systemdVersion === undefined) {
    findings.push({
      ...{ subject, weight: "limits", what: "nothing starts swarmd with this host" },
      why: "systemd is not its first process",
      remedy: "have its own init system start 'swarmd --config-file /etc/swarmkit/swarmd.conf'",
    });
  }
  if (memoryBytes !== undefined && memoryBytes < memoryBytesMin) {
    const size = Math.round(memoryBytes / mebibyte);
    findings.push({
      ...{ subject, weight: "limits", what: `this host has ${size} MiB of memory` },
      why: "swarmd and an engine take some 300 MiB before there is any task",
      remedy: "give it more, or take another host",
    });
  }
  return findings;
}

function judgeEngine(facts: HostFacts): readonly Finding[] {
  const { engineAnswers, engineVersion, needsNoEngine } = facts;
  if (needsNoEngine === true) return [];
  const subject = "engine";
  if (engineAnswers === false) {
    const isThere = engineVersion !== undefined;
    return [
      {
        ...{ subject, weight: "blocks" },
        what: isThere ? "the Docker engine does not answer" : "there is no Docker engine",
        why: "without one no containers run on this node",
        remedy: isThere ? startUnit(facts, "docker") : installEngine(facts),
      },
    ];
  }
  const [major = 0, minor = 0] = (engineVersion ?? "").split(".").map(Number);
  const isOld =
    major < engineVersionMin[0] || (major === engineVersionMin[0] && minor < engineVersionMin[1]);
  if (engineVersion === undefined || !isOld) return [];
  return [
    {
      ...{ subject, weight: "blocks", what: `the Docker engine is too old: ${engineVersion}` },
      why: `swarmd needs ${engineVersionMin.join(".")} or later`,
      remedy: installEngine(facts),
    },
  ];
}

function judgeDisk(facts: HostFacts): readonly Finding[] {
  const { freeBytes, mountPoint = "/", stateFolder = "/var/lib" } = facts;
  if (freeBytes === undefined || freeBytes >= freeBytesScarce) return [];
  const isFull = freeBytes < freeBytesMin;
  const left = `${Math.floor(freeBytes / mebibyte)} MiB are free`;
  return [
    {
      subject: "disk",
      weight: isFull ? "blocks" : "limits",
      what: `the disk of ${stateFolder} is ${isFull ? "full" : "nearly full"}: ${left}`,
      why: "swarmd ends when it cannot write its state, and images need room",
      remedy: `${asRoot(facts, formatShellLine(["du", "-xh", "-d", "3", mountPoint]))} | sort -h | tail -n 20   # what takes it`,
    },
  ];
}

function judgeCertificate(facts: HostFacts): readonly Finding[] {
  const { certificate, clockMs } = facts;
  if (certificate === undefined || clockMs === undefined) return [];
  const { endsMs, startsMs } = certificate;
  if (clockMs < startsMs) {
    return [
      {
        ...{ subject: "clock", weight: "blocks", what: "this host's clock is behind" },
        why: `it is before ${formatDay(startsMs)}, when the node's certificate begins`,
        remedy: setClock(facts),
      },
    ];
  }
  const subject = "certificate";
  const why = "a node that runs and reaches a manager has a new one long before";
  const remedy = asRoot(facts, "systemctl restart swarmd");
  if (clockMs >= endsMs) {
    const what = `the node's certificate ended on ${formatDay(endsMs)}`;
    return [{ subject, weight: "blocks", what, why, remedy }];
  }
  if (clockMs < startsMs + (endsMs - startsMs) * renewedShare) return [];
  const what = `the node's certificate ends on ${formatDay(endsMs)}`;
  return [{ subject, weight: "limits", what, why, remedy }];
}

function formatDay(timeMs: number): string {
  return new Date(timeMs).toISOString().slice(0, 10);
}

const portUses: ReadonlyMap<string, string> = new Map([
  ["4242/tcp", "managers are reached by it"],
  ["4789/udp", "networks between hosts need it"],
  ["7946/tcp", "networks that Docker's nodes are in as well need it"],
  ["7946/udp", "networks that Docker's nodes are in as well need it"],
  ["51821/udp", "encrypted networks need it"],
]);

function judgePorts(facts: HostFacts): readonly Finding[] {
  // Without a name it may be swarmd's own, or the kernel's on its behalf.
  const isOurs = facts.hasIdentity !== false || facts.swarmdState === "active";
  return (facts.takenPorts ?? []).flatMap(({ port, program, protocol }) => {
    const use = portUses.get(`${port}/${protocol}`);
    if (use === undefined || program === "swarmd" || (program === undefined && isOurs)) return [];
    // The kernel holds these for swarmd's VXLAN and WireGuard interfaces.
    const isTunnelPort = port === 4789 || port === 51821;
    if (program === undefined && isTunnelPort && facts.hasOwnNetworks === true) return [];
    return [
      {
        subject: "ports",
        weight: port === 4242 ? "blocks" : "limits",
        what: `port ${port}/${protocol} is taken by ${program ?? "the kernel or another user's program"}`,
        why: use,
        remedy: asRoot(
          facts,
          `ss -Hlnp${protocol === "tcp" ? "t" : "u"} sport = :${port}   # end that program`,
        ),
      },
    ] satisfies readonly Finding[];
  });
}

function judgeFirewall(facts: HostFacts): readonly Finding[] {
  const { certificate, firewall } = facts;
  const closed = firewall?.closedPorts.filter(
    (port) => !(port === "4242/tcp" && certificate?.role === "worker"),
  );
  if (firewall === undefined || closed === undefined || closed.length === 0) return [];
  return [
    {
      ...{ subject: "ports", weight: "limits" },
      what: `${firewall.program} closes ${closed.join(" and ")}`,
      why: closed.map((port) => portUses.get(port)).join(", "),
      remedy: openPorts(facts, firewall.program, closed),
    },
  ];
}

function judgeKernel(facts: HostFacts): readonly Finding[] {
  const { blockedModules = [], missingModules = [], missingPrograms = [] } = facts;
  const findings: Finding[] = [];
  const why = "without them this node carries no networks between hosts";
  if (missingPrograms.length > 0) {
    findings.push({
      ...{ subject: "kernel", weight: "limits" },
      ...{ what: `programs are missing: ${missingPrograms.join(", ")}`, why },
      remedy: installPrograms(facts, missingPrograms),
    });
  }
  if (missingModules.length > 0) {
    findings.push({
      ...{ subject: "kernel", weight: "limits" },
      ...{ what: `the kernel lacks modules: ${missingModules.join(", ")}`, why },
      remedy: facts.systemName?.startsWith("Ubuntu")
        ? asRoot(facts, "apt-get install --yes linux-modules-extra-$(uname -r)")
        : "start this host with the full kernel of its distribution",
    });
  }
  if (blockedModules.length > 0) {
    findings.push({
      subject: "kernel",
      weight: "limits",
      what: `kernel modules are blocked from loading: ${blockedModules.join(", ")}`,
      why,
      remedy:
        "remove their `install` lines from /etc/modprobe.d; with kernel.modules_disabled, list them in /etc/modules-load.d and reboot",
    });
  }
  return findings;
}
