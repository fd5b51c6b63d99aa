export const REMOVED = 'removed';

/** Replaces a text with a numbered alias. Equal texts get equal aliases, because the diagnosis compares them. */
export type Alias = (text: string) => string;

function createNumbering(): (text: string) => number {
  const numbers = new Map<string, number>();
  return (text) => {
    const number = numbers.get(text) ?? numbers.size + 1;
    numbers.set(text, number);
    return number;
  };
}

/** @example With the noun `spec`, the texts `refund`, `summary` and `refund` become `spec-1`, `spec-2` and `spec-1`. */
function createAlias(noun: string): Alias {
  const numberOf = createNumbering();
  return (text) => `${noun}-${numberOf(text)}`;
}

/** The aliases of one export, for each kind of text that the author of a spec wrote. */
export type Aliases = Readonly<Record<'spec' | 'step' | 'file' | 'request' | 'value', Alias>> & {
  readonly numberOfPrompt: (prompt: string) => number;
};

export const createAliases = (): Aliases => ({
  spec: createAlias('spec'),
  step: createAlias('step'),
  file: createAlias('file'),
  request: createAlias('request'),
  value: createAlias('value'),
  numberOfPrompt: createNumbering(),
});
