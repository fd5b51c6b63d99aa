import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { Server as TcpServer } from 'node:net';
import { describe, expect, onTestFinished, test } from 'vitest';
import { certificateFor } from '../support/certificates.js';
import { CLOSED_URL } from '../support/closed-url.js';
import { aWorkspace, type Workspace } from './command-line.js';
import { startTinyNode, TINY_TOKEN } from './tiny-node.js';

const HTML = '<html>\r\n<head><title>502 Bad Gateway</title></head>\r\n<body>\u001b[31mnginx</body></html>';

async function listening(server: Server | TcpServer): Promise<string> {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => new Promise<void>((resolve) => server.close(() => resolve())));
  const address = server.address();
  if (address === null || typeof address === 'string') throw new Error('the server has no port');
  return `127.0.0.1:${address.port}`;
}

type Answer = (request: IncomingMessage, response: ServerResponse) => void;

const plain =
  (status: number, body: string, headers: Readonly<Record<string, string>> = {}): Answer =>
  (_request, response) => {
    response.writeHead(status, { connection: 'close', ...headers }).end(body);
  };

const verify = (place: Workspace, url: string, ...words: readonly string[]) =>
  place.run('contract', 'verify', '--url', url, '--token', TINY_TOKEN, ...words);

describe('contract verify prints a one-line reason and exits 2 if it cannot compare', () => {
  test.each([
    ['an unknown token', plain(403, '{"error":"Invalid authentication token"}'), 'it does not know the token: 403'],
    ["a user's token", plain(403, '{"error":"User tokens cannot access global endpoints."}'), 'give it as --user-token'],
    ['a proxy that drops the header', plain(401, '{"error":"Missing or invalid Authorization header."}'), 'did not reach it'],
    ['a redirect', plain(301, '', { location: 'https://elsewhere.test/health' }), 'it redirects: 301 to https://elsewhere.test/health'],
    ['a gateway without an upstream', plain(502, HTML), 'a gateway responds instead: 502 <html> <head>'],
    ['a web server', plain(200, '<html>Welcome to nginx!</html>'), 'the server is not an AISBF node: 200 <html>Welcome'],
    ['the 404 page of a web server', plain(404, '<html>not found</html>'), 'the server is not an AISBF node: 404'],
  ] as const)('%s', async (_what, answer, said) => {
    await using place = await aWorkspace();
    const address = await listening(createServer(answer));
    const ran = await verify(place, `http://${address}`);
    expect(ran).toMatchObject({ exitCode: 2, stdout: '' });
    expect(ran.stderr).toMatch(/^Failed to verify http:.*\. Please .*\.\n?$/);
    expect(ran.stderr).toContain(said);
    // biome-ignore lint/suspicious/noControlCharactersInRegex: the output must not contain these characters
    expect(ran.stderr).not.toMatch(/[\u0000-\u0009\u000b-\u001f]/);
    expect(ran.stderr).not.toContain(TINY_TOKEN);
  });

  test('the JSON document has the reason too', async () => {
    await using place = await aWorkspace();
    const address = await listening(createServer(plain(502, HTML)));
    const { stdout, exitCode } = await verify(place, `http://${address}`, '--json');
    expect(JSON.parse(stdout)).toMatchObject({ like: [], of: 0, exitCode: 2, problem: expect.stringContaining('a gateway responds') });
    expect(exitCode).toBe(2);
  });

  test('a closed port', async () => {
    await using place = await aWorkspace();
    const ran = await verify(place, CLOSED_URL);
    expect(ran).toMatchObject({ exitCode: 2, stdout: '' });
    expect(ran.stderr).toMatch(/nothing listens there \(.*ECONNREFUSED.*\)\. Please/);
  });

  test('an unknown host', async () => {
    await using place = await aWorkspace();
    expect((await verify(place, 'http://no-such-host.invalid')).stderr).toMatch(/no such host|this machine could not send the request/);
  });

  test('an https URL of a server without TLS', async () => {
    await using place = await aWorkspace();
    const address = await listening(createServer(plain(200, '')));
    const ran = await verify(place, `https://${address}`);
    expect(ran).toMatchObject({
      exitCode: 2,
      stdout: '',
      stderr: expect.stringMatching(/does not use TLS .*Please give its address with http:/),
    });
  });

  test('an http URL of a server with TLS', async () => {
    await using place = await aWorkspace();
    const { cert, key } = certificateFor('127.0.0.1', 1);
    const address = await listening(createTlsServer({ cert, key }, plain(200, '')));
    expect((await verify(place, `http://${address}`)).stderr).toContain('whether it requires https://');
  });

  test('a certificate that is untrusted, is for another name, or has expired', async () => {
    await using place = await aWorkspace();
    for (const [name, age, said] of [
      ['127.0.0.1', 1, 'not trusted here'],
      ['elsewhere.test', 1, 'for another name'],
      ['127.0.0.1', 60, 'not valid'],
    ] as const) {
      const { cert, key } = certificateFor(name, age);
      const address = await listening(createTlsServer({ cert, key }, plain(200, '')));
      const trusted = said === 'not trusted here' ? [] : ['--ca', await place.write('ca.pem', cert)];
      const ran = await verify(place, `https://${address}`, ...trusted);
      expect(ran).toMatchObject({ exitCode: 2, stdout: '', stderr: expect.stringContaining(said) });
    }
  });
});

