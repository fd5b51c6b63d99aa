import { expect, it } from 'vitest';
import { checksNamed } from '../../../testing/stored/checks-named.js';
import { diagnosedRerun } from '../../../testing/stored/diagnosed.js';
import { http, patched } from '../../../testing/stored/edits.js';
import { stored } from '../../../testing/stored/records.js';

const checks = checksNamed('node-health', 'balancer-parity', 'route-matrix');
const throughBalancer = http({ balancer: true });

/** A balancer that redirects to ai.example; every second response has that status instead. */
function firstCheckWith(status: number): string | undefined {
  let nth = 0;
  const edits = [
    patched(throughBalancer, ({ headers }) => ({
      headers: { ...headers, location: headers['location']?.replace(/\/\/[^/]+/, '//ai.example') ?? '' },
    })),
    patched(throughBalancer, () => (nth++ % 2 === 0 ? {} : { status })),
  ];
  const { findings } = diagnosedRerun({ record: stored('q04-balancer-redirects'), checks, edits });
  expect(findings.map(({ id }) => id)).toEqual(['balancer-fails']);
  return findings[0]?.firstCheck;
}

it('a balancer that redirects everything is named with the address to use', () => {
  expect(firstCheckWith(308)).toContain('Set `entry.url` to https://ai.example');
});

it('one that returns errors as well fails for another reason', () => {
  expect(firstCheckWith(500)).not.toContain('ai.example');
});
