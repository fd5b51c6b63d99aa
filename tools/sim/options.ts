import { range } from 'es-toolkit';
import { DEFAULT_RELEASE, RELEASES } from '../../packages/fake-aisbf/src/releases.js';

export const RELEASE_NAMES = RELEASES.map(({ release }) => release);

export const HELP = `Usage: npm run bench -- sim [options] [SEED | FIRST-LAST]...

Runs whole gates on simulated clusters, on a virtual clock. An even seed draws a healthy cluster, and the
next odd seed the same cluster with one fault. Prints each wrong result, and exits 1 if there is one.
The default is 0-199.

  --verbose     print every gate with its findings
  --requests    also print every request, and every test that did not pass
  --json        print a line of JSON after each gate
  --release V   the release of AISBF; the default is ${DEFAULT_RELEASE}
  --checkout D  the built checkout whose runner is simulated
  --allow-misses N  exit 0 if at most N results are wrong
  --timeout 5m  give each gate this time-out instead of its default
  --mechanisms  show that the seed of each mechanism of the runner is worse without it
  --needs NAME  find such a seed for a mechanism; can be repeated
`;

export const OPTIONS = {
  verbose: { type: 'boolean' },
  requests: { type: 'boolean' },
  json: { type: 'boolean' },
  release: { type: 'string', default: DEFAULT_RELEASE },
  checkout: { type: 'string' },
  'allow-misses': { type: 'string', default: '0' },
  timeout: { type: 'string' },
  mechanisms: { type: 'boolean' },
  needs: { type: 'string', multiple: true },
  help: { type: 'boolean' },
} as const;

export const isSeedRange = (text: string): boolean => /^\d{1,8}(-\d{1,8})?$/.test(text);

export const seedsOf = (ranges: readonly string[]): readonly number[] =>
  (ranges.length > 0 ? ranges : ['0-199']).flatMap((text) => {
    const [first = 0, last = first] = text.split('-').map(Number);
    return range(first, last + 1);
  });
