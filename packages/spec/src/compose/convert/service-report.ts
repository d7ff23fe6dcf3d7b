import type { ComposeService } from "../model/service.ts";
import { placeOf } from "../shape/origin.ts";
import type { Place } from "../source/place.ts";
import type { Problems } from "../source/problems.ts";

/** Why a setting cannot be used, and what to do instead. */
export type Reason = readonly [why: string, remedy: string];

/** Reports problems in a service definition, with their position in the file. */
export class ServiceReport {
  readonly #problems: Problems;
  readonly #path: string;
  readonly #service: ComposeService;
  readonly #place: Place | undefined;

  constructor(problems: Problems, name: string, service: ComposeService, place: Place | undefined) {
    this.#problems = problems;
    this.#path = `services.${name}`;
    this.#service = service;
    this.#place = place;
  }

  /** Pass `place` to point to a specific part of the key's value. */
  cannot(key: string, [why, remedy]: Reason, place?: Place): void {
    const text = { what: `${this.#path}.${key} cannot be used`, why, remedy };
    this.#problems.cannot(this.#placeOf(key, place), text);
  }

  refuse(key: string, [why, remedy]: Reason, place?: Place): void {
    const text = { what: `${this.#path}.${key} cannot be used`, why, remedy };
    this.#problems.refuse(this.#placeOf(key, place), text);
  }

  warn(key: string, what: string, [why, remedy]: Reason, place?: Place): void {
    const text = { what: `${this.#path}.${key} ${what}`, why, remedy };
    this.#problems.warn(this.#placeOf(key, place), text);
  }

  #placeOf(key: string, place: Place | undefined): Place | undefined {
    return place ?? placeOf(this.#service, key.split(/[.[]/)[0] ?? "") ?? this.#place;
  }
}
