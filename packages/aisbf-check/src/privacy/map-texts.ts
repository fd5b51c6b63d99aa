/**
 * Copies a JSON value, and replaces each string in it. Property names stay.
 * @param key the name of the nearest enclosing property
 * @example mapTexts({ tags: ['a'], count: 1 }, (text, key) => `${key}:${text}`) // { tags: ['tags:a'], count: 1 }
 */
export function mapTexts(value: unknown, mapText: (text: string, key: string) => string, key = ''): unknown {
  if (typeof value === 'string') return mapText(value, key);
  if (Array.isArray(value)) return value.map((item) => mapTexts(item, mapText, key));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, mapTexts(item, mapText, name)]));
}

/** Returns the strings of a JSON value, at any depth. With `keys`, it returns only those whose nearest property has one of these names. */
export function textsIn(value: unknown, keys?: ReadonlySet<string>): readonly string[] {
  const texts: string[] = [];
  mapTexts(value, (text, key) => {
    if (keys === undefined || keys.has(key)) texts.push(text);
    return text;
  });
  return texts;
}
