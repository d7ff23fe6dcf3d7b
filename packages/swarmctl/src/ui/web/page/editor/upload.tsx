import { decodeText, notText } from "../../../../base/parse/decode-text.ts";
import { messageBytesMax } from "../../protocol/messages.ts";

interface Props {
  readonly label: string;
  /** Completes the label for screen readers. */
  readonly of?: string;
  readonly onText: (text: string) => void;
  /** Receives an empty text after a success. */
  readonly onProblem: (problem: string) => void;
}

export function Upload({ label, of, onProblem, onText }: Props) {
  const upload = async (file: File): Promise<void> => {
    if (file.size > messageBytesMax) return onProblem(`${file.name} is larger than 1 MiB.`);
    const text = decodeText(new Uint8Array(await file.arrayBuffer()));
    onProblem(
      text === undefined ? `Cannot use ${file.name}: ${notText.why}; ${notText.remedy}.` : "",
    );
    if (text !== undefined) onText(text);
  };
  return (
    <label className="button">
      {label}
      <input
        className="visually-hidden"
        type="file"
        aria-label={of && `${label} ${of}`}
        onChange={({ target }) => {
          const [file] = target.files ?? [];
          // Otherwise, choosing the same file after an edit would not load it again.
          target.value = "";
          if (file) upload(file).catch(() => onProblem(`Cannot read ${file.name}.`));
        }}
      />
    </label>
  );
}
