import { expect, test } from 'vitest';
import { unanswered } from '../../../testing/checks/outcomes.js';
import { checksNamed } from '../../../testing/stored/checks-named.js';
import { diagnosedRerun } from '../../../testing/stored/diagnosed.js';
import { type Edit, http, patched, type Where } from '../../../testing/stored/edits.js';
import { healthy } from '../../../testing/stored/records.js';

const node = 'aisbf-3';
const checks = checksNamed('node-health', 'same-inventory', 'streaming');

/** After all that the stored run sent. */
const DOWN_MS = (healthy().ended?.durationMs ?? 0) + 1000;
const BACK_MS = DOWN_MS + 3000;
const REFUSED = 6;

/** A node that went down once, and a stream from it that broke off after its first event, at that time. */
function findingsWith(to: Where, atMs: number): readonly string[] {
  const streams: Where = (request, one) => to(request, one) && request.kind === 'http' && request.chat?.stream === true;
  let nth = 0;
  // Some of many equal requests, so that the time tells them from the others and their kind does not.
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
  expect(view.cells.some(({ cell, verdict }) => cell.check === 'streaming' && verdict.code === 'garbage')).toBe(true);
  return findings.map(({ id }) => id);
}

test('a stream that was cut before nobody was served for a while belongs to a node that comes and goes', () => {
  expect(findingsWith(http({ node }), DOWN_MS)).toEqual(['node-comes-and-goes']);
});

test('so does a stream that the balancer had from that node', () => {
  expect(findingsWith(http({ balancer: true }), DOWN_MS)).toEqual(['node-comes-and-goes']);
});

test('a stream after which the node responds at once was cut by something else', () => {
  expect(findingsWith(http({ node }), BACK_MS - 100).toSorted()).toEqual(['node-comes-and-goes', 'node-cuts-streams']);
});
