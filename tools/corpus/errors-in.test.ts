import type { Finding, Suspect } from 'aisbf-check';
import { describe, expect, it } from 'vitest';
import { departures } from './departures.js';
import { errorsIn } from './errors-in.js';
import { wantedShape } from './wanted.js';

const node = (level: string): Suspect => ({ factor: 'node', level });
const redis: Suspect = { factor: 'store', level: 'redis' };

const finding = (id: string, ...culprits: readonly Suspect[]): Finding => ({
  id,
  title: 'something is wrong',
  severity: 'error',
  symptom: null,
  layer: 'node',
  fix: 'infrastructure',
  culprits,
  evidence: { inside: { failed: 1, of: 1 }, outside: { failed: 0, of: 1 }, facts: [] },
  firstCheck: 'look',
  next: 'look again',
  checks: [],
  attribution: 'attributed',
  rivals: [],
  waived: null,
});

const down = { id: 'node-down', components: ['node n1'] };
const full = { id: 'redis-full', components: ['store redis'] };

describe('the errors of a diagnosis', () => {
  it('are none if each faulty component is named, whatever the finding ids', () => {
    expect(errorsIn([finding('some-name', node('n1')), finding('another', redis)], [down, full])).toEqual([]);
  });

  it('are none if one finding names both components', () => {
    expect(errorsIn([finding('nodes-down', node('n1'), node('n2'))], [down, { ...down, components: ['node n2'] }])).toEqual([]);
  });

  it('include a missed component and a wrongly suspected one', () => {
    expect(errorsIn([finding('node-down', node('n2')), finding('cache-full', redis)], [down, full])).toEqual([
      'misses node-down of node n1',
      'accuses node n2',
    ]);
  });

  it('include a broken link unless both node and provider are named', () => {
    const link = { id: 'node-cannot-reach-provider', components: ['node n1', 'provider alpha'] };
    expect(errorsIn([finding('node-slow', node('n1'))], [link])).toEqual([
      'misses node-cannot-reach-provider of node n1 and provider alpha',
    ]);
  });

  it('include a second finding for one fault, although it names the faulty component', () => {
    const findings = [finding('cache-full', redis), finding('another', redis)];
    expect(errorsIn(findings, [full])).toEqual(['reports more findings than faults']);
    expect(errorsIn(findings, [full, { ...full, id: 'redis-slow' }])).toEqual([]);
  });

  it('do not count coverage-too-small as a second finding', () => {
    const asking = finding('coverage-too-small', { factor: 'setting', level: 'identities' });
    expect(errorsIn([finding('cache-full', redis), asking], [full])).toEqual([]);
  });

  it('include any finding in a healthy cluster, except coverage-too-small', () => {
    const asking = finding('coverage-too-small', { factor: 'setting', level: 'identities' });
    expect(errorsIn([asking, finding('failures-without-pattern')], [])).toEqual(['reports failures-without-pattern in a healthy cluster']);
  });
});

describe('departures from what an operator expects', () => {
  const told = (exitCode: number, ...findings: readonly Finding[]) => ({ exitCode, findings, coverage: { notCovered: [] } });

  it('are none where every field agrees', () => {
    const wanted = wantedShape.parse({ exit: 1, findings: [{ component: 'node n1', layer: 'node', says: 'wrong', first: 'look' }] });
    expect(departures(told(1, finding('a', node('n1'))), wanted)).toEqual([]);
  });

  it('name each field, a second finding and an innocent component', () => {
    const wanted = wantedShape.parse({ exit: 0, findings: [{ component: 'node n1', fix: 'harness', says: 'TLS', first: 'openssl' }] });
    expect(departures(told(1, finding('a', node('n1')), finding('b', node('n1')), finding('c', redis)), wanted)).toEqual([
      'exit code is not 0',
      'fix is not harness',
      'does not say TLS',
      'first check lacks openssl',
      'also reports b',
      'accuses store redis',
    ]);
  });

  it('include a silent pass', () => {
    const wanted = wantedShape.parse({ exit: 0, findings: [{ component: 'node n1' }], notCovered: 'content' });
    expect(departures(told(0), wanted)).toEqual(['misses node n1', 'passes without a word on content']);
  });
});
