import { expect, test } from "vitest";
import { aService } from "../../testing/builders.ts";
import { ControlCaller } from "../../testing/control-caller.ts";
import { listServicesInOrder } from "./service-lists.ts";
import { pageMax } from "./task-lists.ts";

test("services are sorted by name and paginated", () => {
  const services = Array.from({ length: pageMax + 1 }, (_, index) =>
    aService({ id: `s${index}`, spec: { annotations: { name: `n${9999 - index}` } } }),
  );
  const { store } = new ControlCaller().add("service", ...services);
  const pages = [...listServicesInOrder(store.view())];
  expect(pages.map(({ length }) => length)).toEqual([pageMax, 1]);
  expect([pages[0]?.[0]?.id, pages[1]?.[0]?.id]).toEqual([`s${pageMax}`, "s0"]);
});
