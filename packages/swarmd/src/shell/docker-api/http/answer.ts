import { setImmediate } from "node:timers/promises";
import { type TemplateValue, writeJson } from "@swarmkit/spec/template";

export interface Answer {
  readonly status: number;
  readonly contentType?: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** An iterable is streamed, and the headers are flushed before its first chunk. */
  readonly body?: string | AsyncIterable<string | Uint8Array>;
  /** The body is a finite list that is streamed only because of its size. */
  readonly isList?: true;
}

const json = "application/json";

export function answerJson(value: TemplateValue, status = 200): Answer {
  return { status, contentType: json, body: `${writeJson(value)}\n` };
}

/** Responds with a plain JavaScript value as JSON. */
export function answerPlainJson(value: unknown, status = 200): Answer {
  return { status, contentType: json, body: `${JSON.stringify(value)}\n` };
}

export function answerEmpty(status = 200): Answer {
  return { status };
}

/** Clients and proxies limit the size of headers. */
const warningLengthMax = 1000;

/** For a response whose body has no place for warnings. */
export function withWarnings(answer: Answer, warnings: readonly string[]): Answer {
  if (warnings.length === 0) return answer;
  const text = warnings.join(". ").replace(/[^ -~]/g, "?");
  const warning = `299 - ${JSON.stringify(text.slice(0, warningLengthMax))}`;
  return { ...answer, headers: { ...answer.headers, warning } };
}

/** Number of objects serialized per event loop turn, which takes a few milliseconds. */
const sliceObjectsMax = 100;

export function answerList<Item>(
  items: readonly Item[],
  convert: (item: Item) => TemplateValue,
): Answer {
  return answerTexts(items, (item) => writeJson(convert(item)));
}

/** Serializes a list in slices, so that a long one does not delay heartbeats or Raft. `write` returns JSON. */
export function answerTexts<Item>(items: readonly Item[], write: (item: Item) => string): Answer {
  if (items.length <= sliceObjectsMax)
    return {
      status: 200,
      contentType: json,
      body: `[${items.map((it) => write(it)).join(",")}]\n`,
    };
  return { status: 200, contentType: json, body: writeList(items, write), isList: true };
}

async function* writeList<Item>(
  items: readonly Item[],
  write: (item: Item) => string,
): AsyncGenerator<string, void, undefined> {
  for (let from = 0; from < items.length; from += sliceObjectsMax) {
    const texts = items.slice(from, from + sliceObjectsMax).map((item) => write(item));
    yield `${from === 0 ? "[" : ","}${texts.join(",")}`;
    await setImmediate();
  }
  yield "]\n";
}
