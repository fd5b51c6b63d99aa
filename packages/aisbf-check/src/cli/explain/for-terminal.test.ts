import { expect, test } from 'vitest';
import { forTerminal } from './for-terminal.js';
import { allPages } from './pages.js';
import { renderMarkdown } from './render-markdown.js';

const PLAIN = { color: false, width: 60 };
const shown = (text: string) => renderMarkdown(forTerminal(text, PLAIN.width), PLAIN);

test('replaces a link with the command that prints the page', async () => {
  const links = 'See [Grants](grants.md), [the least](cluster-file.md#the-least), [tls](checks/tls.md) and [below](#keys).';
  expect((await shown(links)).replace(/\s+/g, ' ').trim()).toBe(
    'See Grants (aisbf-check explain grants), the least (aisbf-check explain cluster-file), tls and below.',
  );
});

test('turns a table into a list only if it is too wide', async () => {
  const wide = `| key | what | default |\n|---|---|---|\n| \`name\` | ${'word '.repeat(12)}| aisbf |\n| \`entry\` | balancer | |\n`;
  const lines = (await shown(wide)).split('\n');
  expect(lines[0]).toMatch(/^\* name: word/);
  expect(lines.every((line) => line.length <= PLAIN.width)).toBe(true);
  expect(lines).toContain('  * entry: balancer');
  expect(await shown('| a | b |\n|---|---|\n| 1 | 2 |\n')).toContain('│');
});

test('code keeps its lines, however long, so that it can be copied', async () => {
  const line = `nodes: [${'"http://10.0.0.1:17765", '.repeat(4)}]`;
  expect(await shown(`Write:\n\n\`\`\`yaml\n${line}\n\`\`\`\n`)).toContain(`\n    ${line}\n`);
});

test('every page fits the width, except for code', async () => {
  for (const { id, text } of allPages()) {
    const lines = (await renderMarkdown(forTerminal(text, 80), { color: false, width: 80 })).split('\n');
    expect([id, ...lines.filter((line) => line.length > 80 && !line.startsWith('    '))]).toEqual([id]);
  }
});

test('every command that replaces a link prints a page', () => {
  const pages = allPages();
  const named = pages.flatMap(({ text }) => [...forTerminal(text, 80).matchAll(/aisbf-check explain ([\w-]+)`\)/g)].map(([, id]) => id));
  expect(named.length).toBeGreaterThan(100);
  expect(named.filter((name) => !pages.some(({ id }) => id === name))).toEqual([]);
});
