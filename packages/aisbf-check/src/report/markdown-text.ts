/** Control characters other than white space, and the marks that change the direction of text. */
const INVISIBLE_CHARACTERS = /(?!\s)\p{Cc}|[\u061c\u200e\u200f\u202a-\u202e\u2066-\u2069]/gu;
const MARKDOWN_PUNCTUATION = /[\\`*_{}[\]<>()#+!|~&]/g;

/**
 * Escapes text so that Markdown reads no heading, link, tag, table column or mention in it (https://github.github.com/gfm/#backslash-escapes).
 * A mention cannot be escaped (https://docs.github.com/en/get-started/writing-on-github), so a zero-width space is inserted after each `@`.
 */
export const markdownText = (text: string): string =>
  text.replace(INVISIBLE_CHARACTERS, '').replace(/\s+/g, ' ').replace(MARKDOWN_PUNCTUATION, '\\$&').replaceAll('@', '@\u200b');

/** Formats a table row. The cells must already be escaped. */
export const markdownRow = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`;

/** Formats a code block. The fence is longer than any run of backticks in the text, so the text cannot close it. */
export function markdownCode(text: string, language: string): string {
  const longest = Math.max(0, ...[...text.matchAll(/`+/g)].map(([run]) => run.length));
  const fence = '`'.repeat(Math.max(3, longest + 1));
  return `${fence}${language}\n${text}\n${fence}`;
}
