import { z } from 'zod';

const LIMITS = {
  least: ['minimum', 'exclusiveMinimum', 'minLength', 'minItems'],
  most: ['maximum', 'exclusiveMaximum', 'maxLength', 'maxItems'],
} as const;

const schema = z.looseObject({
  $ref: z.string().optional(),
  type: z.union([z.string(), z.array(z.string())]).optional(),
  properties: z.record(z.string(), z.unknown()).default({}),
  required: z.array(z.string()).default([]),
  additionalProperties: z.unknown().optional(),
  items: z.unknown().optional(),
  enum: z.array(z.unknown()).optional(),
  const: z.unknown().optional(),
  anyOf: z.array(z.unknown()).optional(),
  oneOf: z.array(z.unknown()).optional(),
  pattern: z.string().optional(),
});
type Schema = z.infer<typeof schema>;

/** `written` is a file that users write, and `read` is a document that they get from us. */
export type Way = 'read' | 'written';

class SchemaComparison {
  readonly #released: unknown;
  readonly #today: unknown;
  readonly #way: Way;
  readonly #open = new Set<string>();

  constructor(released: unknown, today: unknown, direction: Way) {
    this.#released = released;
    this.#today = today;
    this.#way = direction;
  }

  compare(released: unknown, today: unknown, path: string): readonly string[] {
    // A schema that refers to itself is compared once.
    const pair = `${refOf(released)} ${refOf(today)}`;
    if (this.#open.has(pair)) return [];
    if (refOf(released) !== '') this.#open.add(pair);
    const before = branchesOf(released, this.#released);
    const now = branchesOf(today, this.#today);
    const kept = before.flatMap((branch) => shortest(now.map((other) => this.#compareBranch(branch, other, path))) ?? []);
    if (this.#way === 'written') return kept;
    const newTypes = now.filter(
      ({ type }) => type !== undefined && !before.some((branch) => branch.type === undefined || branch.type === type),
    );
    return [...kept, ...newTypes.map(({ type }) => `${path} may be ${String(type)}`)];
  }

  #compareBranch(released: Schema, today: Schema, path: string): readonly string[] {
    const isInteger =
      this.#way === 'written'
        ? released.type === 'integer' && today.type === 'number'
        : released.type === 'number' && today.type === 'integer';
    if (today.type !== undefined && released.type !== today.type && !isInteger) return [`${path} is no ${String(released.type)}`];
    return [
      ...this.#compareValues(released, today, path),
      ...this.#compareFields(released, today, path),
      ...this.#compareItems(released, today, path),
    ];
  }

  #compareValues(released: Schema, today: Schema, path: string): readonly string[] {
    const before = valuesOf(released);
    const now = valuesOf(today);
    const gone = now === undefined ? [] : (before ?? ['any']).filter((value) => !now.includes(value));
    if (this.#way === 'read') return before === undefined ? [] : gone.map((value) => `${path} is never ${value}`);
    const isTighter = (name: string, sign: 1 | -1): boolean => {
      const [was, is] = [released[name], today[name]];
      return typeof is === 'number' && (typeof was !== 'number' || sign * is > sign * was);
    };
    const limits = [...LIMITS.least.filter((name) => isTighter(name, 1)), ...LIMITS.most.filter((name) => isTighter(name, -1))];
    const isOther = today.pattern !== undefined && released.pattern !== today.pattern;
    return [
      ...gone.map((value) => `${path} does not accept ${value}`),
      ...limits.map((name) => `${path} has a tighter ${name}`),
      ...(isOther ? [`${path} has another pattern`] : []),
    ];
  }

  #compareFields(released: Schema, today: Schema, path: string): readonly string[] {
    const fields = Object.entries(released.properties).flatMap(([name, value]) => {
      const other = today.properties[name] ?? (this.#way === 'written' ? additionalPropertiesOf(today) : undefined);
      return other === undefined ? [`${path}.${name} is gone`] : this.compare(value, other, `${path}.${name}`);
    });
    const [needed, given] = this.#way === 'written' ? [today.required, released.required] : [released.required, today.required];
    const missing = needed.filter((name) => !given.includes(name) && (this.#way === 'written' || name in today.properties));
    const others = typeof released.additionalProperties === 'object' && typeof today.additionalProperties === 'object';
    return [
      ...fields,
      ...missing.map((name) => `${path}.${name} is ${this.#way === 'written' ? 'required' : 'optional'}`),
      ...(others ? this.compare(released.additionalProperties, today.additionalProperties, `${path}.*`) : []),
    ];
  }

  #compareItems({ items: released }: Schema, { items: today }: Schema, path: string): readonly string[] {
    if (released === undefined || today === undefined) return [];
    // A tuple has a separate schema for each position.
    if (Array.isArray(released) && Array.isArray(today))
      return released.flatMap((one, index) => this.compare(one, today[index], `${path}[${index}]`));
    return Array.isArray(released) || Array.isArray(today) ? [`${path} is another list`] : this.compare(released, today, `${path}[]`);
  }
}

const refOf = (value: unknown): string => schema.safeParse(value).data?.$ref ?? '';

const additionalPropertiesOf = ({ additionalProperties }: Schema): unknown =>
  additionalProperties === false ? undefined : (additionalProperties ?? {});

const valuesOf = (branch: Schema): readonly string[] | undefined =>
  branch.enum?.map((value) => JSON.stringify(value)) ??
  ('const' in branch && branch.const !== undefined ? [JSON.stringify(branch.const)] : undefined);

const shortest = (results: readonly (readonly string[])[]): readonly string[] | undefined =>
  results.toSorted((one, other) => one.length - other.length)[0];

/** Resolves references and unions into a flat list of alternatives. */
function branchesOf(value: unknown, root: unknown): readonly Schema[] {
  if (typeof value !== 'object') return [schema.parse({})];
  const found = schema.parse(value);
  if (found.$ref !== undefined) {
    const target = found.$ref
      .slice(2)
      .split('/')
      .reduce<unknown>((at, name) => z.record(z.string(), z.unknown()).parse(at)[name], root);
    return branchesOf(target, root);
  }
  const alternatives = found.anyOf ?? found.oneOf;
  if (alternatives !== undefined) return alternatives.flatMap((one) => branchesOf(one, root));
  return Array.isArray(found.type) ? found.type.map((type) => ({ ...found, type })) : [found];
}

/** Lists what the current JSON Schema no longer accepts (`written`) or no longer guarantees (`read`). */
export const compareSchemas = (released: unknown, today: unknown, direction: Way): readonly string[] => [
  ...new Set(new SchemaComparison(released, today, direction).compare(released, today, '')),
];
