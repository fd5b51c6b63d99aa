import { marked, type Tokens } from 'marked';
import { runnable } from '../../model/runnable.js';

/** Matches a link to another page, `[words](folder/ID.md#anchor)`, and captures the words, the folder and the id. */
const PAGE_LINK = /\[([^\]]+)\]\(([\w./-]*\/|)([\w-]+)\.md(?:#[\w-]*)?\)/g;

/** Matches a link to a page for contributors. Those pages are not in the package, so no command prints them. */
const INTERNAL_LINK = /\[([^\]]+)\]\([\w./-]*?(internals\/[\w./-]+)(?:#[\w-]*)?\)/g;

/** In the repository, the page of a check is the README in its folder. */
const CHECK_LINK = /\([\w./-]*\/checks\/\w+\/([\w-]+)\/README\.md\)/g;

const ANCHOR_LINK = /\[([^\]]+)\]\(#[\w-]*\)/g;

/** Matches the target of a link to a table row. */
const ROW_ANCHOR = /<a id="[\w-]+"><\/a>/g;

/** Replaces each link to another page with the command that prints that page. */
const linksToCommands = (text: string): string =>
  text
    .replace(ROW_ANCHOR, '')
    .replace(ANCHOR_LINK, '$1')
    .replace(INTERNAL_LINK, '$1 (`docs/$2` in the source repository)')
    .replace(CHECK_LINK, '($1.md)')
    .replace(PAGE_LINK, (_link, words: string, folder: string, id: string) => {
      // No command prints README, CHANGELOG or SECURITY.
      if (id === id.toUpperCase()) return `${words} (\`${folder.replaceAll('../', '')}${id}.md\` in the source repository)`;
      return words.replaceAll('`', '') === id ? `\`${id}\`` : `${words} (\`aisbf-check explain ${id}\`)`;
    });

/**
 * Turns a table row into a list item. A row with up to 3 columns becomes `- first: second (HEADER: third)`.
 * In a longer row, each column after the first becomes a sub-item.
 */
function rowAsItem(header: readonly Tokens.TableCell[], row: readonly Tokens.TableCell[]): string {
  const [first, second, ...laterColumns] = row.map(({ text }) => text);
  // Prefixes each non-empty text with the header of its column. `firstColumn` is the column index of `texts[0]`.
  const withColumnNames = (texts: readonly (string | undefined)[], firstColumn: number): readonly string[] =>
    texts.flatMap((text = '', index) => (text === '' ? [] : [`${header[index + firstColumn]?.text}: ${text}`]));
  if (laterColumns.length > 1) {
    const subItems = withColumnNames([second, ...laterColumns], 1).map((line) => `  - ${line}`);
    return [`- ${first}`, ...subItems].join('\n');
  }
  const thirdColumn = withColumnNames(laterColumns, 2).map((text) => ` (${text})`);
  return `- ${first}: ${second}${thirdColumn.join('')}`;
}

const BORDER_WIDTH = 1;
const PADDING_WIDTH = 2;

/** Returns the printed width of a table: the widest cell of each column, plus padding and borders. */
function widthOf({ header, rows }: Tokens.Table): number {
  const columnWidths = header.map((_cell, column) => Math.max(...[header, ...rows].map((row) => (row[column]?.text ?? '').length)));
  return columnWidths.reduce((sum, width) => sum + width + PADDING_WIDTH + BORDER_WIDTH, BORDER_WIDTH);
}

const isTable = (token: { readonly type: string }): token is Tokens.Table => token.type === 'table';

/** Adapts Markdown to a terminal: links become commands, and tables that are too wide become lists. */
export function forTerminal(text: string, width: number): string {
  return marked
    .lexer(runnable(linksToCommands(text)))
    .map((token) => {
      // HTML in the pages holds only markers for the documentation tests.
      if (token.type === 'html') return '';
      if (!isTable(token) || widthOf(token) <= width) return token.raw;
      return `${token.rows.map((row) => rowAsItem(token.header, row)).join('\n')}\n\n`;
    })
    .join('');
}
