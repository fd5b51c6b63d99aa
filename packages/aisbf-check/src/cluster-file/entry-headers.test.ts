// biome-ignore-all lint/suspicious/noTemplateCurlyInString: this is the variable syntax of cluster files
import { expect, it } from 'vitest';
import { entrySecretsOf, mergeHeaders, revealHeaders } from './entry-headers.js';
import { parseCluster } from './load.js';

const env = {
  GATE: ' "open-sesame"\n',
  COOKIES: 'a=first-value; b=second-value',
  USER: 'shop-user',
  LINES: 'one\ntwo',
  SHORT: 'abc',
  WORD: 'assistant',
};

function parse(headers: string) {
  const warnings: string[] = [];
  const text = `nodes: ["http://n1.test"]
identities: [{ username: shop-user, token: "\${GATE}" }]
entry: { url: "http://lb.test", headers: { ${headers} } }`;
  const cluster = parseCluster(text, { file: 'c.yaml', env, readFile: () => '', warn: ({ message }) => warnings.push(message) });
  return { cluster, warnings, sent: cluster.entry && revealHeaders(cluster.entry) };
}

it.each([
  ['Cookie: canary=always; beta=1, X-Cache-Bypass: "1"', { cookie: 'canary=always; beta=1', 'x-cache-bypass': '1' }],
  ['X-Tenant: shop', { 'x-tenant': 'shop' }],
  ['CF-Access-Client-Id: 88bf3b6d86161464f6509f72.access', { 'cf-access-client-id': '88bf3b6d86161464f6509f72.access' }],
  ['Proxy-Authorization: "Bearer ${GATE}"', { 'proxy-authorization': 'Bearer open-sesame' }],
  ['Cookie: "region=eu; gate=${GATE}"', { cookie: 'region=eu; gate=open-sesame' }],
])('accepts %s', (headers, sent) => {
  const parsed = parse(headers);
  expect(parsed).toMatchObject({ sent, warnings: [] });
  expect(JSON.stringify(parsed.cluster)).not.toContain('sesame');
});

it.each([
  ['AUTHORIZATION: "${GATE}"', 'the token of an identity'],
  ['Host: a.test', 'write entry.host'],
  ['Content-Length: "1"', 'a run sets this header itself'],
  ['"X A": b', 'not a valid header name'],
  ['X-A: a, x-a: b', 'repeated'],
  ['X-Api-Key: sesame', 'never put a credential'],
  ['X-Gate: Bearer sesame', 'never put a credential'],
  ['X-Verify: sesame0123456789abcdef', 'never put a credential'],
  ['X-Verify: 123e4567-e89b-12d3-a456-426614174000', 'never put a credential'],
  ['Cookie: gate=sesame', 'never put a credential'],
  ['Cookie: "a=${GATE}; session=sesame"', 'never put a credential'],
  ['Cookie: "${GATE}"', 'a cookie needs a name'],
  ['X-A: $GATE', 'a variable needs braces'],
  ['X-A: "${UNSET}"', 'UNSET is not set'],
  ['X-A: "${LINES}"', 'a line break'],
  ['X-A: ""', 'must not be empty'],
])('refuses %s', (headers, message) => {
  expect(() => parse(headers)).toThrow(message);
  expect(() => parse(headers)).not.toThrow('sesame');
});

it('warns of a value that is too short to be redacted', () => {
  expect(parse('X-A: "${SHORT}"').warnings).toEqual([expect.stringContaining('SHORT has fewer than 8 characters')]);
});

it("redacts each cookie of a variable, but not a user's name", () => {
  const secrets = entrySecretsOf(parse('Cookie: "${COOKIES}", X-Client: "${USER}"').cluster);
  expect(secrets.map((secret) => secret.reveal())).toEqual([env.COOKIES, 'first-value', 'second-value']);
});

it.each([
  ['X-Client-Id', 0],
  ['X-Client-Secret', 1],
  ['X-Session-Id', 1],
])('a plain word under %s gives %i secrets', (name, count) => {
  expect(entrySecretsOf(parse(`${name}: "\${WORD}"`).cluster)).toHaveLength(count);
});

it.each([
  [{}, { x: 'file', cookie: 'a=1; b=2' }],
  [{ x: '' }, { x: '', cookie: 'a=1; b=2' }],
  [{ cookie: 'session=3' }, { x: 'file', cookie: 'a=1; b=2; session=3' }],
  [{ cookie: 'a=3' }, { x: 'file', cookie: 'b=2; a=3' }],
  [{ cookie: 'a=3; b=4' }, { x: 'file', cookie: 'a=3; b=4' }],
])('a request with %j sends %j', (own, sent) => {
  expect(mergeHeaders(own, { x: 'file', cookie: 'a=1; b=2' })).toEqual(sent);
});
