import { cloneDeep, isPlainObject, mapKeys } from 'es-toolkit';
import { get, set } from 'es-toolkit/compat';

export type WrittenSpec = Record<string, unknown>;

export interface SpecMutant {
  readonly kind: 'field' | 'path' | 'model' | 'identity' | 'cannot fail' | 'stream' | 'as typed';
  readonly change: string;
  readonly spec: WrittenSpec;
}

/** Drops a letter, doubles it, or swaps it with the next one. */
function misspell(word: string, random: () => number): string {
  const index = Math.floor(random() * (word.length - 1));
  const [first, second] = [word.charAt(index), word.charAt(index + 1)];
  const typos = [second, first + first + second, ...(first === second ? [] : [second + first])];
  return word.slice(0, index) + typos[Math.floor(random() * typos.length)] + word.slice(index + 2);
}

/** The patterns match the place of a value or key in a spec, such as `.steps.0.expect.json`. */
const VALUES: readonly (readonly [SpecMutant['kind'], RegExp])[] = [
  ['identity', /\.as(\.\d+)?$/],
  ['model', /\.(model|each\.route\.\d+|servedBy\.\d+)$/],
  ['path', /\.(request|file)$/],
  ['field', /\.(sameOnAllNodes|capture\.\w+|required\.\d+|(toolCall.*|function)\.name)$/],
];
const KEYS = /\.expect(\.(json|contentJson|headers|toolCall|toolCall.*\.arguments|.*properties))?$/;

/** Matches a word, except a method, a variable, and the start of an id that the spec makes up. */
const WORD = /(?<![\w{])[a-z][A-Za-z_]+\b(?!-\{)/g;

/** Returns one mutant for each word of each field, path, model and identity of a spec. */
export function specMutants(spec: WrittenSpec, random: () => number): readonly SpecMutant[] {
  const typosOf = (text: string): readonly string[] =>
    [...text.matchAll(WORD)].map(
      (match) => text.slice(0, match.index) + misspell(match[0], random) + text.slice(match.index + match[0].length),
    );

  function mutantsAt(path: readonly string[]): readonly SpecMutant[] {
    const value: unknown = get(spec, path);
    const place = `.${path.join('.')}`;
    const mutant = (kind: SpecMutant['kind'], typo: string, changed: unknown): SpecMutant => ({
      kind,
      change: `${place}: ${typo}`,
      spec: set(cloneDeep(spec), path, changed),
    });
    if (typeof value === 'string')
      return VALUES.filter(([, pattern]) => pattern.test(place)).flatMap(([kind]) =>
        typosOf(value).map((typo) => mutant(kind, typo, typo)),
      );
    const keys = Object.keys(value ?? {});
    const below = keys.flatMap((key) => mutantsAt([...path, key]));
    if (!isPlainObject(value) || !KEYS.test(place)) return below;
    return [
      ...below,
      ...keys.flatMap((key) =>
        typosOf(key).map((typo) =>
          mutant(
            'field',
            typo,
            mapKeys(value, (_, name) => (name === key ? typo : name)),
          ),
        ),
      ),
    ];
  }

  return Object.keys(spec).flatMap((key) => mutantsAt([key]));
}
