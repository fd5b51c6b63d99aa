// biome-ignore-all lint/suspicious/noTemplateCurlyInString: cluster files write variables so
import { expect, test } from 'vitest';
import { linesOf, parse, problemsOf } from '../../testing/cluster-file/files.js';
import { parseCluster } from './load.js';

const NODES = 'nodes: [http://n1:17765]\n';
const user = (name: string, token = '"${T}"') => `${NODES}identities:\n  - username: ${name}\n    token: ${token}\n`;
const ENV = {
  WITH_BARE_VARIABLE: 'redis://:$REDIS_PASSWORD@cache',
  WITH_KUBERNETES_VARIABLE: 'redis://:$(REDIS_PASSWORD)@cache',
  WITH_DOLLAR: 'redis://:pa$SWORD-1@cache',
  WITH_VARIABLE: `mysql://reader:\${MYSQL_PASSWORD}@db/a`,
  T: 'tok-3f2a',
  QUOTED: '"pass"',
};

test.each([
  ['in a Markdown fence', `\n\`\`\`yaml\r\n${user('alice')}\`\`\`\r\n`],
  ['with zero-width characters', `\u200b${user('\u200eal\u00adice\u200d')}`],
  ['with an empty last document', `---\n${user('alice')}---\n`],
  ['with Latin-1 in a comment', `# K\ufffdln\n${user('alice')}`],
])('a file %s is read like a clean one', (_, text) => {
  expect(parse(text, ENV)).toEqual(parse(user('alice'), ENV));
});

test.each(['o’neil', 'علی\u200cرضا'])('the name %s stays as it is', (name) => {
  expect(parse(user(name), ENV).identities[0]?.username).toBe(name);
});

test.each([
  [user('1001'), /^3:15 identities\[0\].username .* put it in quotes/],
  [user('j\ufffdrgen'), /^3:16 .*not UTF-8/],
  [user('“alice"'), /^3:15 .*typographic quotes/],
  [user('a', '{ file: "C:\\Users\\a" }'), /^4:.*single quotes/],
  [user('a', '{ file: "C:\\temp\\a" }'), /^4:.*single quotes/],
  [user('@alice'), /^3:15 .*needs quotes/],
  [`name shop\n${NODES}`, /^1:1 .*write key: value/],
  [`${NODES}name shop\n`, /^2:1 .*write key: value/],
  [`name=shop\n${NODES}`, /^1:5 .*write key: value/],
  [`${NODES}limits: { perNode:2 }`, /^2:11 limits.perNode a space is missing/],
  [`${NODES}limits: { perNode: "2" }`, /^2:.*without quotes/],
  ['nodes:\n– http://n1\n', /^2:1 .*write a hyphen/],
  [`${NODES}n\0a\0`, /^2:2 .*UTF-16 without a byte order mark/],
  [`${NODES}myslq: {}`, /^2:1 .*did you mean mysql\?/],
  [`${NODES}mysql: { url: "myslq://db/a" }`, /^2:.*did you mean mysql\?/],
  [`${NODES}mysql: { url: "mysql://db/a?ssl=true" }`, /^2:15 mysql.url \?ssl .* tls: \{\}/],
  [`${NODES}redis: redis://cache`, /^2:.*write \{ url: ADDRESS \}/],
  ['nodes: [http://n1:177655]', /^1:9 .*not a valid port/],
  ['nodes: [http://n1:1776S]', /^1:9 .*not a valid port/],
  ['nodes: [http://n1;17765]', /^1:9 .*not a valid port/],
])('%j: one message names the cause and the line', (text, message) => {
  expect(linesOf(problemsOf(text, ENV))).toEqual([expect.stringMatching(message)]);
});

