import { expect, it } from 'vitest';
import { checksNamed } from '../../../testing/stored/checks-named.js';
import { diagnosedRerun } from '../../../testing/stored/diagnosed.js';
import { http, patched } from '../../../testing/stored/edits.js';
import { classifyError } from '../../model/error-classes.js';
import { errorFieldsInText } from '../facts/stated-error.js';

it.each([
  ['[Errno -2] Name or service not known', 'name-resolution'],
  ['[SSL: CERTIFICATE_VERIFY_FAILED] certificate verify failed: certificate has expired', 'certificate'],
  ['[SSL: WRONG_VERSION_NUMBER] wrong version number', 'tls'],
  ['Error code: 407', 'proxy'],
  ['Error code: 401 - IP not authorized', 'forbidden'],
  ["Error code: 429 - {'error': {'message': 'No.', 'code': 'project_spend_limit_exceeded'}}", 'quota'],
  ["[Errno 28] No space left on device: '/tmp/x'", 'disk'],
  ['[Errno 24] Too many open files', 'process-limit'],
  ['1040 (08004): Too many connections', 'connection-limit'],
  ["Client.__init__() got an unexpected keyword argument 'proxies'", 'software'],
  ['All connection attempts failed', 'no-connection'],
  ['Cannot connect to Ollama at http://alpha.internal: ', 'no-connection'],
  ['Connection error.', undefined],
  ['Could not resolve host: alpha.internal', 'name-resolution'],
  ['Could not resolve authentication method. Expected api_key to be set', undefined],
  ['Error code: 500 - 407 tokens', 'server-error'],
])('%s has the class %s', (words, errorClass) => {
  expect(classifyError(errorFieldsInText(words))).toBe(errorClass);
});

const checks = checksNamed('node-health', 'route-matrix');

/** The findings if every chat that may reach one of these providers fails with this error. */
function findingsWith(detail: string, providers: readonly string[]) {
  const failing = patched(
    (request, stored) =>
      http({ chat: true })(request, stored) &&
      request.kind === 'http' &&
      [request.factors.provider ?? '', ...(request.chat?.providers ?? [])].some((id) => providers.includes(id)),
    () => ({ status: 500, body: JSON.stringify({ detail }) }),
  );
  return diagnosedRerun({ checks, edits: [failing] }).findings;
}

it('the end of a long error is quoted, and chooses the first check and the fix', () => {
  const [finding, ...others] = findingsWith(`Cannot connect to ${'very.'.repeat(200)}far: Name or service not known`, ['alice-home']);
  expect(others).toEqual([]);
  expect(finding).toMatchObject({ title: 'Calls to provider alice-home fail with a name resolution error', fix: 'infrastructure' });
  expect(finding?.firstCheck).toContain('getent hosts');
  expect(finding?.evidence.facts[1]).toMatch(/"Cannot connect to very.* … .*far: Name or service not known"/);
});

it("a provider's own full disk is not looked for on the nodes", () => {
  expect(findingsWith('Error code: 500 - no space left on device', ['alice-home'])).toMatchObject([
    { fix: 'route-policy', firstCheck: expect.stringContaining("provider alice-home's machine") },
  ]);
});

it('all shared providers that reject their keys are one finding, and no identity is suspected', () => {
  expect(findingsWith('Error code: 401 - no', ['alpha', 'beta', 'gamma'])).toMatchObject([
    { id: 'provider-rejects-calls', fix: 'credentials', culprits: [{ level: 'alpha' }, { level: 'beta' }, { level: 'gamma' }] },
  ]);
});

