// biome-ignore-all lint/suspicious/noTemplateCurlyInString: cluster files write variables so
import { describe, expect, it } from 'vitest';
import { Redactor } from '../record/redact.js';
import { reviveCluster } from '../record/revive-cluster.js';
import type { ProxySetting } from './cluster.js';
import { ClusterFileError, parseCluster } from './load.js';
import { isLoopback, matchesNoProxy } from './no-proxy.js';
import { isForwarded, proxyFor, proxyUses } from './proxy-for.js';
import { loginSecrets } from './proxy-login.js';
import { ProxyOptionError, withProxy } from './with-proxy.js';

type Env = Readonly<Record<string, string>>;
const NODES = 'nodes: ["http://10.0.0.1:17765", "https://n2.example"]';
const PASSWORD = 'p@ss:w0rd/canary';

const parse = (proxy: string, env: Env = {}) =>
  parseCluster(`${NODES}\n${proxy}\n`, { file: '/somewhere/aisbf-check.yaml', env, readFile: () => '' });

function problemsOf(proxy: string, env: Env = {}): readonly string[] {
  try {
    parse(proxy, env);
    return [];
  } catch (error) {
    if (error instanceof ClusterFileError) return error.problems.map(({ path, message }) => `${path}: ${message}`);
    throw error;
  }
}

const EVERY: Env = { HTTP_PROXY: 'http://h:1', HTTPS_PROXY: 'http://s:2', ALL_PROXY: 'http://a:3' };
const setting = (changes: Partial<ProxySetting> = {}): ProxySetting => ({
  by: 'file',
  source: 'url',
  http: { url: 'http://proxy:3128' },
  https: { url: 'http://proxy:3128' },
  noProxy: [],
  ...changes,
});

describe('proxy: in the cluster file', () => {
  it('ignores the proxy variables if the key is absent', () => {
    const cluster = parse('', EVERY);
    expect(cluster.proxy).toBeUndefined();
    expect(proxyUses(cluster)).toEqual([
      { place: 'node-1', proxy: undefined },
      { place: 'node-2', proxy: undefined },
    ]);
  });

  it('accepts one address for both protocols, with a password only from a variable', () => {
    expect(parse('proxy: "http://proxy:3128"').proxy).toEqual(setting());
    const { proxy } = parse('proxy: "http://me:${PW}@proxy:3128"', { PW: PASSWORD });
    expect(proxy?.http?.url).toBe('http://proxy:3128');
    expect(proxy?.https?.login?.reveal()).toBe(`me:${PASSWORD}`);
    expect(JSON.stringify(proxy)).not.toContain('p@ss');
    expect(parse('proxy: "${WHOLE}"', { WHOLE: 'http://me:pw@proxy:3128' }).proxy?.http?.login?.reveal()).toBe('me:pw');
  });

  it('accepts exceptions beside an address', () => {
    expect(parse('proxy: { url: "http://proxy:3128", noProxy: [10.0.0.0/8] }').proxy?.noProxy).toEqual(['10.0.0.0/8']);
  });

  it('reads the variables for env, preferring lower case and the more specific one', () => {
    const read = (env: Env) => parse('proxy: env', env).proxy;
    expect(read(EVERY)).toMatchObject({ source: 'env', http: { url: 'http://h:1' }, https: { url: 'http://s:2' } });
    expect(read({ ...EVERY, http_proxy: 'http://lower:9' })?.http?.url).toBe('http://lower:9');
    expect(read({ ALL_PROXY: 'a:3' })).toMatchObject({ http: { url: 'http://a:3' }, https: { url: 'http://a:3' } });
    expect(read({ HTTP_PROXY: 'http://h:1' })?.https?.url).toBe('http://h:1');
    expect(read({ HTTPS_PROXY: 'http://s:2' })?.http).toBeUndefined();
    expect(read({ NO_PROXY: 'a.example, 10.0.0.0/8', HTTP_PROXY: '' })).toEqual({
      by: 'file',
      source: 'env',
      noProxy: ['a.example', '10.0.0.0/8'],
    });
    expect(read({ HTTPS_PROXY: 'http://me:p%40ss@s:2' })?.https?.login?.reveal()).toBe('me:p@ss');
  });

  it('rejects an invalid value without quoting it', () => {
    expect(problemsOf('proxy: "socks5://proxy:1080"')).toEqual([expect.stringMatching(/^proxy: not the address of an HTTP proxy/)]);
    expect(problemsOf('proxy: "http://me:secret@proxy:3128"')).toEqual([expect.stringMatching(/^proxy: never put a password/)]);
    expect(problemsOf('proxy: "me:secret@proxy:3128"')).toEqual([expect.stringMatching(/^proxy: never put a password/)]);
    expect(problemsOf('proxy: "http://proxy:3128/path"')).toEqual([expect.stringMatching(/^proxy: remove everything after the port/)]);
    expect(problemsOf('proxy: { url: env }')).toEqual([expect.stringMatching(/^proxy: write proxy: env/)]);
    expect(problemsOf('proxy: { adress: x }').join()).toMatch(/proxy\.adress: unknown key/);
    expect(problemsOf('proxy: "http://${NOT_SET}:3128"')).toEqual(['proxy: the environment variable NOT_SET is not set']);
    const said = problemsOf('proxy: env', { ALL_PROXY: 'socks5://me:canary@proxy:1080' });
    expect(said).toEqual([expect.stringMatching(/^proxy: the environment variable ALL_PROXY: not the address/)]);
    expect(said.join()).not.toContain('canary');
  });
});

