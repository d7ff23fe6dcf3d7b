// Checks a host using only its facts. These functions are pure, because the facts include the host's time.
import { formatShellLine } from "@swarmkit/spec/parse";
import type { HostFacts } from "../facts/host-facts.ts";
import { checkInstalledFiles, checkRunningFiles } from "./check-installation.ts";
import { checkSwarmd } from "./check-swarmd.ts";
import { type Finding, sortFindings } from "./finding.ts";
import {
  asRoot,
  installEngine,
  installPackages,
  installPrograms,
  setClock,
  startEngine,
} from "./host-commands.ts";

export type { Finding, Subject } from "./finding.ts";

/** The oldest Docker Engine that swarmd supports. */
const engineVersionMin = [20, 10] as const;
const mebibyte = 1024 * 1024;
/** Below the first limit, logs and state soon cannot be written. Below the second, images barely fit. */
const freeBytesMin = 200 * mebibyte;
const freeBytesScarce = 2048 * mebibyte;
const memoryBytesMin = 400 * mebibyte;
/** A node renews its certificate no later than 80% into its lifetime. */
const renewedShare = 0.85;

/**
 * Returns findings in the order in which to fix them. A caller that installs the engine or swarmd itself ignores those
 * subjects. Facts that could not be determined produce no finding.
 */
export function checkHost(facts: HostFacts): readonly Finding[] {
  return sortFindings([
    ...checkInstallation(facts),
    ...checkEngine(facts),
    ...checkSnap(facts),
    ...checkSwarmd(facts),
    ...checkInstalledFiles(facts),
    ...checkRunningFiles(facts),
    ...checkDisk(facts),
    ...checkCertificate(facts),
    ...checkPorts(facts),
    ...checkKernel(facts),
    ...checkLimits(facts),
    ...checkRsync(facts),
  ]);
}

function checkInstallation(facts: HostFacts): readonly Finding[] {
  const { architecture, canBeRoot, memoryBytes, systemdVersion, systemName } = facts;
  const findings: Finding[] = [];
  const subject = "installation";
  if (architecture !== undefined && architecture !== "amd64" && architecture !== "arm64") {
    findings.push({
      subject,
      weight: "blocks",
      what: `swarmd does not support ${architecture}`,
      why: "releases are available only for amd64 and arm64",
      remedy: "use another host",
    });
  }
  if (canBeRoot === false) {
    findings.push({
      subject,
      weight: "blocks",
      what: "this user cannot install software",
      why: "the user is not root, and sudo requires a password",
      remedy:
        "log in as root, or as a user with passwordless sudo, or run 'sudo swarmctl up --local' on that host, followed by any other hosts",
    });
  }
  if (systemName !== undefined && systemdVersion === undefined) {
    findings.push({
      subject,
      weight: "limits",
      what: "swarmd will not start at boot",
      why: "the init system is not systemd",
      remedy: "configure the init system to run 'swarmd --config-file /etc/swarmkit/swarmd.conf'",
    });
  }
  if (memoryBytes !== undefined && memoryBytes < memoryBytesMin) {
    const size = Math.round(memoryBytes / mebibyte);
    findings.push({
      subject,
      weight: "limits",
      what: `this host has only ${size} MiB of memory`,
      why: "swarmd and Docker Engine use about 300 MiB before any task runs",
      remedy: "add memory, or use another host",
    });
  }
  return findings;
}

/** An engine that runs on another socket looks like a stopped one. */
const checkedSocket =
  "this check uses engine-addr in /etc/swarmkit/swarmd.conf, or else /var/run/docker.sock";

