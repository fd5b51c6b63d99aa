import { afterAll, describe, expect, it } from 'vitest';
import type { Document } from '../../../packages/aisbf-check/src/report/document.js';
import { LabNotStarted } from '../../../packages/lab/src/errors.js';
import type { Expected, Lab } from '../../../packages/lab/src/lab.js';
import { seededRandom } from '../../../packages/lab/src/spec/seeded-random.js';
import { startLab } from '../../../packages/lab/src/start-lab.js';
import { keptRecord } from '../../support/kept-record.js';
import { diagnoseLab, scenarioSeed } from '../clusters/diagnose-lab.js';
import { allCases, type FaultCase, isSlowFaultCase } from '../faults/fault-cases.js';
import { whyMasked } from './masking.js';

const PAIRS = Number(process.env['AISBF_CHECK_PAIR_COUNT'] ?? 40);
/** At least this share of the pairs must be diagnosed completely. */
const GOAL = 0.9;
const TIMEOUT_MS = 180_000;
/** If one fault of a pair keeps the other from being proven, the next drawn pair is used, up to this many times. */
const MAX_DRAWS = 10;

const seed = scenarioSeed();
const random = seededRandom(seed);
const possible = allCases.filter((one) => !isSlowFaultCase(one));
const matrix: string[] = [];
let right = 0;

type Pair = readonly [FaultCase, FaultCase];

/** Draws two different faults at different targets. */
function draw(): Pair {
  for (;;) {
    const [one, other] = [0, 1].map(() => possible[Math.floor(random() * possible.length)]);
    if (one !== undefined && other !== undefined && one.fault.id !== other.fault.id && (one.place !== other.place || one.place === '')) {
      return [one, other];
    }
  }
}

/** The draws depend only on the seed, not on which pairs can be injected. */
const drawn: readonly (readonly Pair[])[] = Array.from({ length: PAIRS }, () => Array.from({ length: MAX_DRAWS }, draw));

async function firstThatStands(pairs: readonly Pair[], disguise: number): Promise<{ readonly lab: Lab; readonly pair: Pair }> {
  for (const pair of pairs) {
    try {
      const lab = await startLab({ nodes: 3, engine: 'native', faults: pair.map(({ name }) => name), disguise: { seed: disguise } });
      return { lab, pair };
    } catch (error) {
      if (!(error instanceof LabNotStarted)) throw error;
      matrix.push(`  --   ${pair.map(({ name }) => name).join(' + ')}  cannot stand together`);
    }
  }
  throw new Error(`Failed to find a pair of faults that can stand together in ${MAX_DRAWS} draws. Please repeat it with another seed.`);
}

const inWords = ({ layer, culprits }: Pick<Expected, 'layer' | 'culprits'>): string =>
  `${layer} ${culprits
    .map(({ factor, level }) => `${factor}:${level}`)
    .sort()
    .join('+')}`;

/** A pair passes if there is no false positive, and either both faults are found or one is found and masks the other. */
function judge({ findings }: Document, lab: Lab, pair: Pair): { readonly ok: boolean; readonly told: string } {
  const { expected } = lab.internals;
  const wanted = expected.map(inWords);
  // Two faults that look alike on two nodes are one finding.
  const asOne = inWords({ layer: expected[0]?.layer ?? '', culprits: expected.flatMap(({ culprits }) => culprits) });
  const found = findings
    .map(({ layer, culprits }) => inWords({ layer: layer ?? '', culprits }))
    .flatMap((one) => (one === asOne ? wanted : one));
  const extra = found.filter((one) => !wanted.includes(one));
  const missed = wanted.flatMap((one, index) => (found.includes(one) ? [] : [index]));
  const [index] = missed;
  if (extra.length > 0) return { ok: false, told: `also blamed: ${extra.join(', ')}; missed ${missed.length}` };
  if (index === undefined) return { ok: true, told: 'both named' };
  const [masked, by] = index === 0 ? pair : [pair[1], pair[0]];
  const why = missed.length === 1 ? whyMasked(masked, by) : undefined;
  return why === undefined
    ? { ok: false, told: `missed ${missed.map((at) => wanted[at]).join(', ')}` }
    : { ok: true, told: `${by.name} masks ${masked.name}: ${why}` };
}

describe(`${PAIRS} pairs of faults at different targets (AISBF_CHECK_SEED=${seed})`, () => {
  afterAll(() => {
    process.stdout.write(`\npairs, seed ${seed}: ${right} of ${PAIRS}\n${matrix.join('\n')}\n`);
  });

  it.each(drawn.map((pairs, index) => [index + 1, pairs] as const))(
    'pair %i is diagnosed',
    async (index, pairs) => {
      const { lab, pair } = await firstThatStands(pairs, seed + index);
      await using _ = lab;
      const record = await keptRecord(
        pair.map(({ name }) => name),
        lab.internals.expected,
      );
      const { ok, told } = judge(await diagnoseLab(lab, record), lab, pair);
      if (ok) right += 1;
      matrix.push(`  ${ok ? 'ok  ' : 'MISS'} ${pair.map(({ name }) => name).join(' + ')}  ${told}`);
    },
    TIMEOUT_MS,
  );

  it(`in at least ${GOAL * 100} % of the pairs, both faults are found or one masks the other`, () => {
    expect(right / PAIRS).toBeGreaterThanOrEqual(GOAL);
  });
});
