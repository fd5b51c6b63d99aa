import { describe, expect, it } from 'vitest';
import { differenceOf, differenceText } from './difference.js';

const before = { faults: [], says: ['exit code 1', 'node-down, node n1'], wrong: ['accuses node n1'], snapshot: [] };

describe('a difference from what is expected', () => {
  it('is absent if the diagnosis is unchanged', () => {
    expect(differenceOf('a', before, before)).toBeUndefined();
  });

  it('shows old and new lines, and whether it is better', () => {
    const difference = differenceOf('a', before, { says: ['exit code 0'], wrong: [], snapshot: [] });
    expect(difference && differenceText(difference)).toBe(
      ['a', '  - exit code 1', '  - node-down, node n1', '  + exit code 0', '  better, no longer: accuses node n1'].join('\n'),
    );
  });

  it('is worse if another component is suspected', () => {
    expect(differenceOf('a', before, { ...before, wrong: ['accuses node n1', 'accuses node n2'] })?.worse).toEqual(['accuses node n2']);
  });

  it('shows a changed sentence of a finding', () => {
    const difference = differenceOf('a', { ...before, snapshot: ['n1 is down'] }, { ...before, snapshot: ['n1 does not respond'] });
    expect(difference && differenceText(difference)).toBe(['a', '  - n1 is down', '  + n1 does not respond'].join('\n'));
  });

  it('counts a finding that comes twice', () => {
    expect(differenceOf('a', before, { ...before, says: [...before.says, 'node-down, node n1'] })).toBeDefined();
  });
});
