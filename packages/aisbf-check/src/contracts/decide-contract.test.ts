import { describe, expect, it } from 'vitest';
import { decideContract } from './decide-contract.js';

const root = { message: 'AI Proxy Server is running', providers: [], rotations: [], autoselect: [] };
const released = { root, version: '0.99.87', healthOpen: false, versionOpen: false };
const playbook = { root, version: '3.1.0', healthOpen: true, versionOpen: false };
const authOff = { root, healthOpen: true, versionOpen: true };

describe('the contract that `auto` selects', () => {
  it('is the release that most nodes report', () => {
    const other = { ...released, version: '0.99.92' };
    expect(decideContract([released, other, released])).toMatchObject({ contract: 'aisbf-0.99', release: '0.99.87' });
    expect(decideContract([other, other, released])).toMatchObject({ contract: 'aisbf-0.99', release: '0.99.92' });
    expect(decideContract([released, other, released]).why).toBe('AISBF 0.99.87 on 2 of 3 nodes, 0.99.92 on 1 of 3 nodes');
  });

  it('is the release even if authentication is disabled', () => {
    const open = { ...released, healthOpen: true, versionOpen: true };
    expect(decideContract([open, open, open])).toMatchObject({ contract: 'aisbf-0.99', release: '0.99.87' });
  });

  it('is the release with an open /health if the nodes report it and protect everything else', () => {
    const open = { ...released, healthOpen: true };
    expect(decideContract([open, open, released])).toMatchObject({ contract: 'aisbf-0.99', release: '0.99.87', openHealth: true });
    expect(decideContract([open, released, released]).openHealth).toBeUndefined();
    const off = { ...released, healthOpen: true, versionOpen: true };
    expect(decideContract([off, off]).openHealth).toBeUndefined();
  });

  it('is the playbook only if most nodes have an open /health while authentication is enabled', () => {
    expect(decideContract([playbook, playbook, released]).contract).toBe('playbook');
    expect(decideContract([playbook, released, released]).contract).toBe('aisbf-0.99');
  });

  it('is never the playbook because of an open /health alone', () => {
    expect(decideContract([authOff, authOff]).contract).toBe('aisbf-0.99');
    expect(decideContract([{ healthOpen: true }, { healthOpen: true }]).contract).toBe('aisbf-0.99');
    expect(decideContract([authOff, authOff]).why).toContain('authentication is disabled');
  });

  it('is the default release if no node responds, and the reason says so', () => {
    expect(decideContract([{}, {}])).toMatchObject({
      contract: 'aisbf-0.99',
      release: '0.99.87',
      why: expect.stringContaining('AISBF version unknown; assuming 0.99.87; no AISBF root page'),
    });
    expect(decideContract([])).toMatchObject({ contract: 'aisbf-0.99' });
  });

  it('does not depend on the order of the nodes', () => {
    const other = { ...released, version: '0.99.92' };
    expect(decideContract([released, other]).release).toBe(decideContract([other, released]).release);
  });
});

it.each([
  ['0.99.92.post1', '0.99.92', false],
  ['0.999.0', '0.999.0', true],
  ['1.0.0', '1.0.0', true],
  ['2.1rc1', '2.1.0', true],
])('nodes of version %s are judged as release %s', (version, release, isNewer) => {
  const decision = decideContract([{ ...released, version }]);
  expect(decision).toMatchObject({ contract: 'aisbf-0.99', release });
  expect(decision.why.includes('the newest known release')).toBe(isNewer);
});