describe('--proxy', () => {
  const file = parse('proxy: "http://proxy:3128"');

  it('wins over the cluster file', () => {
    expect(withProxy(file, undefined, EVERY)).toBe(file);
    expect(withProxy(file, 'env', EVERY).proxy).toMatchObject({ by: 'option', source: 'env', http: { url: 'http://h:1' } });
    expect(withProxy(file, 'http://other:1', {}).proxy).toMatchObject({ by: 'option', source: 'url', https: { url: 'http://other:1' } });
    expect('proxy' in withProxy(file, 'none', EVERY)).toBe(false);
  });

  it('treats an invalid value as wrong usage', () => {
    expect(() => withProxy(file, 'ftp://proxy', {})).toThrow(ProxyOptionError);
    expect(() => withProxy(file, 'http://me:canary@proxy', {})).toThrow(
      /^Failed to read --proxy: never put a password .*\. Please give env/,
    );
    expect(() => withProxy(file, 'http://me:canary@proxy', {})).not.toThrow(/canary/);
  });
});

describe('proxyFor', () => {
  it('chooses by scheme', () => {
    const two = setting({ https: { url: 'http://s:2' } });
    expect(proxyFor('http://10.0.0.1:17765', two)?.url).toBe('http://proxy:3128');
    expect(proxyFor('https://ai.example', two)?.url).toBe('http://s:2');
    expect(proxyFor('https://ai.example', undefined)).toBeUndefined();
  });

  it.each([
    'http://localhost:1',
    'http://LOCALHOST',
    'http://n1.localhost',
    'http://127.0.0.1',
    'http://127.9.9.9:1',
    'http://127.1',
    'https://[::1]:1',
    'https://[::ffff:127.0.0.1]',
  ])('never sends loopback (%s) through a proxy', (url) => {
    expect(isLoopback(new URL(url).hostname)).toBe(true);
    expect(proxyFor(url, setting())).toBeUndefined();
  });

  it.each(['http://10.0.0.1', 'http://128.0.0.1', 'http://localhost.example', 'https://[fd00::1]'])(
    'does not treat %s as loopback',
    (url) => {
      expect(isLoopback(new URL(url).hostname)).toBe(false);
      expect(proxyFor(url, setting())?.url).toBe('http://proxy:3128');
    },
  );

  it.each([
    ['http://a.example', 'a.example'],
    ['http://n.a.example', 'a.example'],
    ['http://n.a.example', '.a.example'],
    ['http://n.a.example', '*.a.example'],
    ['http://A.example', 'a.EXAMPLE'],
    ['http://a.example:8080', 'a.example:8080'],
    ['https://a.example', 'a.example:443'],
    ['http://10.1.2.3', '10.0.0.0/8'],
    ['http://10.1.2.3', '10.1.2.3'],
    ['http://[fd00::7]:1', 'fd00::/8'],
    ['http://[fd00::7]:1', '[fd00::7]:1'],
    ['http://[fd00::7]', 'fd00::7'],
    ['http://whatever', '*'],
  ])('reaches %s directly with NO_PROXY %s', (url, entry) => {
    expect(matchesNoProxy(new URL(url), ['other', entry])).toBe(true);
    expect(proxyFor(url, setting({ noProxy: [entry] }))).toBeUndefined();
  });

  it.each([
    ['http://ba.example', 'a.example'],
    ['http://a.example:8080', 'a.example:80'],
    ['http://11.1.2.3', '10.0.0.0/8'],
    ['http://a.example', '10.0.0.0/8'],
    ['http://10.1.2.3', '10.0.0.0/99'],
    ['http://10.1.2.3', '2.3'],
    ['http://a.example', ''],
  ])('sends %s through the proxy despite NO_PROXY %s', (url, entry) => {
    expect(proxyFor(url, setting({ noProxy: [entry] }))?.url).toBe('http://proxy:3128');
  });

  it('forwards plain HTTP, unless it has a custom Host header, which a proxy would replace', () => {
    expect(isForwarded('http://10.0.0.1', undefined, setting())).toBe(true);
    expect(isForwarded('http://10.0.0.1', 'ai.example', setting())).toBe(false);
    expect(isForwarded('https://10.0.0.1', undefined, setting())).toBe(false);
    expect(isForwarded('http://127.0.0.1', undefined, setting())).toBe(false);
  });
});

describe('credentials of a proxy', () => {
  const cluster = parse('proxy: "http://me:${PW}@proxy:3128"', { PW: PASSWORD });

  it('are redacted, also in the encoding in which they are sent', () => {
    const redactor = new Redactor(loginSecrets(cluster.proxy));
    const basic = Buffer.from(`me:${PASSWORD}`).toString('base64');
    expect(redactor.text(`a ${PASSWORD} b Basic ${basic} c ${encodeURIComponent(PASSWORD)}`)).toBe('a ${PW} b Basic ${PW} c ${PW}');
    expect(loginSecrets(undefined)).toEqual([]);
  });

  it('are stored in a record by name, and the rest of the proxy setting is kept', () => {
    const text = JSON.stringify(cluster);
    expect(text).not.toContain('p@ss');
    const read = reviveCluster(JSON.parse(text));
    expect(read.proxy?.https).toMatchObject({ url: 'http://proxy:3128' });
    expect(String(read.proxy?.https?.login)).toBe('${PW}');
    expect(read.proxy?.https?.login?.reveal()).toBe('');
  });
});
