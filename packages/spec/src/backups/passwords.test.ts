import { getCodec } from "@swarmkit/proto";
import { expect, test } from "vitest";
import { listChangedPasswords } from "./passwords.ts";

const toSpec = (entry: string, secretId = "first") =>
  getCodec("ServiceSpec").create({
    task: { container: { env: [entry], secrets: [{ secretId, file: { name: "db" } }] } },
  });

test.each([
  "POSTGRES_PASSWORD",
  "MARIADB_PASSWORD",
  "MARIADB_ROOT_PASSWORD",
  "MYSQL_PASSWORD",
  "MYSQL_ROOT_PASSWORD",
])("%s changes with its value or its secret, and with nothing else", (name) => {
  const old = toSpec(`${name}=old`);
  expect(listChangedPasswords(old, toSpec(`${name}=new`))).toEqual([name]);
  expect(listChangedPasswords(old, toSpec(`${name}=old`, "second"))).toEqual([]);
  expect(listChangedPasswords(old, toSpec("OTHER=new"))).toEqual([]);
  const file = `${name}_FILE=/run/secrets/db`;
  expect(listChangedPasswords(toSpec(file), toSpec(file, "second"))).toEqual([`${name}_FILE`]);
  expect(listChangedPasswords(toSpec(file), toSpec(file))).toEqual([]);
});
