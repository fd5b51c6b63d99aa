import { stripVTControlCharacters } from 'node:util';
import { Marked } from 'marked';
import { markedTerminal } from 'marked-terminal';
import wrapAnsi from 'wrap-ansi';

/** Matches the lines of a table, which must not be wrapped. */
const TABLE_LINE = /^[│┌├└]/;

/** This character marks a line of code, so that the line is not wrapped and can be copied. No page contains the character. */
const CODE_MARKER = '\u0001';

/** The text of a deeply indented item still gets this many columns. */
const MIN_WRAP_WIDTH = 20;

function renderCodeBlock(code: string): string {
  const lines = code.split('\n').map((line) => `${CODE_MARKER}    ${line}`.trimEnd());
  return `${lines.join('\n')}\n\n`;
}

/** Wraps a long line and keeps its list indentation, because marked-terminal wraps only paragraphs. Code and tables are not wrapped. */
function wrapLine(line: string, width: number): string {
  if (line.includes(CODE_MARKER)) return line.replace(CODE_MARKER, '');
  const plain = stripVTControlCharacters(line);
  if (plain.length <= width || TABLE_LINE.test(plain)) return line;
  const [bullet = ''] = /^\s*(?:\* |\d+\. )?/.exec(line) ?? [];
  const indent = ' '.repeat(bullet.length);
  const wrapped = wrapAnsi(line.slice(bullet.length), Math.max(MIN_WRAP_WIDTH, width - bullet.length));
  return bullet + wrapped.replaceAll('\n', `\n${indent}`);
}

/** Renders Markdown for a terminal of the given width. Without colour, the text is the same but has no escape sequences. */
export async function renderMarkdown(text: string, { color, width }: { readonly color: boolean; readonly width: number }): Promise<string> {
  const marked = new Marked(markedTerminal({ width, emoji: false, reflowText: true, showSectionPrefix: false, tab: 2 }), {
    renderer: {
      code: ({ text }) => renderCodeBlock(text),
      // Without this, marked-terminal prints the inline markup of list items literally. Returning false selects the default renderer.
      text(token) {
        return 'tokens' in token && token.tokens !== undefined ? this.parser.parseInline(token.tokens) : false;
      },
    },
  });
  const rendered = (await marked.parse(text)).replace(/\n{3,}/g, '\n\n').trim();
  const wrapped = rendered
    .split('\n')
    .map((line) => wrapLine(line, width))
    .join('\n');
  return `${color ? wrapped : stripVTControlCharacters(wrapped)}\n`;
}
