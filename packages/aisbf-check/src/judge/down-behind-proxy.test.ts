import { omit } from 'es-toolkit';
import { expect, test } from 'vitest';
import { answered } from '../../testing/checks/outcomes.js';
import { checksNamed } from '../../testing/stored/checks-named.js';
import { diagnosed } from '../../testing/stored/diagnosed.js';
import { type Edit, http, httpOf, instead } from '../../testing/stored/edits.js';
import { down } from '../../testing/stored/incidents.js';
import { rerun } from '../../testing/stored/rerun.js';
import type { Outcome, ProxyTrouble } from '../model/observation.js';

const proxyError = (trouble: ProxyTrouble): Outcome => ({
  kind: 'unanswered',
  class: 'proxy',
  message: 'the proxy gave up',
  proxy: { url: 'http://proxy:3128', trouble },
});
const proxyMisses = (number: number, trouble: ProxyTrouble = 'target-unreachable'): Edit =>
  instead(http({ node: `aisbf-${number}` }), proxyError(trouble));

const balancerLoses = (number: number): Edit =>
  instead(
    http({ balancer: `aisbf-${number}` }),
    answered(502, '<html>Bad Gateway</html>', { servedBy: { raw: `aisbf-${number}`, node: `aisbf-${number}` } }),
  );

const withoutNames: Edit = (stored) => {
  const response = httpOf(stored);
  return response && { outcome: { kind: 'answered', answer: omit(response, ['servedBy']) } };
};

const balancerEjectsThird: Edit = (stored) => {
  const response = httpOf(stored);
  if (response?.servedBy?.node !== 'aisbf-3') return undefined;
  return { outcome: { kind: 'answered', answer: { ...response, servedBy: { raw: 'aisbf-1', node: 'aisbf-1' } } } };
};

/** The further samples after an error would otherwise all get the node of the last stored response. */
function roundRobin(): Edit {
  let served = 0;
  return (stored) => {
    const response = httpOf(stored);
    if (response?.servedBy === undefined) return undefined;
    const node = `aisbf-${(served++ % 3) + 1}`;
    return { outcome: { kind: 'answered', answer: { ...response, servedBy: { raw: node, node } } } };
  };
}

const documentOf = (edits: readonly Edit[]) =>
  diagnosed(rerun({ checks: checksNamed('node-health', 'identities', 'balancer-parity'), edits: [roundRobin(), ...edits] }).record);

const THIRD_IS_DOWN = ['node-unreachable aisbf-3'];
const PROXY = ['proxy-fails proxy'];

test.for<[string, readonly Edit[], readonly string[]]>([
  ['the balancer gets errors from it', [proxyMisses(3), balancerLoses(3)], THIRD_IS_DOWN],
  ['the balancer gets errors, and names no node', [proxyMisses(3), balancerLoses(3), withoutNames], THIRD_IS_DOWN],
  ['the balancer merely sends it no request', [proxyMisses(3), balancerEjectsThird], PROXY],
  ['the balancer reaches it', [proxyMisses(3)], PROXY],
  ['the balancer has no errors, and names no node', [proxyMisses(3), withoutNames], PROXY],
  ['it cannot reach the balancer either', [instead(http(), proxyError('target-unreachable'))], PROXY],
  ['another node is down', [proxyMisses(3), proxyMisses(2), balancerLoses(2)], ['node-unreachable aisbf-2', ...PROXY]],
  [
    'a node that is called directly is down',
    [proxyMisses(3), down(2), balancerLoses(2), withoutNames],
    ['node-unreachable aisbf-2', ...PROXY],
  ],
  ['all nodes are down', [1, 2, 3].flatMap((number) => [proxyMisses(number), balancerLoses(number)]), ['nothing-responds *']],
])('the proxy cannot reach a node, and %s', ([, edits, expected]) => {
  const { findings } = documentOf(edits);
  expect(findings.map(({ id, culprits }) => `${id} ${culprits.map(({ level }) => level).join()}`).toSorted()).toEqual(expected);
});

test('a proxy that denies access to a node is at fault, even if that node is down', () => {
  const { findings } = documentOf([proxyMisses(3, 'denied'), balancerLoses(3)]);
  expect(findings.map(({ id }) => id)).toContain('proxy-fails');
});
