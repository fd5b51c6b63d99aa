import { expect, it } from 'vitest';
import { answered as response } from '../../../testing/checks/outcomes.js';
import { diagnosedRerun } from '../../../testing/stored/diagnosed.js';
import { type Edit, http, instead } from '../../../testing/stored/edits.js';
import { serverError } from '../../../testing/stored/scenarios/parts.js';
import { answered, asIdentity, defineCheck, fail, getRequest, pass, probedNodes, toNode } from '../../checks/toolkit.js';

/** Returns the ids of the findings for a user's own check that posts to this path on every node. */
function findingsFor(path: string, ...edits: readonly Edit[]) {
  const check = defineCheck({
    id: 'endpoint',
    title: 'every node serves the endpoint',
    layer: 'route',
    severity: 'error',
    version: 1,
    notApplicable: () => undefined,
    needs: () => [['spends']],
    cells: ({ cluster }) => probedNodes(cluster).map(({ id }) => ({ check: 'endpoint', node: id })),
    worstCase: () => ({ requests: 1, completions: 1 }),
    *judge({ node = '' }, ctx) {
      const get = getRequest(ctx, { to: toNode(node), bearer: asIdentity('ops'), path });
      const post = { ...get, key: `POST on ${node}`, method: 'POST' as const, body: { input: 'hello' } };
      const { http: received } = yield* answered(post);
      return received.status === 200 ? pass('served', [post.key]) : fail('unexpected-status', 'not served', [post.key]);
    },
  });
  return diagnosedRerun({ checks: [check], edits: [instead(http({ path }), serverError), ...edits] }).findings.map(({ id }) => id);
}

it.each(['/api/v1/embeddings', '/api/v1/completions', '/api/v1/audio/transcriptions'])('names the release for a 500 from %s', (path) => {
  expect(findingsFor(path)).toEqual(['release-defect']);
});

it('does not name the release for a path without a known defect', () => {
  expect(findingsFor('/api/v1/moderations')).toEqual(['everything-fails']);
});

it('does not name the release where one node serves the path', () => {
  const servedByOne = instead(http({ node: 'aisbf-1' }), response(200, { data: [] }));
  expect(findingsFor('/api/v1/embeddings', servedByOne)).not.toContain('release-defect');
});

it('does not name the release for the error page of a proxy', () => {
  const page = response(500, '<html><h1>500 Internal Server Error</h1><hr><center>nginx</center></html>', {
    headers: { 'content-type': 'text/html', server: 'nginx' },
  });
  expect(findingsFor('/api/v1/embeddings', instead(http({ path: '/api/v1/embeddings' }), page))).not.toContain('release-defect');
});
