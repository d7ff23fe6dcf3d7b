// Pairs the DNS responses of the two swarms into the cells of a comparison matrix.
import type { Response } from "./clients.ts";
import type { Question } from "./questions.ts";
import type { Answer } from "./survey.ts";

export interface Cell extends Question {
  readonly asker: string;
  readonly docker: Response;
  readonly ours: Response;
}

export function toCells(docker: readonly Answer[], ours: readonly Answer[]): readonly Cell[] {
  const [expected, actual] = [toResponses(docker), toResponses(ours)];
  const unasked: Response = { status: "not-asked", records: [] };
  const all = new Map([...docker, ...ours].map((answer) => [toKey(answer), answer]));
  return [...all].map(([key, { asker, question }]) => {
    const responses = { docker: expected.get(key) ?? unasked, ours: actual.get(key) ?? unasked };
    return { ...question, asker, ...responses };
  });
}

/** Returns one line per query and combination of responses, listing the clients that received them. */
export function describeCells(
  cells: readonly (Cell & { readonly expected: Response })[],
): readonly string[] {
  const show = ({ status, records }: Response): string => `"${[status, ...records].join(" ")}"`;
  const groups = Map.groupBy(cells, (cell) => {
    const { docker, ours, expected } = cell;
    const intended = expected === docker ? "" : `, intended ${show(expected)}`;
    return `${describeQuestion(cell)}: Docker ${show(docker)}, ours ${show(ours)}${intended}`;
  });
  return [...groups].map(
    ([text, group]) => `${text}; asked by ${group.map(({ asker }) => asker).join(" ")}`,
  );
}

function describeQuestion({ form, network, target, client, type }: Question): string {
  return `${form}${network === undefined ? "" : `.${network}`} of ${target} (${client} ${type})`;
}

function toKey({ asker, question }: Answer): string {
  return `${asker} ${describeQuestion(question)}`;
}

/** A truncated response holds a random subset of the addresses, so reduce it to "some" or "all" of the TCP response. */
function toResponses(answers: readonly Answer[]): ReadonlyMap<string, Response> {
  const responses = new Map(answers.map((answer) => [toKey(answer), answer.response]));
  for (const answer of answers) {
    const { question, response } = answer;
    if (question.form !== "large" || question.client === "tcp") continue;
    const byTcp = toKey({ ...answer, question: { ...question, client: "tcp", type: "A" } });
    const all = responses.get(byTcp)?.records ?? [];
    const { status, records } = response;
    if (records.length === 0 || records.some((record) => !all.includes(record))) continue;
    responses.set(toKey(answer), {
      status,
      records: [records.length < all.length ? "some" : "all"],
    });
  }
  return responses;
}
