import { describe, expect, it } from 'vitest';
import { answered } from '../../../testing/checks/outcomes.js';
import { diagnosed } from '../../../testing/stored/diagnosed.js';
import { type Edit, http, instead } from '../../../testing/stored/edits.js';
import { stored } from '../../../testing/stored/records.js';
import { both, counted, lost, toNodes } from '../../../testing/stored/scenarios/parts.js';
import { diagnosedWith } from '../../../testing/stored/scenarios/scenario.js';
import { across } from '../../../testing/stored/scenarios/views.js';
import type { RunView } from '../../judge/run-view.js';
import type { Finding } from '../../model/finding.js';
import { suspectsName } from '../../model/fingerprint.js';

const namesOf = (findings: readonly Finding[]): readonly string[] => findings.map(({ id, culprits }) => `${id}: ${suspectsName(culprits)}`);

const checks = ['node-health', 'node-models', 'auth-matrix', 'same-inventory', 'same-version', 'balancer-parity', 'route-matrix'];
const seeing = (...edits: readonly Edit[]): RunView => diagnosedWith({ checks, edits }).view;
const home = seeing();

/** Makes a node unresponsive to direct requests, while the balancer still reaches it. */
const cutOff = instead(http({ node: 'aisbf-2' }), lost('refused'));
const newConnections = both(http({ node: 'aisbf-2', path: '/' }), (request) => request.kind === 'http' && request.fresh === true);

describe('a failure that only one of two vantage points sees', () => {
  it.each([
    [
      'a node that does not respond',
      cutOff,
      'vantage-cannot-reach: node aisbf-2,vantage office',
      'office cannot reach aisbf-2, which responds elsewhere',
    ],
    [
      'no node responds',
      instead(toNodes, lost('refused')),
      'vantage-cannot-reach: vantage office',
      'office cannot reach any node; they respond elsewhere',
    ],
    [
      'the balancer does not respond',
      instead(http({ balancer: true }), lost('refused')),
      'vantage-cannot-reach: entry balancer,vantage office',
      'office cannot reach the balancer, which responds elsewhere',
    ],
    [
      'a node drops connections',
      instead(
        counted(newConnections, (nth) => nth === 1 || nth === 4),
        lost('reset'),
      ),
      'vantage-cannot-reach: node aisbf-2,vantage office',
      'aisbf-2 drops connections from office only',
    ],
  ])('%s: the link is named', (_, edit, name, title) => {
    const findings = across({ home, office: seeing(edit) });
    expect(namesOf(findings)).toEqual([name]);
    expect(findings[0]).toMatchObject({ title, layer: 'network', attribution: 'attributed' });
  });

  it('blames a node that responds differently, with the vantage point as the alternative', () => {
    const otherVersion = instead(http({ node: 'aisbf-2', identity: 'ops', path: '/version' }), answered(200, { version: '0.99.92' }));
    const findings = across({ home, office: seeing(otherVersion) });
    expect(findings).toMatchObject([
      { id: 'node-other-version', attribution: 'ambiguous', rivals: [[{ factor: 'vantage', level: 'office' }]] },
    ]);
    expect(findings[0]?.evidence.facts).toContain('only from office: the same tests pass from home');
  });

  it('blames the vantage point for failures on every node that no rule explains', () => {
    const strange = instead(both(toNodes, http({ path: /^\/api\/(u\/.*\/models|autoselect)$/ })), answered(418, { detail: 'teapot' }));
    expect(namesOf(across({ home, office: seeing(strange) }))).toEqual(['failures-correlate-with-vantage: vantage office']);
  });
});

it('reports a node as down if all three vantage points cannot reach it', () => {
  const down = diagnosed(stored('node-down@aisbf-2')).view;
  // This record has random node names.
  const secondNode = 'guwebalo';
  expect(namesOf(across({ home: down, office: down, cloud: down }))).toEqual([`node-unreachable: node ${secondNode}`]);
});

it('blames both links if two of three vantage points cannot reach a node', () => {
  const without = seeing(cutOff);
  expect(namesOf(across({ home, office: without, cloud: without })).toSorted()).toEqual([
    'vantage-cannot-reach: node aisbf-2,vantage cloud',
    'vantage-cannot-reach: node aisbf-2,vantage office',
  ]);
});
