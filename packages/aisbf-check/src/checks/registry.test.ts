import { existsSync, readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { context } from '../../testing/checks/context.js';
import { judged, nothing } from '../../testing/checks/judged.js';
import { answered } from '../../testing/checks/outcomes.js';
import { type Edit, http, httpOf, instead } from '../../testing/stored/edits.js';
import { isRecorded, labOf } from '../../testing/stored/other-sizes.js';
import { rerun } from '../../testing/stored/rerun.js';
import { caseId } from '../model/case-id.js';
import { checkPages } from '../model/package-info.js';
import type { ProbeRequest } from '../model/probe-request.js';
import { stageOf } from './catalogue.js';
import { allChecks, checkById } from './registry.js';

const page = (id: string): string => checkPages().get(id) ?? '';

/** Makes every node miss every change of a convergence probe. */
const nothingShown: Edit = ({ outcome }) => {
  if (outcome.kind !== 'answered' || outcome.answer.kind !== 'convergence') return undefined;
  const changes = outcome.answer.changes.map((change) => ({
    ...change,
    watched: change.watched.map(({ shown, ...one }) => (one.node === undefined && shown !== undefined ? { ...one, shown } : one)),
  }));
  return { outcome: { kind: 'answered', answer: { ...outcome.answer, changes } } };
};

/** True if the probe goes to a store or is a TLS handshake, so that no node responds to it. */
const isPastNodes = (request: ProbeRequest | undefined): boolean => ['sql', 'redis', 'tls'].includes(request?.kind ?? '');

describe.each(allChecks)('$id', (check) => {
  test('has a page with a title and the four sections', () => {
    expect(existsSync(page(check.id))).toBe(true);
    const text = readFileSync(page(check.id), 'utf8');
    for (const section of ['What it probes', 'Passes when', 'Fails when', 'First check'])
      expect(text).toMatch(new RegExp(`^## ${section}\\n\\n\\S`, 'm'));
    expect(text).toMatch(new RegExp(`^# ${check.id}: \\S`));
  });

  test('has a folder in the stage of each of its test cases', () => {
    for (const testCase of check.cells(context()))
      expect(existsSync(new URL(`./${stageOf(testCase)}/${check.id}`, import.meta.url)), caseId(testCase)).toBe(true);
  });

  test('is found by its id and titled as a statement', () => {
    expect(checkById(check.id)).toBe(check);
    expect(check.title).not.toMatch(/[.?]$/);
  });

  test('declares its permissions and has unique test case ids', () => {
    const ctx = context({ consistency: [{ id: 'mine', request: 'GET /version', as: 'ops', expect: 'agree' }], require: ['streaming'] });
    // A new check may need a declaration that this cluster lacks.
    if (!isRecorded(check) && check.notApplicable(ctx) !== undefined) return;
    expect(check.notApplicable(ctx)).toBeUndefined();
    expect(check.needs(ctx).length).toBeGreaterThan(0);
    const ids = check.cells(ctx).map(caseId);
    expect(ids.length).toBeGreaterThan(0);
    expect(new Set(ids).size).toBe(ids.length);
    expect(ids.every((id) => id.startsWith(`${check.id}/`))).toBe(true);
  });

  test('neither passes nor throws for a test case without any response', () => {
    const ctx = context({ require: ['streaming'] });
    for (const testCase of check.cells(ctx)) {
      const result = judged(check, testCase, ctx, nothing);
      if (testCase.part !== 'declared') expect(result.status).not.toBe('pass');
    }
  });

  const pages = ['<html>', 'null', '[]', '{}', '"ok"', '{"status":"ok"', ''];
  test.each(pages)('does not pass nodes that return %j for every request', (body) => {
    const { cluster, edits } = labOf(3);
    // This also covers probes that the record lacks. The balancer still names the node.
    const garbage = instead(http(), (one) => {
      const servedBy = httpOf(one)?.servedBy;
      return answered(200, body, servedBy && { servedBy });
    });
    const { results, responses } = rerun({ checks: [check], cluster, edits: [...edits, garbage, nothingShown] });
    // A pass may rest on the cluster file, the stores and certificates, and a balancer's reach on its header alone.
    const passes = [...results].filter(([id, { status, evidence }]) => {
      if (status !== 'pass' || id.endsWith('/balancer/reach')) return false;
      const isOfNode = id.split('/')[1] !== '-';
      return (isOfNode && evidence.length === 0) || !evidence.every((key) => isPastNodes(responses.get(key)?.question));
    });
    expect(passes.map(([id]) => id)).toEqual([]);
  });

  test('has no test case for a drained node and sends it nothing', () => {
    const { cluster, edits } = labOf(4);
    const drain = { reason: 'moved', expires: '2999-01-01' };
    const nodes = (cluster.nodes ?? []).map((node) => (node.id === 'aisbf-4' ? { ...node, drain } : node));
    const { ctx, sent } = rerun({ checks: [check], cluster: { ...cluster, nodes }, edits });
    expect(check.cells(ctx).some((testCase) => testCase.node === 'aisbf-4')).toBe(false);
    expect(sent.filter((request) => JSON.stringify(request).includes('aisbf-4'))).toEqual([]);
  });
});

test('ids are unique', () => {
  expect(new Set(allChecks.map(({ id }) => id)).size).toBe(allChecks.length);
});