function checkEngine(facts: HostFacts): readonly Finding[] {
  const { engineAnswers, engineSocket, engineVersion, needsNoEngine } = facts;
  if (needsNoEngine === true) return [];
  const subject = "engine";
  if (engineAnswers === false && engineSocket !== undefined) {
    return [
      {
        subject,
        weight: "blocks",
        what: `Docker Engine is not responding at ${engineSocket}`,
        why: "the engine-addr setting names that socket, and this node cannot run containers without an engine",
        remedy: "correct engine-addr, or start the engine",
      },
    ];
  }
  if (engineAnswers === false) {
    const isThere = engineVersion !== undefined;
    return [
      {
        subject,
        weight: "blocks",
        what: isThere ? "Docker Engine is not responding" : "Docker Engine is not installed",
        why: `this node cannot run containers without it${isThere ? `; ${checkedSocket}` : ""}`,
        remedy: isThere ? startEngine(facts) : installEngine(facts),
      },
    ];
  }
  const [major = 0, minor = 0] = (engineVersion ?? "").split(".").map(Number);
  const isOld =
    major < engineVersionMin[0] || (major === engineVersionMin[0] && minor < engineVersionMin[1]);
  if (engineVersion === undefined || !isOld) return [];
  return [
    {
      subject,
      weight: "blocks",
      what: `Docker Engine is too old: ${engineVersion}`,
      why: `swarmd requires ${engineVersionMin.join(".")} or later`,
      remedy: installEngine(facts),
    },
  ];
}

/** The snap shares /dev/shm and /run with the host, so it finds the files that swarmd passes to containers. */
function checkSnap({ engineSocket, isEngineSnap, needsNoEngine }: HostFacts): readonly Finding[] {
  const usesOther = !/^(\/var)?\/run\/docker\.sock$/.test(engineSocket ?? "/run/docker.sock");
  if (!isEngineSnap || needsNoEngine || usesOther) return [];
  return [
    {
      subject: "engine",
      weight: "limits",
      what: "Docker Engine is a snap, which sees only part of this host's files",
      why: "a bind mount from a path such as /opt, /srv or /tmp fails or gets another directory, and so does a cluster volume in /var/lib",
      remedy:
        "keep bind mounts and swarmd's state-dir under /home, /mnt or /media, or replace the snap: see https://docs.docker.com/engine/install/",
    },
  ];
}

function checkDisk(facts: HostFacts): readonly Finding[] {
  const { freeBytes, mountPoint = "/", stateDirectory = "/var/lib" } = facts;
  if (freeBytes === undefined || freeBytes >= freeBytesScarce) return [];
  const isFull = freeBytes < freeBytesMin;
  const left = `${Math.floor(freeBytes / mebibyte)} MiB free`;
  return [
    {
      subject: "disk",
      weight: isFull ? "blocks" : "limits",
      what: `the disk that holds ${stateDirectory} is ${isFull ? "full" : "nearly full"}: ${left}`,
      why: "a manager stalls if it cannot write its state, and images need space",
      remedy: `${asRoot(facts, formatShellLine(["du", "-xh", "-d", "3", mountPoint]))} | sort -h | tail -n 20   # shows the largest directories`,
    },
  ];
}

function checkCertificate(facts: HostFacts): readonly Finding[] {
  const { certificate, clockMs } = facts;
  if (certificate === undefined || clockMs === undefined) return [];
  const { endsMs, startsMs } = certificate;
  if (clockMs < startsMs) {
    return [
      {
        subject: "clock",
        weight: "blocks",
        what: "this host's clock is behind",
        why: `it is earlier than ${formatDay(startsMs)}, when the node's certificate becomes valid`,
        remedy: setClock(facts),
      },
    ];
  }
  const subject = "certificate";
  const why =
    "it should have been renewed automatically, so the node may have been offline or unable to reach a manager";
  const remedy = asRoot(facts, "systemctl restart swarmd");
  if (clockMs >= endsMs) {
    const what = `the node's certificate expired on ${formatDay(endsMs)}`;
    return [{ subject, weight: "blocks", what, why, remedy }];
  }
  if (clockMs < startsMs + (endsMs - startsMs) * renewedShare) return [];
  const what = `the node's certificate expires on ${formatDay(endsMs)}`;
  return [{ subject, weight: "limits", what, why, remedy }];
}

function formatDay(timeMs: number): string {
  return new Date(timeMs).toISOString().slice(0, 10);
}

