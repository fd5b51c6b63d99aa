// biome-ignore-all lint/suspicious/noTemplateCurlyInString: this is the variable syntax of the shell

// Bash and curl send seeded commands to a local server. The reader must give the request that arrived, or say that it does not.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { attempt, mapValues, omit } from 'es-toolkit';
import { execa } from 'execa';
import { afterAll, expect, test } from 'vitest';
import { digest } from '../../../packages/aisbf-check/src/model/key.js';
import { readCurlCommand } from '../../../packages/aisbf-check/src/specs/file/curl-command.js';
import { httpServer } from '../support/servers.js';

const received: unknown[] = [];
const parsed = (body: string): unknown => attempt(() => JSON.parse(body))[1] ?? body;
const SET_BY_CURL = ['host', 'accept', 'accept-encoding', 'content-length', 'user-agent'];

const server = await httpServer(async (request, response) => {
  const headers = mapValues(omit(request.headersDistinct, SET_BY_CURL), String);
  received.push({ method: request.method, path: request.url, headers, body: parsed(await text(request)) });
  response.end();
});
const folder = mkdtempSync(join(tmpdir(), 'aisbf-check-curl-'));
afterAll(async () => {
  rmSync(folder, { recursive: true });
  await server[Symbol.asyncDispose]();
});

const ADDRESS = `${server.url}/api/v1/chat/completions`;

async function sentByCurl(command: string): Promise<readonly unknown[]> {
  // Curl takes a stray word for a host, so each connection is pinned to the server.
  const pinned = `curl() { command curl -q --connect-to ::${new URL(server.url).host} "$@"; }`;
  const env = { PATH: process.env['PATH'] ?? '', LC_ALL: 'C.UTF-8' };
  await execa('bash', ['-c', `${pinned}\n${command}`], { cwd: folder, env, extendEnv: false, stdin: 'ignore', reject: false });
  return received.splice(0);
}

function read(command: string) {
  const { path, headers, body, warnings } = readCurlCommand(command);
  const request = { method: 'POST', path: path.text, headers: { ...headers, authorization: 'Bearer t' }, body: parsed(body.text) };
  return { requests: [request], warnings };
}

const QUOTINGS: readonly ((word: string) => string)[] = [
  (word) => `'${word.replaceAll("'", "'\\''")}'`,
  (word) => `"${word.replace(/["$`\\]/g, '\\$&')}"`,
  (word) => `$"${word.replace(/["$`\\]/g, '\\$&')}"`,
  (word) => word.replace(/[^\w\x80-\uffff]/g, '\\$&'),
  (word) => `$'${word.replace(/['\\]/g, '\\$&')}'`,
  (word) => `$'${Buffer.from(word).toString('hex').replace(/../g, '\\x$&')}'`,
  (word) => `$'${[...Buffer.from(word)].map((byte) => `\\${byte.toString(8)}`).join('')}'`,
];
const TEXTS = ["it's", '"so"', '$5 ${A} $$', '`a`', 'C:\\xc3', 'a\nb', 'Grüße 你好 🙂', '# & ; | > <b>', '{a,b} {code} }}', 'curl -v a/b'];
const HARMLESS = ['-sS', '-i', '-kLN', '--compressed', '-m 30', '-XPOST', '--request POST', '-o /dev/null', '2>&1', "-w '%{http_code}'"];

function commandOf(seed: string, extra = ''): string {
  let draws = 0;
  const draw = (): number => Number.parseInt(digest([seed, draws++], 8), 36);
  const pick = <T>(items: readonly T[]): T => items[(draw() % 1009) % items.length] ?? expect.unreachable();
  const quoted = (word: string): string => pick(QUOTINGS)(word);
  const header = (line: string): string => pick(['-H ', '-H', '-sH ', '--header ']) + quoted(line);
  const body = JSON.stringify({ model: 'a/b', messages: [{ role: 'user', content: pick(TEXTS) + pick(TEXTS) }] });
  const data = pick([quoted(body), quoted(body), '"$BODY"', '@-']);
  const words = [
    pick(['', '--url ']) + pick([quoted(`${ADDRESS}?a=1&b=%20`), ADDRESS, '$URL', `"\${EMPTY:-${ADDRESS}}"`]),
    pick([header('Authorization: Bearer t'), '--oauth2-bearer t']),
    header('Content-Type: application/json'),
    header(`X-Shop: ${pick(['a b', '"a"; b', '$a'])}`),
    `${pick(['-d', '--data', '--data-binary'])} ${data}`,
    pick(HARMLESS),
  ];
  const shuffled = words.map((word) => ({ word, rank: draw() })).toSorted((a, b) => a.rank - b.rank);
  const line = shuffled.map(({ word }) => pick([' ', '\t', ' \\\n', ' \\\n  ']) + word).join('');
  const hereDocument = pick([`<<'END'\n${body}\nEND`, `<<END | cat\n${body.replace(/[$`\\]/g, '\\$&')}\nEND`]);
  const end = data === '@-' ? hereDocument : pick(['', '| cat', '# -G', '; echo']);
  return `EMPTY=; TWO='a b'\nexport URL=${ADDRESS}\nBODY=${quoted(body)}\ncurl -s${line} ${extra} ${end}`;
}

test('an ordinary command is read as curl sends it, without a warning', async () => {
  for (let seed = 0; seed < 150; seed++) {
    const command = commandOf(String(seed));
    expect(read(command), command).toEqual({ requests: await sentByCurl(command), warnings: [] });
  }
});

test.each([
  '-G',
  '-I',
  '-X post',
  '-r 0-9',
  '--request-target /a',
  '--no-such-option',
  '$URL',
  '--next $URL',
  "-H 'X-Shop: other'",
  "-H 'X-Empty;'",
  "-H 'X-Name: Jörg'",
  "-H 'X-Forwarded-For: 127.0.0.1'",
  "-H 'Idempotency-Key: 1'",
  "-H 'Authorization: Token t'",
  '-H "X-A: $$"',
  '-H "X-A: ${TWO% *}"',
  '-H X-A:$TWO',
  '-H X-A:{a,b}',
  '-H X-A:`echo a`',
  '-H X-A:a\\\n-s',
  '\\ \n -H X-A:a',
  '-s\u00a0-H X-A:a',
  '; curl $URL',
])('with %j, curl sends something else, and the reader names that line', async (extra) => {
  const commands = [1, 2, 3, 4, 5, 6].map((seed) => commandOf(`${seed}${extra}`, extra)).filter((command) => !command.includes('@-'));
  expect(commands).not.toEqual([]);
  for (const command of commands) {
    const lineAt = (offset: number): number => command.slice(0, offset).split('\n').length;
    const { requests, warnings } = read(command);
    expect(await sentByCurl(command), command).not.toEqual(requests);
    expect(
      warnings.map(({ offset }) => lineAt(offset)),
      command,
    ).toContain(lineAt(command.lastIndexOf(` ${extra} `)));
  }
});
