import { mapValues, pickBy } from 'es-toolkit';
import { alternativesOf, type FieldSchema, type ReleaseModels } from '../../packages/lab/src/team-files/aisbf-config/release-models.js';
import { seededRandom } from '../../packages/lab/src/topology/seeded-random.js';

/** One value of each kind that people write, right or wrong. */
export const KINDS_OF_VALUE: readonly unknown[] = [null, true, 0, 7, 1.5, '', 'text', '12', 'true', [], ['a'], [1], {}, { a: 1 }];

const OPTIONAL_FIELD_SHARE = 0.07;

const SCALARS: Readonly<Record<string, readonly unknown[]>> = {
  string: ['', 'high', 'Some text', 'day', 'conversational'],
  integer: [0, 1, 5, 80, 1000, 4096, 128_000, '4096', '1000'],
  number: [0, 0.1, 1, '0.5'],
  boolean: [true, false, true, false, 'true', 'false', 1, 0],
  null: [null],
};

/** Draws values that a release's models accept. */
export class Draw {
  readonly #random: () => number;
  readonly #models: ReleaseModels;

  constructor(seed: number, models: ReleaseModels) {
    this.#random = seededRandom(seed);
    this.#models = models;
  }

  chance = (share: number): boolean => this.#random() < share;

  oneOf<T>(items: readonly T[]): T {
    const item = items[Math.floor(this.#random() * items.length)];
    if (item === undefined) throw new Error('Failed to draw a value: the list is empty. Please correct the generator.');
    return item;
  }

  /** Returns between `min` and `max` different items. */
  someOf<T>(items: readonly T[], min: number, max: number): readonly T[] {
    const shuffled = items.map((item) => ({ item, at: this.#random() })).toSorted((left, right) => left.at - right.at);
    return shuffled.slice(0, min + Math.floor(this.#random() * (max - min + 1))).map(({ item }) => item);
  }

  /** Returns the required fields of a model, and some of the others. */
  fields(name: string): Record<string, unknown> {
    return this.#object(this.#models[name] ?? {});
  }

  #object({ properties = {}, required = [] }: FieldSchema): Record<string, unknown> {
    const present = pickBy(properties, (_field, key) => required.includes(String(key)) || this.chance(OPTIONAL_FIELD_SHARE));
    return mapValues(present, (field) => this.#value(field ?? {}));
  }

  #value(field: FieldSchema): unknown {
    const schema = this.oneOf(alternativesOf(field, this.#models));
    if (schema.enum !== undefined) return this.oneOf(schema.enum);
    if (schema.type === 'array') return [this.#value(schema.items ?? {})];
    return schema.type === 'object' ? this.#object(schema) : this.oneOf(SCALARS[schema.type ?? 'string'] ?? []);
  }
}
