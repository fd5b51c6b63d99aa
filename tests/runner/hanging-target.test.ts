import { EventEmitter, once } from 'node:events';
import { expect, test } from 'vitest';
import { observe, observeAll } from '../../packages/aisbf-check/src/engine/judging.js';
import { checkSending, clusterOf, eventsOf, LIMITS, observationsOf } from '../../packages/aisbf-check/testing/runner/clusters.js';
import { get, node } from '../../packages/aisbf-check/testing/runner/requests.js';
import { httpServer } from './support/servers.js';

/** Reached only if the steps wait for the node that hangs: it responds after the last of them. */
const SILENT_MS = 120_000;

test('a node that hangs does not delay probes to other nodes', async () => {
  const arrivals = new EventEmitter();
  const lastStep = once(arrivals, '/three');
  await using good = await httpServer(({ url = '' }, response) => response.end('{}', () => arrivals.emit(url)));
  await using hanging = await httpServer((_request, response) => lastStep.then(() => response.end('{}')));
  const cluster = clusterOf([good.url, hanging.url], { limits: { ...LIMITS, headersTimeoutMs: SILENT_MS } });
  const known = Array.from({ length: 6 }, (_, nth) => get(node('n1'), `/?nth=${nth}`));
  const [silence, steps] = [get(node('n2'), '/'), ['/one', '/two', '/three'].map((path) => get(node('n1'), path))];
  const inSteps = checkSending('steps', function* () {
    yield* observeAll(known);
    for (const step of steps) yield* observe(step);
  });
  const observations = observationsOf(await eventsOf(cluster, [checkSending('silent', [silence]), inSteps]));
  const of = (key: string) => observations.find(({ question }) => question.key === key);
  for (const { key } of [...steps, silence]) expect(of(key)?.outcome.kind).toBe('answered');
});
