/** `key` is the name of the nearest enclosing property. */
export function mapTexts(value: unknown, mapText: (text: string, key: string) => string, key = ''): unknown {
  if (typeof value === 'string') return mapText(value, key);
  if (Array.isArray(value)) return value.map((item) => mapTexts(item, mapText, key));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, mapTexts(item, mapText, name)]));
}

export function textsIn(value: unknown): readonly string[] {
  const texts: string[] = [];
  mapTexts(value, (text) => {
    texts.push(text);
    return text;
  });
  return texts;
}
