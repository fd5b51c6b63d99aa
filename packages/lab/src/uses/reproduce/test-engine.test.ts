import { expect, test } from 'vitest';
import { testEngine } from './test-engine.js';

test.each([
  ['nothing decides', undefined, ['node-down:aisbf-1'], 'await nativeOrDocker()', /either MariaDB and Redis .* or Docker\.$/],
  ['--engine native', 'native', [], "'native'", /and MariaDB and Redis \(.*\)\.$/],
  ['--engine docker', 'docker', [], "'docker'", /and Docker\.$/],
  ['a fault of the native engine', undefined, ['balancer-hangs'], "'native'", /and MariaDB.*\n.*Only the native engine .* balancer-hangs/],
  ['a fault of containers', undefined, ['node-paused:aisbf-2'], "'docker'", /and Docker\.\n.*Only the docker engine .* node-paused\.$/],
] as const)('the engine of a written test: %s', (_case, engine, faults, value, needs) => {
  expect(testEngine({ engine, nodeKind: 'fake', faults })).toEqual({
    option: `engine: ${value}`,
    imports: value.startsWith('await') ? ['nativeOrDocker'] : [],
    needs: expect.stringMatching(needs),
  });
});

test('a test on released nodes says how to install them', () => {
  expect(testEngine({ engine: undefined, nodeKind: 'real' }).needs).toContain('aisbf-check lab --install');
});
