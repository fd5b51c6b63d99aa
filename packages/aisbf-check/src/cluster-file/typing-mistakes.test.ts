// biome-ignore-all lint/suspicious/noTemplateCurlyInString: cluster files write variables so
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { linesOf, problemsOf } from '../../testing/cluster-file/files.js';
import { ClusterFileError, loadCluster } from './load.js';

const CLEAN = `name: Köln
nodes:
  - { id: n1, url: "http://n1" }
identities:
  - { id: ops, kind: global, token: "\${OPS_TOKEN}" } # for all
routes: ["rotation:chat"]
`;
const ENV = { OPS_TOKEN: 'a-token-of-some-length' };

async function load(bytes: Uint8Array | string, secret = Buffer.from('')): Promise<unknown> {
  const folder = await mkdtemp(join(tmpdir(), 'aisbf-check-saved-'));
  try {
    const file = join(folder, 'aisbf-check.yaml');
    await writeFile(file, bytes);
    await writeFile(join(folder, 'token.txt'), secret);
    return await loadCluster(file, ENV);
  } finally {
    await rm(folder, { recursive: true });
  }
}

const utf16be = (text: string): Buffer => Buffer.from(text, 'utf16le').swap16();

test.each([
  ['with a mark of UTF-8', `\ufeff${CLEAN}`],
  ['with line ends of old programs', CLEAN.replaceAll('\n', '\r')],
  ['with line ends of Windows', CLEAN.replaceAll('\n', '\r\n')],
  ['as UTF-16, little-endian', Buffer.from(`\ufeff${CLEAN}`, 'utf16le')],
  ['as UTF-16, big-endian', utf16be(`\ufeff${CLEAN}`)],
  ['with non-breaking spaces after colons', CLEAN.replaceAll(': ', ':\u00a0')],
  ['with non-breaking spaces in front', CLEAN.replaceAll('\n  ', '\n\u00a0\u00a0')],
  ['with non-breaking spaces before brackets and remarks', CLEAN.replaceAll(' }', '\u00a0}').replace(' #', '\u202f#')],
])('a file saved %s is read like a clean one', async (_how, bytes) => {
  expect(await load(bytes)).toEqual(await load(CLEAN));
});

test('a special space inside a text is kept', async () => {
  const text = CLEAN.replace('drain', '').replace('"http://n1" }', '"http://n1", drain: { reason: "10\u00a0GB", expires: 2999-01-01 } }');
  expect(await load(text)).toMatchObject({ nodes: [{ drain: { reason: '10\u00a0GB' } }] });
});

test('UTF-16 without a byte order mark is an error that says so', async () => {
  await expect(load(Buffer.from(CLEAN, 'utf16le'))).rejects.toThrow('UTF-16 without a byte order mark');
});

test.each([
  ['Latin-1', Buffer.from('Grüße-0123456789', 'latin1')],
  ['UTF-16 without a byte order mark', Buffer.from('token-0123456789', 'utf16le')],
])("a secret's file in %s is an error", async (_encoding, secret) => {
  const loading = load(CLEAN.replace('"${OPS_TOKEN}"', '{ file: token.txt }'), secret);
  await expect(loading).rejects.toThrow('token.txt is not a text in UTF-8');
});

test('an unknown encoding is reported at its first invalid character', async () => {
  const loading = load(Buffer.from(CLEAN, 'latin1'));
  await expect(loading).rejects.toThrow(ClusterFileError);
  await expect(loading).rejects.toMatchObject({ problems: [{ line: 1, column: 8, message: expect.stringContaining('Save it as UTF-8') }] });
});

test.each([
  ['quotes around a variable', CLEAN.replace('"${OPS_TOKEN}"', '“${OPS_TOKEN}”'), '5:37  typographic quotes'],
  ['quotes around a name', CLEAN.replace('Köln', '‘shop’'), '1:7  typographic quotes'],
  ['no space after a colon', CLEAN.replace('name: ', 'name:'), '1:5  a space is missing after this colon'],
  [
    'no space after a colon further down',
    `${CLEAN}limits:\n  perNode:2\n`,
    '8:3 limits must be a map (key: value), not a string: a space is missing',
  ],
  ['marks of a code block', `\`\`\`yaml\n${CLEAN.replace('["rotation:chat"]', '\n  - rotation:chat')}`, '1:1  a Markdown fence'],
  ['a second document', `${CLEAN}---\n${CLEAN}`, '7:1  a second document begins here'],
])('%s: the message names only the cause and its position', (_slip, text, line) => {
  expect(linesOf(problemsOf(text, ENV))).toEqual([expect.stringContaining(line)]);
});
