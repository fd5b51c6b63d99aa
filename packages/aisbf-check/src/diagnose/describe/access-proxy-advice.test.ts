// biome-ignore-all lint/suspicious/noTemplateCurlyInString: this is the variable syntax of cluster files
import { expect, test } from 'vitest';
import { answered } from '../../../testing/checks/outcomes.js';
import { http, instead, type Requests } from '../../../testing/stored/edits.js';
import { runOf, storedCluster } from '../../../testing/stored/incidents.js';
import type { Entry } from '../../cluster-file/cluster.js';
import type { Outcome } from '../../model/observation.js';
import { Secret } from '../../model/secret.js';
import { assessmentFor } from '../../privacy/assessment-for.js';

const HTML = { 'content-type': 'text/html' };
const page = (status: number) => answered(status, '<html>No</html>', { headers: HTML });
const redirect = (location: string) => answered(302, '<html>Found</html>', { headers: { ...HTML, location } });
const RESPONSES = {
  'a redirect to a login': redirect('https://sso.test/login'),
  'a redirect that names a way back': redirect('https://gate.test/?rd=back'),
  'a redirect to a maintenance page': redirect('https://status.test/maintenance'),
  'a page with 401': page(401),
  'a page with 403': page(403),
  'a 403 that rejects a key': answered(403, '<html>Expired API key</html>', { headers: HTML }),
  'a page with 502': page(502),
  "a node's denial": answered(403, { error: 'Invalid authentication token' }),
} satisfies Record<string, Outcome>;

const DECLARED = {
  variables: {
    headers: { 'x-client-id': '${CLIENT_ID}', 'x-client-secret': '${CLIENT_SECRET}' },
    headerSecrets: [new Secret('CLIENT_ID', 'the-client'), new Secret('CLIENT_SECRET', 'open-sesame')],
  },
  literals: { headers: { 'x-tenant': 'shop' }, headerSecrets: [] },
  nothing: {},
} satisfies Record<string, Partial<Entry>>;

const PATHS = { all: {}, 'the API': { path: /^\/api\// }, chats: { path: /completions$/ }, 'the root': { path: '/' } } satisfies Record<
  string,
  Requests
>;

const RENEW = /^Renew CLIENT_ID and CLIENT_SECRET: (?!.*(exempt|put it under))/;
const MAY_HAVE_EXPIRED = /^If the access proxy wrote these responses, renew CLIENT_ID and CLIENT_SECRET\. (?!.*exempt).*\brule\b/;
const NO_PROXY = /^(?!.*access proxy)/;

test.for([
  ['variables', 'a redirect to a login', 'all', RENEW],
  ['variables', 'a redirect to a login', 'chats', RENEW],
  ['variables', 'a redirect that names a way back', 'all', RENEW],
  ['variables', 'a redirect to a maintenance page', 'all', MAY_HAVE_EXPIRED],
  ['variables', 'a page with 401', 'all', MAY_HAVE_EXPIRED],
  ['variables', 'a 403 that rejects a key', 'all', MAY_HAVE_EXPIRED],
  ['variables', 'a page with 403', 'all', MAY_HAVE_EXPIRED],
  ['variables', 'a page with 403', 'the API', MAY_HAVE_EXPIRED],
  ['variables', 'a page with 403', 'the root', /^(?!Renew).* If the access proxy wrote these responses, renew CLIENT_ID and CLIENT_SECRET/],
  ['variables', 'a page with 502', 'all', NO_PROXY],
  ['variables', "a node's denial", 'all', NO_PROXY],
  ['literals', 'a redirect to a login', 'all', /^The access proxy turns this run away .* Compare those headers \(x-tenant\)/],
  ['literals', 'a page with 403', 'all', /^If the access proxy .* compare `entry.headers` \(x-tenant\).*\brule\b/],
  ['nothing', 'a redirect to a login', 'all', /exempt all paths .* put it under `entry.headers`/],
  ['nothing', 'a page with 403', 'all', /put it under `entry.headers`/],
] as const)('with %s in entry.headers, and %s for %s, the first check is %s', ([declared, response, paths, firstCheck]) => {
  const run = runOf({
    entry: { url: '', ...storedCluster().entry, ...DECLARED[declared] },
    checks: ['node-health', 'specs', 'balancer-parity'],
    edits: [instead(http({ balancer: true, ...PATHS[paths] }), RESPONSES[response])],
  });
  expect(run.document.exitCode).toBe(1);
  expect(run.document.findings[0]?.firstCheck).toMatch(firstCheck);
  if (declared === 'variables') expect(assessmentFor('service', run).document.findings[0]?.firstCheck).toMatch(firstCheck);
});

test('a credential that expires during the run gets no advice to open the API', () => {
  let apiRequests = 0;
  const toApi = http({ balancer: true, ...PATHS['the API'] });
  const { findings } = runOf({
    entry: { url: '', ...storedCluster().entry, ...DECLARED.variables },
    checks: ['node-health', 'specs', 'balancer-parity'],
    edits: [instead((request, stored) => toApi(request, stored) && ++apiRequests > 2, page(401))],
  }).document;
  expect(findings[0]?.firstCheck).toMatch(MAY_HAVE_EXPIRED);
});