it.each([
  ["1114 (HY000): The table 't' is full", 'disk'],
  ['1586 (23000): a number without a class', 'constraint'],
  ["1105 (HY000): Column 'model' not found", undefined],
  ["2003 (HY000): Can't connect to MySQL server (111 Connection refused)", 'no-connection'],
  ['LOADING Redis is loading the dataset in memory', 'restarting'],
  ["Error code: 429 - {'error': {'message': 'no', 'code': 'insufficient_quota'}}", 'quota'],
  ['Error code: 400 - {"error":{"code":"context_length_exceeded"}}', 'too-large'],
  ['Error code: 418 - tea', undefined],
  ['Error code: 400 - API key expired. Please renew the API key.', 'credentials'],
  ['Error code: 403 - This API key has expired.', 'credentials'],
  ['Error code: 403 - The trial of this API key has ended, and your plan has expired.', 'forbidden'],
  ['Error code: 400 - Your trial has expired. Add an API key with credit.', 'bad-request'],
  ['Error code: 504 - Deadline expired before the operation could complete.', 'timeout'],
  ['Error code: 429 - You exceeded your current quota. Limit: requests per minute. Please retry in 21s.', 'rate-limit'],
  ['Error code: 429 - You exceeded your current quota, please check your plan and billing details.', 'quota'],
  ['Error code: 403 - Your team has run out of credits.', 'quota'],
  ['Error code: 403 - Key limit exceeded', 'quota'],
  ['Error code: 429 - Your team has either used all available credits or reached its monthly spending limit.', 'quota'],
  ['Error code: 429 - Your project has exceeded its spending cap.', 'quota'],
  ['Error code: 429 - Your prepayment credits are depleted.', 'quota'],
  ['Error code: 400 - Budget has been exceeded! Current cost: 10.2, Max budget: 10', 'quota'],
  ['Error code: 403 - Not enough balance', 'quota'],
  ['Error code: 403 - You have no credits left.', 'quota'],
  ['Error code: 429 - Usage limit reached. Please try again in 20s.', 'rate-limit'],
  ['Error code: 429 - Key limit exceeded: 60 requests per minute', 'rate-limit'],
  ['Error code: 429 - Rate limit exceeded for this key. Add 10 credits to raise it.', 'rate-limit'],
  ['Error code: 400 - The token budget has been exceeded.', 'bad-request'],
  ['Error code: 511 - Network Authentication Required', 'proxy'],
  ["1052 (23000): Column 'id' in field list is ambiguous", 'schema'],
  ["3118 (HY000): Access denied for user 'a'@'b'. Account is locked.", 'account-locked'],
  ['1820 (HY000): You must SET PASSWORD before executing this statement', 'account-locked'],
  ['2013 (HY000): Lost connection to MySQL server during query', 'broken-connection'],
])('the codes of %s give the class %s', (text, errorClass) => {
  expect(classifyError(errorFieldsInText(text))).toBe(errorClass);
});

it('a rejected parameter leads to the request, and not to an outage', () => {
  const [finding] = findingsWith("Error code: 400 - {'error': {'message': 'No.', 'param': 'max_tokens'}}", ['alice-home']);
  expect(finding).toMatchObject({ id: 'provider-rejects-calls', fix: null, firstCheck: expect.stringContaining('parameter max_tokens') });
  expect(finding).not.toHaveProperty('likely');
});

it('an unknown error gets its quote and the log to read, and nothing else', () => {
  const [finding] = findingsWith('Error code: 418 - short and stout', ['alice-home']);
  expect(finding).toMatchObject({
    fix: null,
    firstCheck: expect.stringMatching(/^Look for the quoted error in the log of [\w -]+\. This run has put alice-home into cooldown/),
    evidence: { quote: expect.stringContaining('short and stout') },
  });
  expect(finding).not.toHaveProperty('likely');
});

it('a login of the balancer is shown with its challenge', () => {
  const headers = { 'content-type': 'text/html', server: 'nginx', 'www-authenticate': 'Basic realm="staff"' };
  const login = patched(http({ balancer: true }), () => ({ status: 401, headers, body: '<title>401</title>' }));
  const { findings } = diagnosedRerun({ checks, edits: [login] });
  expect(findings).toMatchObject([
    {
      title: 'The balancer requires its own login',
      evidence: { quote: expect.stringContaining('WWW-Authenticate: Basic realm="staff"') },
    },
  ]);
});
