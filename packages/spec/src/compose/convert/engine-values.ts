// Catches values that managers accept but Docker Engine rejects, after a rolling update has stopped the old task.
import { parseAddress } from "../../ip-address.ts";
import { parseCapability, parseUlimit, suggest } from "../../parse/index.ts";
import type { ComposeService } from "../model/service.ts";
import { placeOf } from "../shape/origin.ts";
import type { ServiceReport } from "./service-report.ts";

/** From capabilities(7); the newest was added in Linux 5.9. */
const capabilities: readonly string[] = `AUDIT_CONTROL AUDIT_READ AUDIT_WRITE BLOCK_SUSPEND BPF
  CHECKPOINT_RESTORE CHOWN DAC_OVERRIDE DAC_READ_SEARCH FOWNER FSETID IPC_LOCK IPC_OWNER KILL LEASE
  LINUX_IMMUTABLE MAC_ADMIN MAC_OVERRIDE MKNOD NET_ADMIN NET_BIND_SERVICE NET_BROADCAST NET_RAW
  PERFMON SETFCAP SETGID SETPCAP SETUID SYS_ADMIN SYS_BOOT SYS_CHROOT SYS_MODULE SYS_NICE SYS_PACCT
  SYS_PTRACE SYS_RAWIO SYS_RESOURCE SYS_TIME SYS_TTY_CONFIG SYSLOG WAKE_ALARM ALL`.split(/\s+/);

/** From signal(7), without the real-time signals. */
const signals: readonly string[] = `ABRT ALRM BUS CHLD CLD CONT EMT FPE HUP ILL INT IO IOT KILL PIPE
  POLL PROF PWR QUIT SEGV STKFLT STOP SYS TERM TRAP TSTP TTIN TTOU URG USR1 USR2 VTALRM WINCH XCPU
  XFSZ`.split(/\s+/);

export function checkEngineValues(service: ComposeService, report: ServiceReport): void {
  checkCapabilities(service, report);
  checkStopSignal(service, report);
  checkUlimits(service, report);
  checkAddresses(service, report);
}

function checkCapabilities(service: ComposeService, report: ServiceReport): void {
  for (const key of ["cap_add", "cap_drop"] as const) {
    for (const [index, text] of (service[key] ?? []).entries()) {
      const parsed = parseCapability(text);
      const name = parsed.ok ? parsed.value.replace(/^CAP_/, "") : undefined;
      if (name === undefined || capabilities.includes(name)) continue;
      const remedy = offer(name, capabilities, "NET_ADMIN");
      report.refuse(
        key,
        [`${text} is not a Linux capability`, remedy],
        placeOf(service[key], index),
      );
    }
  }
}

function checkStopSignal({ stop_signal = "" }: ComposeService, report: ServiceReport): void {
  const name = stop_signal.toUpperCase().replace(/^SIG/, "");
  if (/^(?:|\d+|RTMIN(?:\+\d+)?|RTMAX(?:-\d+)?)$/.test(name) || signals.includes(name)) return;
  const names = signals.map((signal) => `SIG${signal}`);
  const remedy = offer(`SIG${name}`, names, "SIGTERM");
  report.refuse("stop_signal", [`${stop_signal} is not a Linux signal`, remedy]);
}

function checkUlimits({ ulimits }: ComposeService, report: ServiceReport): void {
  for (const [name, limit] of ulimits ?? []) {
    const { soft, hard } = typeof limit === "number" ? { soft: limit, hard: limit } : limit;
    const parsed = parseUlimit(`${name.toLowerCase()}=${soft}:${hard}`);
    // Docker Engine accepts the address space limit, although the Docker CLI does not.
    if (parsed.ok || name === "as") continue;
    const remedy = "use a limit such as 'nofile: {soft: 1024, hard: 4096}'";
    report.refuse("ulimits", [parsed.why, remedy], placeOf(ulimits, name));
  }
}

function checkAddresses(
  { extra_hosts = [], dns = [] }: ComposeService,
  report: ServiceReport,
): void {
  const isAddress = (text: string): boolean => parseAddress(text.replace(/%.+$/, "")) !== undefined;
  for (const entry of extra_hosts) {
    const address = entry.slice(entry.indexOf("=") + 1);
    if (address === "host-gateway" || isAddress(address)) continue;
    const remedy = "use NAME=ADDRESS, for example db=10.0.0.5";
    report.refuse("extra_hosts", [`"${address}" is not an IP address`, remedy]);
  }
  // Only a warning, because older engines still start the container.
  for (const server of dns.filter((text) => text !== "" && !isAddress(text))) {
    report.warn("dns", "is invalid", [`"${server}" is not an IP address`, "correct it"]);
  }
}

function offer(name: string, known: readonly string[], example: string): string {
  const similar = suggest(name, known);
  return similar === undefined ? `use a name such as ${example}` : `did you mean ${similar}?`;
}
