import { describe, expect, test } from 'vitest';
import { diagnosed, named } from '../../testing/stored/diagnosed.js';
import { type Edit, http, patched, taking } from '../../testing/stored/edits.js';
import { storedIncident } from '../../testing/stored/records.js';
import { allChecks } from '../checks/registry.js';
import { exportRecord } from '../cli/export/export-record.js';
import { publicWords } from '../cli/export/public-words.js';
import { identify, knownFormsOf } from '../model/fingerprint.js';
import { assessmentFor } from '../privacy/assessment-for.js';
import { renderShort } from '../report/short.js';
import { renderTerminal } from '../report/terminal.js';
import { assess, assessOnItsDay } from '../run/assess.js';
import { cooldownWarningOf, withoutCooldownWarning } from './phrases/safe-commands.js';

function recordNamed(name: string, edit?: Edit) {
  const record = storedIncident(name);
  return edit === undefined ? record : { ...record, observations: record.observations.map((one) => ({ ...one, ...edit(one) })) };
}

const findingsOf = (name: string, edit?: Edit) => diagnosed(recordNamed(name, edit)).findings;

const rewording = (words: string | RegExp, others: string): Edit =>
  patched(http({ chat: true }), ({ body }) => ({ body: body.replaceAll(words, others) }));

describe('a provider that rejects every chat with 400', () => {
  const EXPIRED = 'This API key has expired. Create a new one.';

  test('is said to reject the key if that has expired', () => {
    expect(findingsOf('expired-key')).toMatchObject([{ title: 'Provider beta rejects the API key of every node', fix: 'credentials' }]);
  });

  test.each(['Your trial has expired.', 'This exceeds the maximum context length.', 'Blocked by our content policy.'])(
    'leads to what nodes supply, and not to the request, if it says: %s',
    (words) => {
      const [finding] = findingsOf('expired-key', rewording(EXPIRED, words));
      expect(finding?.firstCheck).toContain('what nodes supply: the key, the model and added fields');
      expect(finding?.firstCheck).not.toMatch(/Compare the (request|size|prompt)/);
    },
  );
});

