import { execFileSync } from 'node:child_process';
import { describe, expect, test } from 'vitest';
import { curlCommandFor } from '../../../packages/aisbf-check/src/diagnose/phrases/curl.js';
import { shellQuote, shellSecret } from '../../../packages/aisbf-check/src/model/shell-quote.js';
import { CANARY, cluster, httpRequest } from '../../../packages/aisbf-check/testing/report/a-view.js';

/** Returns the arguments into which a real shell splits a curl command. */
const wordsOf = (command: string, env: Record<string, string> = {}): string[] =>
  execFileSync('sh', ['-c', command.replace(/^curl /, "printf '%s\\0' ")], {
    encoding: 'utf8',
    env: { PATH: process.env['PATH'] ?? '', ...env },
  })
    .split('\0')
    .slice(0, -1);

describe('curl', () => {
  test('targets the exact node and refers to the token by its variable name', () => {
    const command = curlCommandFor(httpRequest('n1'), cluster) ?? '';
    expect(command).toBe('curl -sS -i --max-time 20 -H "Authorization: Bearer $OPS_TOKEN" http://n1.test:1701/health');
    expect(command).not.toContain(CANARY);
    expect(wordsOf(command, { OPS_TOKEN: 'a b"c' })).toContain('Authorization: Bearer a b"c');
  });

  test('preserves quotes, dollar signs and line breaks in a body', () => {
    const body = { model: 'x', messages: [{ role: 'user', content: 'it\'s $HOME `id`\n"two"' }] };
    const command = curlCommandFor(httpRequest('n1', { method: 'POST', path: '/api/v1/chat/completions', body }), cluster) ?? '';
    const words = wordsOf(command);
    expect(JSON.parse(words[words.indexOf('--data-raw') + 1] ?? '')).toEqual(body);
    expect(words.at(-1)).toBe('http://n1.test:1701/api/v1/chat/completions');
  });

  test('reads the token from a file if the cluster file does', () => {
    const command = curlCommandFor(httpRequest('n1', { bearer: { kind: 'identity', id: 'app' } }), cluster) ?? '';
    expect(command).toContain(`"Authorization: Bearer $(head -n 1 '/run/secrets/app token')"`);
  });

  test('keeps the Host header, the server name and a custom CA', () => {
    const words = wordsOf(curlCommandFor(httpRequest('n2', { bearer: { kind: 'none' } }), cluster) ?? '');
    expect(words).toEqual([
      ...['-sS', '-i', '--max-time', '20', '--cacert', "/etc/it's/ca.pem", '--connect-to', 'n2.test:1701:10.0.0.2:1701'],
      ...['-H', 'Host: ai.test', 'https://n2.test:1701/health'],
    ]);
  });

  test('uses the balancer if the probe did, and is undefined for an unknown node', () => {
    expect(curlCommandFor(httpRequest('n1', { to: { kind: 'balancer' } }), cluster)).toMatch(/ http:\/\/balancer\.test\/health$/);
    expect(curlCommandFor(httpRequest('n9'), cluster)).toBeUndefined();
  });
});

describe('shell quoting', () => {
  test.each(['plain/word', 'two words', "it's", '$(rm -rf x)', '', '*'])('%j passes through a shell unchanged', (word) => {
    expect(wordsOf(`curl ${shellQuote(word)}`)).toEqual([word]);
  });

  test('a name that is not a variable is read as a file', () => {
    expect(shellSecret('A_TOKEN')).toBe('$A_TOKEN');
    expect(shellSecret('/etc/token')).toBe('$(head -n 1 /etc/token)');
  });
});
