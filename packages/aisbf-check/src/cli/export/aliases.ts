export const REMOVED = 'removed';

/** Replaces a text with a numbered alias. Equal texts get equal aliases, because the diagnosis compares them. */
export type Alias = (text: string) => string;

/** @example With the noun `spec`, the texts `refund`, `summary` and `refund` become `spec-1`, `spec-2` and `spec-1`. */
function createAlias(noun: string): Alias {
  const aliases = new Map<string, string>();
  return (text) => {
    const alias = aliases.get(text) ?? `${noun}-${aliases.size + 1}`;
    aliases.set(text, alias);
    return alias;
  };
}

/** The aliases of one export, for each kind of text that the author of a spec wrote. */
export type Aliases = Readonly<Record<'spec' | 'step' | 'file' | 'request' | 'value', Alias>>;

export const createAliases = (): Aliases => ({
  spec: createAlias('spec'),
  step: createAlias('step'),
  file: createAlias('file'),
  request: createAlias('request'),
  value: createAlias('value'),
});
