// Turns a delivery into the request that its receiver expects. Names and errors come from users, and must stay text.
import { keepCause } from "@swarmkit/spec/problems";
import { replaceDeceptive, toPrintable } from "@swarmkit/spec/text";
import { shorten } from "../../../core/notify/announcer.ts";
import type { Delivery } from "../../../core/notify/courier.ts";
import type { Resolution } from "../../../core/notify/records.ts";
import type { QuotingNotice as Notice } from "./add-log-lines.ts";

export interface WebRequest {
  readonly method: "GET" | "POST";
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

/** Several repetitions may be missed, as in a leader change, before Alertmanager resolves an alert by itself. */
const alertLifetimeMs = 15 * 60_000;
const sampleLifetimeMs = 2 * 60_000;
/** Slack allows 3,000 characters in a section. Discord reads `text` instead, and allows 2,000; Mattermost allows more. */
const sectionLengthMax = 2900;
const slackTextLengthMax = 2000;
/** ntfy turns a body of 4,096 bytes into an attachment, or rejects it. */
const ntfyBytesMax = 4000;
const titleLengthMax = 150;
/** With these, a problem's first reason still fits into the shortest format. */
const textLogLinesMax = 3;
const textLogLengthMax = 200;
const closingWords: Readonly<Record<Resolution, string>> = {
  recovered: "Resolved",
  removed: "Closed (removed)",
  stopped: "Closed (turned off)",
  settled: "Closed (continuing with the data that it has now)",
  restored: "Closed (swarm restored)",
  superseded: "Closed (a later deployment has taken over)",
};

export function toRequest(
  { messageId, notices, receiver }: Delivery & { readonly notices: readonly Notice[] },
  swarmId: string,
  nowMs: number,
): WebRequest {
  const post = (type: string, body: string, headers = {}): WebRequest => ({
    method: "POST",
    headers: {
      "content-type": type,
      ...(messageId !== "" && { "idempotency-key": messageId }),
      ...headers,
    },
    body,
  });
  const postJson = (value: unknown): WebRequest =>
    post("application/json", replaceDeceptive(JSON.stringify(value)));
  const swarmName = receiver.swarmName || undefined;
  const origin = `[swarm ${swarmName ?? swarmId}]`;
  switch (receiver.format) {
    case "heartbeat":
      return { method: "GET", headers: {}, body: "" };
    case "alertmanager":
      return postJson(notices.map((notice) => toAlert(notice, swarmId, swarmName, nowMs)));
    case "slack":
      return post("application/json", JSON.stringify(toSlack(origin, notices)));
    case "ntfy": {
      const open = notices.filter(
        ({ closedAt, severity }) => closedAt === 0 && severity !== "info",
      );
      const closedTag = notices.every(isRecovered) ? "white_check_mark" : "information_source";
      const body = toText(notices, (text) => Buffer.byteLength(text) <= ntfyBytesMax);
      return post("text/plain; charset=utf-8", body, {
        title: encodeHeader(`${origin} ${toTitle(notices)}`),
        priority: open.some(({ severity }) => severity === "error") ? "high" : "default",
        tags: open.length > 0 ? "warning" : closedTag,
      });
    }
    case "json":
      return postJson({
        id: messageId,
        swarm: swarmId,
        swarmName,
        title: toTitle(notices),
        text: toText(notices),
        problems: notices.filter((it) => !it.deployment && !it.image).map(toJson),
        images:
          notices[0]?.image && notices.map(({ image, name }) => ({ service: name, ...image })),
        deployment: notices[0]?.deployment && { stack: notices[0].name, ...notices[0].deployment },
      });
  }
}

function toJson({
  closedAt,
  id,
  kind,
  logLines,
  name,
  openedAt,
  reasons,
  resolution,
  severity,
  title,
}: Notice): object {
  const state = closedAt === 0 ? "open" : "closed";
  return {
    id,
    state,
    kind,
    name,
    severity,
    title,
    reasons,
    logLines,
    openedAt: toTime(openedAt),
    ...(closedAt !== 0 && { closedAt: toTime(closedAt), resolution }),
  };
}

/** Labels identify an alert, so they must be the same when it closes. */
function toAlert(
  notice: Notice,
  swarm: string,
  swarmName: string | undefined,
  nowMs: number,
): object {
  const { closedAt, id, kind, name, openedAt, reasons, severity, title } = notice;
  const lifetimeMs = kind === "test" ? sampleLifetimeMs : alertLifetimeMs;
  return {
    labels: {
      alertname: "SwarmProblem",
      swarm,
      swarm_name: swarmName,
      kind,
      name,
      severity: severity === "error" ? "critical" : severity,
      problem: id,
    },
    annotations: {
      summary: title,
      description: reasons.map(({ why }) => why).join("\n"),
      remedy: reasons.map(({ remedy }) => remedy).join("\n"),
      log_lines: notice.logLines?.join("\n"),
      resolution: notice.resolution,
    },
    startsAt: toTime(openedAt),
    endsAt: toTime(closedAt || Math.max(nowMs, openedAt) + lifetimeMs),
  };
}

function toSlack(origin: string, notices: readonly Notice[]): object {
  const toMessage = (text: string): string => escapeForSlack(`${origin} ${text}`);
  const within = (lengthMax: number): string =>
    toMessage(
      toText(notices, (text) => text.length <= lengthMax && toMessage(text).length <= lengthMax),
    );
  const section = { type: "plain_text", text: within(sectionLengthMax), emoji: false };
  return {
    text: within(slackTextLengthMax),
    blocks: [{ type: "section", text: section }],
    mrkdwn: false,
    unfurl_links: false,
    unfurl_media: false,
  };
}

/** Slack neither links nor formats plain text. Compatible servers read only `text`, and take a bare `@name` for a mention. */
function escapeForSlack(text: string): string {
  return text
    .replaceAll("&", "&amp;")
    .replaceAll("<", "&lt;")
    .replaceAll(">", "&gt;")
    .replace(/@(?!sha256:)/g, "@\u200b")
    .replaceAll("](", "]\u200b(");
}

function isRecovered({ resolution = "recovered" }: Notice): boolean {
  return resolution === "recovered";
}

function toHeadline({ closedAt, resolution = "recovered", title }: Notice): string {
  return toPrintable(closedAt === 0 ? title : `${closingWords[resolution]}: ${title}`);
}

function toTitle(notices: readonly Notice[]): string {
  const more = notices.length > 1 ? ` (and ${notices.length - 1} more)` : "";
  return shorten(notices.map(toHeadline)[0] ?? "", titleLengthMax) + more;
}

/** Gives up reasons before headlines, from the last notice to the first, until the text fits. */
function toText(notices: readonly Notice[], fits: (text: string) => boolean = () => true): string {
  const openCount = notices.filter(({ closedAt }) => closedAt === 0).length;
  const closed = notices.every(isRecovered) ? "resolved" : "closed";
  const counts =
    notices.length > 1 && !notices[0]?.image
      ? [`Problems: ${openCount} new, ${notices.length - openCount} ${closed}`]
      : [];
  const entries = notices.map((notice) => {
    const reasons = notice.closedAt === 0 ? notice.reasons : [];
    const log = keepCause(notice.logLines ?? [], textLogLinesMax).map(
      (line) => `Log: ${shorten(line, textLogLengthMax)}`,
    );
    const lines = reasons.map(({ remedy, why }, index) =>
      [`Why: ${why}`, ...(index === 0 ? log : []), `What to do: ${remedy}`]
        .map(toPrintable)
        .join("\n"),
    );
    return [toHeadline(notice), ...lines];
  });
  for (let isWhole = true; ; isWhole = false) {
    const missing = notices.length - entries.length;
    const note = `${missing > 0 ? `And ${missing} more. ` : ""}For details, run 'swarmctl ${notices[0]?.image ? "image outdated" : "status"}'.`;
    const paragraphs = [...counts, ...entries.map((entry) => entry.join("\n"))];
    const text = [...paragraphs, ...(isWhole ? [] : [note])].join("\n\n").toWellFormed();
    const [first] = entries;
    if (first === undefined || fits(text)) return text;
    const explained = entries.findLast((entry) => entry.length > 1);
    const [headline = ""] = first;
    if (explained) explained.pop();
    else if (entries.length > 1 || headline.length <= titleLengthMax) entries.pop();
    else first[0] = shorten(headline, titleLengthMax);
  }
}

/** ntfy decodes RFC 2047, so text that looks encoded is encoded too. */
function encodeHeader(text: string): string {
  return /[^ -~]|=\?/.test(text) ? `=?UTF-8?B?${Buffer.from(text).toString("base64")}?=` : text;
}

function toTime(timeMs: number): string {
  return new Date(timeMs).toISOString();
}