test('a request that alone is rejected leads to that request', () => {
  const rejected = findingsOf('request-too-large', rewording(/413 - [^"]*/g, '400 - Invalid messages.'));
  expect(rejected).toMatchObject([{ firstCheck: expect.stringMatching(/^Compare the request with/) }]);
  expect(findingsOf('request-too-large')).toMatchObject([{ firstCheck: expect.stringMatching(/^Compare the size of the request/) }]);
});

test.each([
  ['expired-key', false],
  ['request-too-large', true],
])('the finding of %s says that the run has started a cooldown', (name, countsFailures) => {
  const { view, findings } = diagnosed(recordNamed(name));
  const { firstCheck } = findings[0] ?? expect.unreachable();
  expect(firstCheck).toMatch(/This run has put beta into cooldown on all nodes\. .*end-a-cooldown/);
  expect(firstCheck).not.toMatch(/Another failing run|restart/);
  expect(withoutCooldownWarning(view, firstCheck)).not.toContain('cooldown');
  // `replay` asks before it runs only while a further failure can do harm.
  expect(cooldownWarningOf(view, findings) !== undefined).toBe(countsFailures);
});

describe('a node that is starved of CPU', () => {
  test('is not blamed on new connections, because most reads on kept ones were slow too', () => {
    expect(findingsOf('starved-node')).toMatchObject([
      { title: 'aisbf-2 responds too slowly from here', severity: 'error', firstCheck: expect.not.stringContaining('DNS') },
    ]);
  });

  test('would be, if those reads were quick', () => {
    const quick = taking(
      (request, stored) => http({ node: 'aisbf-2', method: 'GET' })(request, stored) && !('fresh' in request && request.fresh),
      20,
    );
    expect(findingsOf('starved-node', quick)[0]?.title).toBe('aisbf-2 responds too slowly on each new connection');
  });

  test('is called late by a spec that gets right replies', () => {
    expect(findingsOf('late-node')).toMatchObject([
      {
        title: 'Spec "the bot knows the return policy" fails on aisbf-2 with a late response',
        firstCheck: expect.stringContaining('7640 ms, and the spec allows 4000 ms'),
      },
    ]);
  });

  test('is not called late if its replies are wrong too', () => {
    const wrong = patched(http({ node: 'aisbf-2', chat: true }), ({ body }) => ({ body: body.replaceAll('30 days', 'no idea') }));
    expect(findingsOf('late-node', wrong)).toMatchObject([{ title: 'Spec "the bot knows the return policy" fails on aisbf-2' }]);
  });
});

test('a member that is only late is called late, with its time', () => {
  expect(findingsOf('late-member')).toMatchObject([
    { title: expect.stringContaining('provider gamma is late'), firstCheck: expect.stringContaining('6795 ms') },
  ]);
});

test("a rotation's token limit is not blamed on the request", () => {
  const text = JSON.stringify(findingsOf('member-with-token-limit'));
  expect(text).toContain('the rotation gives this member max_tokens 20');
  expect(text).not.toContain('max_tokens of the request');
});

test('a database that refuses only the nodes has one lasting failure', () => {
  expect(findingsOf('mysql-password-expired')).toMatchObject([{ id: 'no-node-reaches-database', pattern: 'always' }]);
});

test('one node whose old files name a retired model gives one finding', () => {
  expect(named(findingsOf('one-node-with-old-files'))).toEqual(['node-config-differs: node aisbf-3']);
});

test('an error that demands a field of a message says that nodes drop it', () => {
  expect(findingsOf('dropped-reasoning')).toMatchObject([
    { culprits: [{ level: 'beta' }], firstCheck: expect.stringMatching(/^Nodes drop reasoning_content/) },
  ]);
});

describe('one stuck server behind the address of a provider', () => {
  const REPLY = '!!!!!!';
  const record = recordNamed('stuck-replica');
  const now = new Date(record.started.at);
  const assessment = assess(record, allChecks, { now });
  const { view, document } = assessment;

  test('is one finding, which advises no token limit', () => {
    expect(named(document.findings)).toEqual(['spec-fails-on-component: provider beta']);
    expect(document.findings.flatMap(({ firstCheck, likely }) => JSON.stringify([firstCheck, likely])).join()).not.toContain('max_tokens');
  });

  test('has its reply in the reports', () => {
    expect(renderTerminal(view, document, { color: false })).toContain(REPLY);
    expect(renderShort(view, document)).toContain(REPLY);
  });

  test('has its reply in no alert, which keeps the title and the advice', () => {
    const shared = assessmentFor('service', assessment);
    expect(JSON.stringify(shared.document) + renderShort(shared.view, shared.document)).not.toContain(REPLY);
    expect(shared.document.findings).toMatchObject(document.findings.map(({ title, firstCheck }) => ({ title, firstCheck })));
  });

  test('has its reply in no export, which keeps the finding', () => {
    const { text, hasSameFindings } = exportRecord(record, allChecks, { words: publicWords(), name: 'ticket.ndjson', now });
    expect(text).not.toContain(REPLY);
    expect(hasSameFindings).toBe(true);
  });

  test('continues the open alerts of its specs', () => {
    const open = ['the bot knows the return policy', 'the status comes as JSON'].map((name) => ({
      fingerprint: `spec-fails: spec ${name}`,
    }));
    expect(document.findings.flatMap((finding) => knownFormsOf(identify(finding), open))).toEqual(open);
  });
});

describe('a member without models', () => {
  const { document } = assessOnItsDay(recordNamed('member-without-models'), allChecks);

  test('gives one error, which names the listing and both of its causes', () => {
    expect(document.findings.filter(({ severity }) => severity === 'error')).toMatchObject([
      { title: 'Every node fails GET /api/rotations', firstCheck: expect.stringMatching(/without `models`.*without `weight`/) },
    ]);
  });

  test('fails no stream, because none was sent', () => {
    expect(document.specs?.map(({ status }) => status)).toEqual(['unknown', 'not-evaluated', 'pass']);
  });
});

describe('lists of models that differ', () => {
  test('join the finding about the nodes that cannot use the provider, and are not offered for acceptance', () => {
    const findings = findingsOf('sign-in-on-one-node');
    expect(named(findings)).toEqual(['node-completions-fail: node aisbf-2, node aisbf-3']);
    expect(findings[0]?.evidence.facts).toContain('models of beta are also missing from the list of aisbf-2 and aisbf-3');
    expect(JSON.stringify(findings[0]?.evidence.facts)).not.toContain('aisbf-1');
    expect(findings[0]).not.toHaveProperty('acceptLines');
  });

  test('keep their own finding if they also lack a model of a provider that works', () => {
    const withOneMore = patched(http({ node: 'aisbf-1', path: '/api/models' }), ({ body }) => ({
      body: body.replace('"data":[', '"data":[{"id":"alpha/new-model","object":"model","created":1,"owned_by":"alpha"},'),
    }));
    expect(named(findingsOf('sign-in-on-one-node', withOneMore))).toContain('node-config-differs: node aisbf-1');
  });

  test('keep their own finding while all chats work', () => {
    expect(named(findingsOf('one-node-fetches-models'))).toEqual(['node-config-differs: node aisbf-3']);
  });
});

test('a missing rotation that an administrator has saved as their own names its owner', () => {
  expect(findingsOf('rotation-saved-as-own')).toMatchObject([
    { id: 'route-missing', firstCheck: expect.stringContaining('rotation/shop-eu only as the own configuration of admin') },
  ]);
});

describe('an address of the balancer that ends in /api/v1', () => {
  const indexGives = (response: object) => patched(http({ balancer: true, path: '/' }), () => response);

  test('is reported as a mistake in the cluster file, without a suspect', () => {
    expect(findingsOf('base-url-as-entry')).toMatchObject([
      {
        title: 'An address in the cluster file has the extra path /api/v1',
        firstCheck: expect.stringContaining('Remove /api/v1 from the address of the balancer'),
        severity: 'error',
        fix: 'harness',
        culprits: [],
      },
    ]);
  });

  test.each([
    [
      'leads to the index of a node',
      { status: 200, body: '{"message":"AI Proxy Server is running","providers":[],"rotations":[],"autoselect":[]}' },
    ],
    [
      "gets the gateway's own error",
      { status: 404, body: '<html><center>nginx</center></html>', headers: { 'content-type': 'text/html' } },
    ],
  ])('is taken for a real prefix if it %s', (_what, response) => {
    expect(findingsOf('base-url-as-entry', indexGives(response))[0]?.culprits).toEqual([{ factor: 'entry', level: 'balancer' }]);
  });

  test('leaves the balancer suspected if that path is not in the cluster file', () => {
    const { started, ...record } = recordNamed('base-url-as-entry');
    const cluster = { ...started.cluster, entry: { ...started.cluster.entry, url: 'http://127.0.0.1:8080/gateway' } };
    expect(diagnosed({ ...record, started: { ...started, cluster } }).findings).toMatchObject([
      { title: 'Nodes reject requests that come through the balancer' },
    ]);
  });
});