const portUses: ReadonlyMap<string, string> = new Map([
  ["4242/tcp", "nodes connect to managers on port 4242"],
  ["4789/udp", "overlay networks use port 4789"],
  ["7946/tcp", "overlay networks shared with Docker nodes use port 7946"],
  ["7946/udp", "overlay networks shared with Docker nodes use port 7946"],
  ["51821/udp", "encrypted networks use port 51821"],
]);

function checkPorts(facts: HostFacts): readonly Finding[] {
  // A port with an unknown owner may belong to swarmd, or to the kernel on swarmd's behalf.
  const isOurs = facts.hasIdentity !== false || facts.swarmdState === "active";
  return (facts.takenPorts ?? []).flatMap(({ port, program, protocol }) => {
    const use = portUses.get(`${port}/${protocol}`);
    if (use === undefined || program === "swarmd" || (program === undefined && isOurs)) return [];
    // The kernel or wireguard-go holds these for swarmd's VXLAN and WireGuard interfaces.
    const isTunnelPort = port === 4789 || port === 51821;
    const isTunnel = program === undefined || program === "wireguard-go";
    if (isTunnel && isTunnelPort && facts.hasOwnNetworks === true) return [];
    return [
      {
        subject: "ports",
        weight: port === 4242 ? "blocks" : "limits",
        what: `port ${port}/${protocol} is in use by ${program ?? "the kernel or another user's program"}`,
        why: use,
        remedy: asRoot(
          facts,
          `ss -Hlnp${protocol === "tcp" ? "t" : "u"} sport = :${port}   # then stop that program`,
        ),
      },
    ] satisfies readonly Finding[];
  });
}

function checkRsync(facts: HostFacts): readonly Finding[] {
  if (facts.hasRsync !== false || facts.needsNoEngine === true) return [];
  return [
    {
      subject: "volumes",
      weight: "limits",
      what: "rsync is not installed",
      why: "moving a volume to or from this node requires it, and so do --backup-method pause and the restore of a directory",
      remedy: installPackages(facts, ["rsync"]),
    },
  ];
}

function checkLimits({ lackingLimits = [], needsNoEngine }: HostFacts): readonly Finding[] {
  const controllers = { CpuCfsQuota: "cpu", MemoryLimit: "memory", PidsLimit: "pids" };
  return Object.entries(controllers)
    .filter(([field]) => needsNoEngine !== true && lackingLimits.includes(field))
    .map(([, name]) => ({
      subject: "kernel",
      weight: "limits",
      what: `${name} limits have no effect on this host`,
      why: `Docker Engine has no ${name} cgroup controller`,
      remedy:
        name === "memory"
          ? "add cgroup_enable=memory to the kernel's command line (/boot/firmware/cmdline.txt on a Raspberry Pi), and reboot"
          : `enable the ${name} controller in the kernel, and delegate it if the engine is rootless or in a container`,
    }));
}

function checkKernel(facts: HostFacts): readonly Finding[] {
  const { blockedModules = [], missingModules = [], missingPrograms = [] } = facts;
  const findings: Finding[] = [];
  const why = "overlay networks are unavailable on this node without them";
  if (missingPrograms.length > 0) {
    findings.push({
      subject: "kernel",
      weight: "limits",
      what: `required programs are missing: ${missingPrograms.join(", ")}`,
      why,
      remedy: installPrograms(facts, missingPrograms),
    });
  }
  if (missingModules.length > 0) {
    findings.push({
      subject: "kernel",
      weight: "limits",
      what: `kernel modules are missing: ${missingModules.join(", ")}`,
      why,
      remedy: facts.systemName?.startsWith("Ubuntu")
        ? asRoot(facts, "apt-get install --yes linux-modules-extra-$(uname -r)")
        : "boot this host with its distribution's full kernel",
    });
  }
  if (blockedModules.length > 0) {
    findings.push({
      subject: "kernel",
      weight: "limits",
      what: `kernel modules are blocked from loading: ${blockedModules.join(", ")}`,
      why,
      remedy:
        "remove their `install` lines from /etc/modprobe.d; if kernel.modules_disabled is set, list the modules in /etc/modules-load.d and reboot",
    });
  }
  return findings;
}
