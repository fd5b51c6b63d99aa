// This file is a user's test. It runs here with the locked msw, and at night in a new project with the newest msw.
import { HttpResponse, http, passthrough } from 'msw';
import { setupServer } from 'msw/node';
import { expect, onTestFinished, test } from 'vitest';

/** Together, these and their proofs open each kind of connection that a lab has. */
const FAULTS = [
  'node-down',
  'node-certificate-expired',
  'node-other-prefix',
  'balancer-cuts-streams',
  'balancer-adds-cors-header',
  'mysql-table-locked',
] as const;

test.each(['msw', 'the lab'])('a lab works beside msw if %s starts first', { timeout: 600_000 }, async (first) => {
  const seen: string[] = [];
  const server = setupServer(
    http.all('*', ({ request }) => {
      seen.push(request.url);
      return HttpResponse.error();
    }),
  );
  onTestFinished(() => server.close());
  if (first === 'msw') server.listen();
  const { startLab } = await import('aisbf-check/lab');
  const lab = await startLab({ nodes: 2, engine: 'native' });
  onTestFinished(() => lab.stop());
  if (first !== 'msw') server.listen();

  for (const id of FAULTS) {
    await lab.inject(id);
    await lab.revert();
  }
  expect(seen).toEqual([]);
  await expect(fetch(lab.balancer.url)).rejects.toThrow();

  server.use(http.all(/^https?:\/\/127\./, () => passthrough()));
  await lab.inject('node-down', { on: 'aisbf-2' });
  const { findings } = await lab.diagnose({ checks: ['node-health', 'database-state'], observeMs: 0 });
  expect(findings).toMatchObject([{ id: 'node-unreachable', suspects: { node: ['aisbf-2'] } }]);
  await lab.reset();
  for (const { url } of [...lab.nodes, lab.balancer]) expect((await fetch(url)).status).toBe(200);
});
