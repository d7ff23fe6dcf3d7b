// Reads a Go struct whose fields correspond one to one to those of a protobuf message.
import { convert, type Field, group, type Shape } from "./shape.ts";
import { withIntegers } from "./values.ts";

interface MessageField<T> extends Field<T> {
  /** The name in Docker's API. By default, it is the message's field name with a capital first letter. */
  readonly goName?: string;
}

/** A number can be read as a 64-bit integer, whose exact digits are then kept. */
type MessageFields<Message> = {
  readonly [Key in keyof Message]?: MessageField<
    Message[Key] | (number extends Message[Key] ? bigint : never)
  >;
};

export function named<T>(goName: string, field: Field<T>): MessageField<T> {
  return { ...field, goName };
}

/** Like `group`, but the fields have the message's names, and the result is that message. */
export function message<Message>(
  goType: string,
  fields: NoInfer<MessageFields<NonNullable<Message>>>,
): Shape<Message> {
  const known = Object.entries(fields as Readonly<Record<string, MessageField<unknown>>>).map(
    ([key, field]) => ({ key, field, name: field.goName ?? capitalize(key) }),
  );
  const struct = group(goType, Object.fromEntries(known.map(({ name, field }) => [name, field])));
  return convert(struct, (given) => {
    const values: Record<string, unknown> = {};
    const integers: Record<string, bigint> = {};
    for (const { key, name } of known) {
      const value = given[name];
      if (typeof value === "bigint") integers[key] = value;
      else values[key] = value;
    }
    return { ...values, ...withIntegers(integers) } as Message;
  });
}

function capitalize(key: string): string {
  return key.charAt(0).toUpperCase() + key.slice(1);
}
