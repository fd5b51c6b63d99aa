import { stripVTControlCharacters } from 'node:util';
import { Marked } from 'marked';
import { markedTerminal } from 'marked-terminal';
import wrapAnsi from 'wrap-ansi';

/** Matches the lines of a table, which must not be wrapped. */
const TABLE_LINE = /^[│┌├└]/;

/** Marks a line of code, which is not wrapped so that it can be copied. No page contains this character. */
const CODE_MARKER = '\u0001';

/** Wraps a list item, because marked-terminal wraps only paragraphs. */
function wrapItem(line: string, width: number): string {
  if (line.includes(CODE_MARKER)) return line.replace(CODE_MARKER, '');
  const plain = stripVTControlCharacters(line);
  if (plain.length <= width || TABLE_LINE.test(plain)) return line;
  const [lead = ''] = /^\s*(?:\* |\d+\. )?/.exec(line) ?? [];
  const indent = ' '.repeat(lead.length);
  return lead + wrapAnsi(line.slice(lead.length), Math.max(20, width - lead.length)).replaceAll('\n', `\n${indent}`);
}

/** Renders Markdown for a terminal of the given width. Without colour, the text is the same but has no escape sequences. */
export async function renderMarkdown(text: string, { color, width }: { readonly color: boolean; readonly width: number }): Promise<string> {
  const marked = new Marked(markedTerminal({ width, reflowText: true, showSectionPrefix: false, tab: 2 }), {
    renderer: {
      code: ({ text }) =>
        `${text
          .split('\n')
          .map((line) => `${CODE_MARKER}    ${line}`.trimEnd())
          .join('\n')}\n\n`,
      // Without this, marked-terminal prints the inline markup of list items literally.
      text(token) {
        return 'tokens' in token && token.tokens !== undefined ? this.parser.parseInline(token.tokens) : false;
      },
    },
  });
  const rendered = (await marked.parse(text)).replace(/\n{3,}/g, '\n\n').trim();
  const wrapped = rendered
    .split('\n')
    .map((line) => wrapItem(line, width))
    .join('\n');
  return `${color ? wrapped : stripVTControlCharacters(wrapped)}\n`;
}
