import { test } from 'vitest';
import { startFakeAisbf } from '../../../packages/fake-aisbf/src/index.js';
import { AGENT_SCRIPT, expectAgentWorks } from '../../support/order-agent.js';

test.each([false, true])('the OpenAI Agents SDK gets through a tool loop (stream: %s)', async (stream) => {
  await using node = await startFakeAisbf();
  node.script(AGENT_SCRIPT);
  await expectAgentWorks(node.clientOptions(), stream);
});
