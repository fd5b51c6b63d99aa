import { expect, test } from 'vitest';
import { unanswered } from '../../../testing/checks/outcomes.js';
import { checksNamed } from '../../../testing/stored/checks-named.js';
import { diagnosedRerun } from '../../../testing/stored/diagnosed.js';
import { type Edit, http, patched, type Where } from '../../../testing/stored/edits.js';
import { healthy } from '../../../testing/stored/records.js';

const node = 'aisbf-3';
const checks = checksNamed('node-health', 'same-inventory', 'streaming');

/** This time is later than every request of the stored run. */
const DOWN_MS = (healthy().ended?.durationMs ?? 0) + 1000;
const BACK_MS = DOWN_MS + 3000;
const REFUSED = 6;

/** A node that went down once, and a stream from it that broke off after its first event, at that time. */
function findingsWith(to: Where, atMs: number): readonly string[] {
  const streams: Where = (request, one) => to(request, one) && request.kind === 'http' && request.chat?.stream === true;
  let nth = 0;
  // Only some of many identical requests fail, so that time distinguishes them and their kind does not.
  const refused: Edit = (one) =>
    http({ node, path: '/' })(one.question, one) && one.question.kind === 'http' && one.question.fresh && nth++ < REFUSED
      ? { outcome: unanswered('refused'), atMs: DOWN_MS + 1000 + 200 * nth, durationMs: 1 }
      : undefined;
  const sentAt =
    (where: Where, ms: number): Edit =>
    (one) =>
      where(one.question, one) ? { atMs: ms, durationMs: 5 } : undefined;
  const edits = [
    patched(streams, ({ body }) => ({ body: body.slice(0, body.indexOf('\n\n') + 2), incomplete: true, servedBy: { raw: node, node } })),
    sentAt(streams, atMs),
    refused,
    sentAt(http({ node, path: '/version' }), BACK_MS),
  ];
  const { view, findings } = diagnosedRerun({ checks, edits });
  expect(view.cases.some(({ test, result }) => test.check === 'streaming' && result.code === 'garbage')).toBe(true);
  return findings.map(({ id }) => id);
}

test('a stream that was truncated just before an outage is attributed to the unstable node', () => {
  expect(findingsWith(http({ node }), DOWN_MS)).toEqual(['node-comes-and-goes']);
});

test('the same holds for a stream from that node through the balancer', () => {
  expect(findingsWith(http({ balancer: true }), DOWN_MS)).toEqual(['node-comes-and-goes']);
});

test('a truncated stream is not attributed to an outage if the node responds right afterwards', () => {
  expect(findingsWith(http({ node }), BACK_MS - 100).toSorted()).toEqual(['node-comes-and-goes', 'node-cuts-streams']);
});
