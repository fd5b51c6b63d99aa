import { expect, test } from 'vitest';
import { installAdvice } from './install-advice.js';

test.each([
  ['linux', 'run sudo apt-get install redis-server'],
  ['darwin', 'run brew install redis'],
  ['win32', 'run the lab in WSL'],
] as const)('on %s the advice is to %s', (platform, advice) => {
  expect(installAdvice({ apt: 'redis-server', brew: 'redis' }, platform)).toBe(advice);
});
