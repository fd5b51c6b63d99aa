/**
 * Plain text for Markdown: nothing in it makes a heading, a link, a tag, a column or a mention. Any punctuation may be escaped
 * (https://github.github.com/gfm/#backslash-escapes); a mention (https://docs.github.com/en/get-started/writing-on-github) has no escape, so its sign is parted from the name.
 */
export const markdownText = (text: string): string =>
  text
    .replace(/(?!\s)\p{Cc}|[\u061c\u200e\u200f\u202a-\u202e\u2066-\u2069]/gu, '')
    .replace(/\s+/g, ' ')
    .replace(/[\\`*_{}[\]<>()#+!|~&]/g, '\\$&')
    .replaceAll('@', '@\u200b');

/** A row of a table. The cells must be escaped already. */
export const markdownRow = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`;

/** A code block that its own text cannot end. */
export function markdownCode(text: string, language: string): string {
  const longest = Math.max(0, ...[...text.matchAll(/`+/g)].map(([run]) => run.length));
  const fence = '`'.repeat(Math.max(3, longest + 1));
  return `${fence}${language}\n${text}\n${fence}`;
}
