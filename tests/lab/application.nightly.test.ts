import { afterAll, afterEach, expect, test } from 'vitest';
import { startLab } from '../../packages/lab/src/api/start-lab.js';
import { applicationGets, reproducedLab } from '../support/application-oracle.js';

const lab = await startLab({ nodes: 3, engine: 'native' });
afterEach(() => lab.reset());
afterAll(() => lab.stop());

test("an application gets a provider's failure again, and another provider still serves", async () => {
  await lab.upstreams.behave('beta', { kind: 'status', status: 402 });
  const recorded = await applicationGets(lab);
  expect(recorded).toEqual(Array(3).fill(expect.stringMatching(/^500 .*402/)));
  await lab.reset();
  await lab.upstreams.behave('beta', { kind: 'status', status: 402 });

  await using reproduced = await reproducedLab(lab, 'native', '--quick');
  expect(await applicationGets(reproduced)).toEqual(recorded);
  expect(await applicationGets(reproduced, 'gamma/chat-model')).toEqual(['200', '200', '200']);
});

test("an application gets the balancer's failure again, which no node has", async () => {
  const page = '<html>Unavailable for legal reasons</html>';
  lab.balancer.interpose((request, response) => {
    if (request.method === 'POST') response.writeHead(451, { 'content-type': 'text/html' }).end(page);
    return request.method === 'POST';
  });
  const recorded = await applicationGets(lab);
  expect(recorded).toEqual(Array(3).fill(`451 ${page}`));

  await using reproduced = await reproducedLab(lab, 'native', '--spec', 'returns').finally(() => lab.balancer.interpose(undefined));
  expect(await applicationGets(reproduced)).toEqual(recorded);
  expect((await reproduced.diagnose({ checks: ['specs'] })).findings).toMatchObject([{ suspects: { entry: ['balancer'] } }]);
});
