import { describe, expect, it } from 'vitest';
import { seen } from '../../../packages/fake-aisbf/src/conformance/node-client.js';
import { behaviours } from '../../../packages/fake-aisbf/src/conformance/registry.js';
import { knownReleases, type Release } from '../../../packages/fake-aisbf/src/conformance/releases.js';
import { likest, look } from '../../../packages/fake-aisbf/src/conformance/verify.js';
import { note } from '../support/note.js';
import type { Subject } from '../support/subject.js';

const known = knownReleases();

function releaseOf({ name }: Subject): Release | undefined {
  return known.find((one) => one.name === name);
}

/** Runs the read-only probes of `aisbf-check contract verify`, and compares the results with those of the released nodes. */
export function readOnlyContract(subject: () => Subject): void {
  const node = () => ({
    url: subject().second.url,
    token: subject().token('ops'),
    user: { name: 'alice', token: subject().token('alice') },
  });

  describe('read-only probes', () => {
    it.each(behaviours.map((behaviour) => [behaviour.title, behaviour] as const))('%s', async (_title, behaviour) => {
      const shown = await seen(node(), behaviour);
      note({ id: behaviour.id, seen: shown ?? 'nothing' });
      expect(shown).toBe(releaseOf(subject())?.behaviours[behaviour.id]);
    });

    it('together they identify this release and no other', async () => {
      const [first, second] = likest(known, await look(node(), behaviours));
      expect(first).toMatchObject({ name: subject().name, departures: [] });
      expect(second?.departures).not.toEqual([]);
    });
  });
}