test.each([
  [`${NODES}entry: { url: "https://ai/gateway/api/v1/" }`, ['2 remove /api/v1;']],
  [`${NODES}entry: { url: "https://ai/gateway" }`, []],
  ['nodes:\n- http://a:17765\n- http://b:17756', ['3 is port 17756 a typo?']],
  ['nodes:\n- http://a:17765\n- http://a:17766', []],
  [`${NODES}mysql: { url: "mysql://db/a?ssl=true", tls: {} }`, []],
  [`${NODES}redis: { url: "redis://:\${QUOTED}@cache" }`, ['2 the password is in quotes']],
  [`${NODES}mysql: { url: "\${WITH_VARIABLE}" }`, ['2 holds a variable that was not expanded']],
  [`${NODES}redis: { url: "\${WITH_BARE_VARIABLE}" }`, ['2 holds a variable that was not expanded']],
  [`${NODES}redis: { url: "\${WITH_KUBERNETES_VARIABLE}" }`, ['2 holds a variable that was not expanded']],
  [`${NODES}redis: { url: "\${WITH_DOLLAR}" }`, []],
])('%j: warns of %j', (text, expected) => {
  const warnings: string[] = [];
  parseCluster(text, { file: 'c.yaml', env: ENV, readFile: () => '', warn: ({ line, message }) => warnings.push(`${line} ${message}`) });
  expect(warnings).toEqual(expected.map((start) => expect.stringContaining(start)));
});

const withStore = (url: string): string => `${NODES}${url.slice(0, 5)}: { url: '${url}' }`;

test.each([
  'mysql://db/a?ssl-mode=REQUIRED',
  'mysql://db/a?charset=utf8&sslmode=verify-full',
  'mysql://db/a?useSSL=true',
  'mysql://db/a?sslaccept=strict',
  'mysql://db/a?ssl_ca=/etc/ca.pem',
  'mysql://db/a?ssl={"rejectUnauthorized":false}',
  'mysql://db/a?tls=skip-verify',
  'redis://cache?ssl=true',
  'redis://cache?ssl_cert_reqs=required',
])('%s asks for TLS, so it is refused without the key tls', (url) => {
  expect(linesOf(problemsOf(withStore(url), ENV))).toEqual([expect.stringMatching(/does not enable TLS .* tls: \{\}/)]);
});

test.each([
  'mysql://db/a?ssl-mode=DISABLED',
  'mysql://db/a?sslmode=prefer',
  'mysql://db/a?ssl=false',
  'mysql://db/a?ssl_disabled=true',
  'mysql://db/ssl?charset=utf8',
  'rediss://cache?ssl_cert_reqs=required',
])('%s is accepted', (url) => {
  expect(() => parse(withStore(url), ENV)).not.toThrow();
});

const SOURCES = ['"${T}"', '{ file: t }'];
const tokenFrom = (source: string, text: string) =>
  parseCluster(user('a', source), { file: 'c.yaml', env: { T: text }, readFile: () => text }).identities[0]?.token.reveal();

test.each(['"tok"', "'tok'\r\n", '“tok”', '\ntok\n', 'tok\u200b\u00a0', 'Bearer tok'])('the token is extracted from %j', (text) => {
  expect(SOURCES.map((source) => tokenFrom(source, text))).toEqual(['tok', 'tok']);
});

test.each(['c2VjcmV0Key==', 'x7Kp=9$a', '{x7"Kp', 'https://hooks.test/a?key=b'])('the token %j stays as it is', (text) => {
  expect(SOURCES.map((source) => tokenFrom(source, text))).toEqual([text, text]);
});

test.each([
  ['OPS_TOKEN=tok', 'NAME=value'],
  ['export T="tok"', 'NAME=value'],
  ['{"token":"tok"}', 'JSON'],
  ['{\n  "token": "tok"\n}', 'JSON'],
  ['${OTHER}', 'not expanded'],
])('%j is not a token', (text, expected) => {
  for (const source of SOURCES) expect(() => tokenFrom(source, text)).toThrow(expected);
});

test('variables in addresses lose quotes and line breaks', () => {
  const { nodes, redis } = parse('nodes: ["${N}"]\nredis: { url: "redis://:${P}@cache" }', { N: '"http://n1"\r', P: 'pass\n' });
  expect([nodes[0]?.url, redis?.url.reveal()]).toEqual(['http://n1', 'redis://:pass@cache']);
});

test('a webhook may be its address alone', () => {
  expect(parse(`${NODES}notify: { webhook: "\${T}" }`, ENV).notify?.webhook?.url.reveal()).toBe(ENV.T);
});
