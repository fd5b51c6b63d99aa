import { describe, expect, it } from 'vitest';
import { chatsOf } from '../../../packages/aisbf-check/src/diagnose/facts/chats.js';
import { isSafeToSendByHand } from '../../../packages/aisbf-check/src/diagnose/facts/cooldown-risk.js';
import { isFailedCase } from '../../../packages/aisbf-check/src/judge/result-queries.js';
import type { Finding } from '../../../packages/aisbf-check/src/model/finding.js';
import { diagnosed, named } from '../../../packages/aisbf-check/testing/stored/diagnosed.js';
import { http, instead } from '../../../packages/aisbf-check/testing/stored/edits.js';
import { namedIn } from '../../../packages/aisbf-check/testing/stored/random-names.js';
import { healthy } from '../../../packages/aisbf-check/testing/stored/records.js';
import { ofEdits, scenarios } from '../../../packages/aisbf-check/testing/stored/scenarios/all.js';
import { lost } from '../../../packages/aisbf-check/testing/stored/scenarios/parts.js';
import { diagnosedWith } from '../../../packages/aisbf-check/testing/stored/scenarios/scenario.js';
import {
  across,
  findingsOf,
  reversed,
  underOtherNames,
  withOtherNames,
} from '../../../packages/aisbf-check/testing/stored/scenarios/views.js';
import { snapshotOf } from '../../../tools/corpus/snapshot.js';

const shapeOf = (findings: readonly Finding[], translate = (name: string) => name) =>
  findings.map(({ id, culprits, evidence: { inside, outside }, attribution, checks }) => ({
    id,
    attribution,
    inside,
    outside,
    checks: checks.toSorted(),
    culprits: culprits.map(({ factor, level }) => `${factor}:${translate(level)}`).toSorted(),
  }));

describe('a healthy cluster', () => {
  it('gives no finding and explains nothing', () => {
    const { findings, explained } = diagnosed(healthy());
    expect(findings).toEqual([]);
    expect(explained.size).toBe(0);
  });
});

// Every assertion about the scenarios is in this file, because another file may run in another process and judge each record again.
describe.each(scenarios)('$title', (scenario) => {
  const { run, record, says, attribution, unexplained = [] } = scenario;
  const expectedFinding = (): string => (record === undefined ? says : namedIn(record, says));

  it('gives one finding with its culprit', () => {
    const { view, findings } = run();
    expect(named(findings)).toEqual([expectedFinding()]);
    const [finding] = findings;
    if (attribution !== undefined) expect(finding?.attribution).toBe(attribution);
    expect(finding?.title.length, finding?.title).toBeLessThanOrEqual(70);
    expect(`${finding?.title} ${finding?.firstCheck}`).not.toMatch(/[{}*]/);
    const hasUnsafeChat = chatsOf(view).some(({ request }) => !isSafeToSendByHand(view, request));
    if (finding?.next === '') expect(hasUnsafeChat).toBe(true);
    else expect(finding?.next).toMatch(/^(?!aisbf-check diagnose(?! --spec))\S/);
    expect(finding?.evidence.facts.length).toBeGreaterThan(0);
  });

  it('suggests a command that uses only variables of the cluster file', () => {
    const { view, findings } = run();
    const { identities, mysql, redis } = view.ctx.cluster;
    const secrets = [...identities.map(({ token }) => token), mysql?.url, redis?.url];
    const known = secrets.flatMap((secret) => secret?.name ?? []);
    const used = findings.flatMap(({ next }) => [...next.matchAll(/\$([A-Za-z_]\w*)/g)].map(([, name = '']) => name));
    expect(used.filter((name) => !known.includes(name))).toEqual([]);
  });

  it('accounts for every test case that applies and did not pass', () => {
    const { view, explained } = run();
    const left = view.cases.filter(({ id, result }) => !['pass', 'not-applicable'].includes(result.status) && !explained.has(id));
    expect(left.map(({ id }) => id)).toEqual(unexplained);
  });

  it('counts failures at the suspects, and none elsewhere', () => {
    const { view, findings } = run();
    const { inside, outside } = findings[0]?.evidence ?? {
      inside: { failed: -1, of: 0 },
      outside: { failed: -1 },
    };
    expect(outside.failed).toBe(0);
    if (view.cases.some(isFailedCase)) expect(inside.failed).toBeGreaterThan(0);
    expect(inside.failed).toBeLessThanOrEqual(inside.of);
  });

  it('is found from two vantage points as from one', () => {
    const { view } = run();
    expect(named(across({ home: view, office: view }))).toEqual([expectedFinding()]);
  });

  it('is found under other names and in reverse order', () => {
    const { view, findings } = run();
    // The labs of the corpus drew their own names.
    const [other, translate] = ofEdits.includes(scenario) ? [underOtherNames(view), withOtherNames<string>] : [view];
    expect(shapeOf(findingsOf(reversed(other)))).toEqual(shapeOf(findings, translate));
  });
});

// The corpus has the snapshots of the recorded scenarios. `npm run update -- snapshots` updates both.
it('the edited scenarios give the findings of their snapshot', async () => {
  const sections = ofEdits.map(({ title, run }) => {
    const { findings, causes } = run();
    const lines = findings.flatMap((finding) => snapshotOf(finding, causes.find((cause) => cause.finding === finding)?.cases ?? []));
    return `#= ${title}\n${lines.join('\n')}\n`;
  });
  await expect(sections.join('\n')).toMatchFileSnapshot('../../../packages/aisbf-check/testing/stored/scenarios/findings.txt');
});

it('suggests a DNS lookup for a node whose name does not resolve', () => {
  const { findings } = diagnosedWith({ checks: ['node-health', 'node-models'], edits: [instead(http({ node: 'aisbf-1' }), lost('dns'))] });
  const finding = findings.find(({ id }) => id === 'node-unreachable');
  expect(finding?.next).toMatch(/^getent hosts \S+$/);
  expect(finding?.firstCheck).toContain('host name');
});