test('trusts a certificate whose authority is given with --ca', async () => {
  await using place = await aWorkspace();
  const { cert, key } = certificateFor('127.0.0.1', 1);
  const address = await listening(createTlsServer({ cert, key }, plain(200, '{"status":"ok"}')));
  const ran = await verify(place, `https://${address}`, '--ca', await place.write('ca.pem', cert));
  // The server gives the same response to every request: it accepts the token, but it is not a node.
  expect(ran).toMatchObject({ exitCode: 1, stderr: '' });
  expect(ran.stdout).toMatch(/matches no known release: the nearest is AISBF/);
});

test('a node that differs widely from every release matches none, and the report stays short', async () => {
  await using place = await aWorkspace();
  const address = await listening(createServer(plain(404, `{"detail":"${'nothing '.repeat(1000)}"}`)));
  const ran = await verify(place, `http://${address}`);
  expect(ran).toMatchObject({ exitCode: 1, stderr: '' });
  expect(ran.stdout.split('\n').length).toBeLessThan(40);
  expect(Math.max(...ran.stdout.split('\n').map((line) => line.length))).toBeLessThan(400);
});

test('stops sending requests to a node that stops responding', async () => {
  await using place = await aWorkspace();
  let asked = 0;
  const address = await listening(
    createServer((request, response) => {
      asked += 1;
      if (asked > 4) request.socket.destroy();
      else plain(200, '{"status":"ok"}')(request, response);
    }),
  );
  const { stdout, exitCode } = await verify(place, `http://${address}`, '--json');
  const { notSeen }: { notSeen: readonly { gap: string }[] } = JSON.parse(stdout);
  expect(notSeen.filter(({ gap }) => gap === 'no-answer')).toHaveLength(3);
  expect(notSeen.filter(({ gap }) => gap === 'given-up').length).toBeGreaterThan(20);
  expect(asked).toBe(7);
  expect(exitCode).not.toBe(0);
});

test('does not count rate-limited requests as differences', async () => {
  await using place = await aWorkspace();
  let asked = 0;
  const limited = plain(429, '{"error":"Too many requests","retry_after":9}');
  const address = await listening(
    createServer((request, response) => {
      asked += 1;
      (asked > 1 ? limited : plain(200, '{"status":"ok"}'))(request, response);
    }),
  );
  const ran = await verify(place, `http://${address}`);
  expect(ran).toMatchObject({ exitCode: 2, stdout: expect.stringMatching(/\? \d+ not seen because it rate-limits clients/) });
  expect(ran.stdout).toContain('it showed nothing to compare');
});

describe('a usage error exits 64 before any request is sent', () => {
  test.each([
    [['--url', 'http://me:secret@127.0.0.1:9'], 'holds a login'],
    [['--url', 'http://127.0.0.1:9/?a=b'], 'a query'],
    [['--url', '10.0.0.1:17765'], 'not a valid http'],
    [['--url', 'http://127.0.0.1:9', '--ca', 'nowhere.pem'], 'Failed to read --ca nowhere.pem'],
    [['--url', 'http://127.0.0.1:9', '--user-token', 'x'], 'go together'],
  ] as const)('%j', async (words, said) => {
    await using place = await aWorkspace();
    const ran = await place.run('contract', 'verify', '--token', 'x', ...words);
    expect(ran).toMatchObject({ exitCode: 64, stdout: '', stderr: expect.stringContaining(said) });
    expect(ran.stderr).not.toContain('secret');
  });

  test.each([
    ['', '$TOKEN is empty'],
    ['two words', 'no header can carry'],
    ['ends in a line break\n', 'no header can carry'],
  ])('the token %j', async (value, said) => {
    await using place = await aWorkspace();
    const ran = await place.runWith({ TOKEN: value }, 'contract', 'verify', '--url', 'http://127.0.0.1:9', '--token', '$' + '{TOKEN}');
    expect(ran).toMatchObject({ exitCode: 64, stdout: '', stderr: expect.stringContaining(said) });
  });

  test('a missing --url or --token', async () => {
    await using place = await aWorkspace();
    await using node = await startTinyNode();
    expect(await place.run('contract', 'verify', '--url', node.url)).toMatchObject({
      exitCode: 64,
      stderr: expect.stringContaining('--token'),
    });
    expect(await place.run('contract', 'verify', '--token', 'x')).toMatchObject({ exitCode: 64, stderr: expect.stringContaining('--url') });
  });
});
