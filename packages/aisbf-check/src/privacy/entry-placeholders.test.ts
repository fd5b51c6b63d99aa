// biome-ignore-all lint/suspicious/noTemplateCurlyInString: this is the variable syntax of cluster files
import { expect, test } from 'vitest';
import { answered } from '../../testing/checks/outcomes.js';
import { http, instead } from '../../testing/stored/edits.js';
import { runOf, type Situation, storedCluster } from '../../testing/stored/incidents.js';
import type { Assessment } from '../report/assessment.js';
import { repeatCommand } from '../report/repeat.js';
import { assessmentFor } from './assessment-for.js';

const headers = {
  'x-origin-verify': 'open+sesame',
  'x-bypass': '1',
  'x-signed': 'half-sesame:${HALF}',
  'proxy-authorization': 'Bearer ${GATE}',
  cookie: 'region=sesame-street; visa=${VISA}',
};

const behindFailingBalancer = (more: Situation = {}) =>
  runOf({
    entry: { url: '', ...storedCluster().entry, headers },
    checks: ['node-health', 'specs', 'balancer-parity'],
    edits: [instead(http({ balancer: true }), answered(502, '<html>Bad Gateway 1</html>', { headers: { 'content-type': 'text/html' } }))],
    ...more,
  });

const commandsOf = ({ document, view }: Assessment): string =>
  [...document.findings.map(({ next }) => next), ...view.cases.map((judged) => repeatCommand(judged, view))].join('\n');

test.for([
  ['specs', {}],
  ['no spec', { without: ['specs'] }],
  ['shareChatTexts', { shareChatTexts: true }],
] as const)('with %s, the commands for another service have placeholders, and those for the terminal have the values', ([, keys]) => {
  const run = behindFailingBalancer(keys);
  const shared = assessmentFor({ url: 'https://reports.example' }, run);
  expect(JSON.stringify([shared, [...shared.causes], commandsOf(shared)])).not.toContain('sesame');
  for (const words of [
    "-H 'x-origin-verify: [see entry.headers]'",
    "-H 'x-bypass: [see entry.headers]'",
    `-H 'x-signed: [see entry.headers]'"$HALF"`,
    '-H "proxy-authorization: Bearer $GATE"',
    `-b 'region=[see entry.headers]; visa='"$VISA"`,
  ])
    expect(commandsOf(shared)).toContain(words);
  expect(commandsOf(assessmentFor('stdout', run))).toContain("-H 'x-origin-verify: open+sesame'");
});

test('other text keeps a value of a header', () => {
  const run = behindFailingBalancer({ shareChatTexts: true });
  const withoutCommands = ({ document }: Assessment) => document.findings.map((finding) => ({ ...finding, next: '' }));
  expect(JSON.stringify(withoutCommands(run))).toContain('Bad Gateway 1');
  expect(withoutCommands(assessmentFor('service', run))).toEqual(withoutCommands(run));
});
