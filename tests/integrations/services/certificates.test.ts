import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { z } from 'zod';
import { aWorkspace } from '../../cli/command-line.js';

test.each([
  ['sha1', 2048, 'CA signature digest algorithm too weak'],
  ['sha256', 768, 'EE certificate key too weak'],
])('a certificate with %s and %i bits is reported with the message of OpenSSL', async (digest, bits, problem) => {
  await using workspace = await aWorkspace();
  const openssl = (words: string) => execa('openssl', words.split(' '), { cwd: workspace.folder });
  await workspace.write('names', 'subjectAltName=IP:127.0.0.1\n');
  await openssl('req -x509 -newkey rsa:2048 -nodes -keyout ca.key -out ca.pem -subj /CN=authority -days 90');
  await openssl(`req -newkey rsa:${bits} -nodes -keyout key.pem -out request.pem -subj /CN=n1`);
  await openssl(`x509 -req -in request.pem -CA ca.pem -CAkey ca.key -set_serial 1 -${digest} -extfile names -days 90 -out cert.pem`);
  const [key, cert] = ['key.pem', 'cert.pem'].map((name) => readFileSync(join(workspace.folder, name)));
  const server = createServer({ key, cert, ciphers: 'DEFAULT@SECLEVEL=0' }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const { port } = z.object({ port: z.number() }).parse(server.address());
  await workspace.write('aisbf-check.yaml', `nodes: [{ id: n1, url: "https://127.0.0.1:${port}", tls: { ca: ca.pem } }]\n`);
  const { stdout } = await workspace.run('diagnose', '--json');
  expect(JSON.parse(stdout)).toMatchObject({
    findings: [{ id: 'certificate-untrusted', firstCheck: expect.stringContaining(problem) }, { id: 'coverage-too-small' }],
  });
  expect(stdout).not.toContain('UNSPECIFIED');
});
