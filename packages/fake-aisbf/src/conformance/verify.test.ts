import { describe, expect, it } from 'vitest';
import { behaviours } from './registry.js';
import { knownReleases, type Release } from './releases.js';
import { compareWith, likest, type Sight, tellingApart, userUnknown } from './verify.js';

const release = (name: string, shown: Readonly<Record<string, string>>): Release => ({
  name,
  release: name,
  repaired: false,
  behaviours: shown,
  suite: {},
});
const sight = (id: string, seen: string | undefined, as: Sight['as'] = 'global'): Sight => ({ id, title: id, citation: '1.1', as, seen });

describe('comparing a node with releases', () => {
  const old = release('0.1.0', { a: '200', b: '200', c: '401' });
  const young = release('0.2.0', { a: '200', b: '200', c: '403' });

  it('ranks the most similar release first and lists the differences', () => {
    const [first, second] = likest([old, young], [sight('a', '200'), sight('b', '500'), sight('c', '401')]);
    expect(first).toMatchObject({ name: '0.1.0', same: 2, of: 3, departures: [{ id: 'b', expected: '200', seen: '500' }] });
    expect(second).toMatchObject({ name: '0.2.0', same: 1 });
  });

  it('ranks the newest release first in a tie', () => {
    expect(likest([old, young], [sight('a', '200')]).map(({ name }) => name)).toEqual(['0.2.0', '0.1.0']);
  });

  it('ignores behaviours that were not observed', () => {
    expect(compareWith(old, [sight('a', undefined), sight('unknown', '200'), sight('b', '200')])).toMatchObject({ same: 1, of: 1 });
  });

  it('lists the behaviours in which two releases differ', () => {
    expect(tellingApart(old, young)).toEqual(['c']);
  });
});

describe('all rejections of an unknown user count as one difference', () => {
  const knows = release('0.1.0', { 'health-stranger': '403', 'health-user': '403 user', u: '400', v: '200', w: '1', x: '1' });
  const knowsNobody = release('0.2.0', { 'health-stranger': '403', 'health-user': '403', u: '403', v: '403', w: '2', x: '2' });
  const stranger = sight('health-stranger', '403');
  const refused = ['health-user', 'u', 'v'].map((id) => sight(id, '403', 'user'));

  it('a wrong user token does not make a node match the release that rejects all users', () => {
    const sights = [stranger, ...refused, sight('w', '1'), sight('x', '1')];
    expect(userUnknown(sights)).toBe(true);
    expect(likest([knows, knowsNobody], sights)).toMatchObject([
      { name: '0.1.0', facts: 1, departures: [{}, {}, {}] },
      { name: '0.2.0', facts: 2 },
    ]);
  });

  it('a node of the release that rejects all users has no differences', () => {
    const sights = [stranger, ...refused, sight('w', '2'), sight('x', '2')];
    expect(likest([knows, knowsNobody], sights)[0]).toMatchObject({ name: '0.2.0', facts: 0, departures: [] });
  });

  it('responses other than that rejection count as separate differences', () => {
    const sights = [stranger, ...['health-user', 'u', 'v'].map((id) => sight(id, '500', 'user')), sight('w', '1'), sight('x', '1')];
    expect(userUnknown(sights)).toBe(false);
    expect(compareWith(knows, sights)).toMatchObject({ facts: 3 });
  });
});

describe('the recorded releases', () => {
  const releases = knownReleases();

  it('include the responses of each release that was recorded', () => {
    expect(releases.map(({ name }) => name)).toEqual(['0.99.82', '0.99.84', '0.99.87', '0.99.92', '0.99.92-repaired', '0.100.0']);
  });

  it.each(releases.map((one) => [one.name, one] as const))(
    '%s was seen to do everything that is asked, and the suite kept',
    (_name, one) => {
      expect(Object.keys(one.behaviours).sort()).toEqual(behaviours.map(({ id }) => id).sort());
      const words = Object.values(one.suite).flatMap((titles) => Object.values(titles));
      expect(words.length).toBeGreaterThan(behaviours.length);
      expect(words).not.toContain('DEPARTS');
    },
  );

  it('use unique behaviour ids', () => {
    expect(new Set(behaviours.map(({ id }) => id)).size).toBe(behaviours.length);
    expect(new Set(behaviours.map(({ title }) => title)).size).toBe(behaviours.length);
  });
});
