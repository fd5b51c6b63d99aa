import { performance } from 'node:perf_hooks';
import { expect, onTestFinished, test, vi } from 'vitest';
import { observe } from '../../packages/aisbf-check/src/engine/judging.js';
import { checkSending, clusterOf, eventsOf, observationsOf } from '../../packages/aisbf-check/testing/runner/clusters.js';
import { get, node } from '../../packages/aisbf-check/testing/runner/requests.js';
import { httpServer } from './support/servers.js';

test('a run stops probing a node that stalls every request, and still probes a healthy one', async () => {
  // Each request to the stalling node moves the clock by 30 s, so the test does not really wait.
  let skippedMs = 0;
  const realNow = performance.now.bind(performance);
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => realNow() + skippedMs);
  onTestFinished(() => clock.mockRestore());
  await using stalling = await httpServer((_request, response) => {
    skippedMs += 30_000;
    response.end('{}');
  });
  await using healthy = await httpServer((_request, response) => response.end('{}'));
  const check = checkSending('serial', function* () {
    for (let nth = 0; nth < 6; nth++) yield* observe(get(node('n1'), `/${nth}`));
    yield* observe(get(node('n2'), '/'));
  });
  const observations = observationsOf(await eventsOf(clusterOf([stalling.url, healthy.url]), [check]));
  const results = observations.map(({ outcome }) => (outcome.kind === 'withheld' ? outcome.because : outcome.kind));
  expect(results).toEqual(['answered', 'answered', ...Array(4).fill('waited-too-long'), 'answered']);
});
