// `npm run bench -- diagnosis [--worlds N] [--seed S]`: simulated clusters with hidden causes, located by the attribution of `diagnose`.
// Prints how many are right against what is demanded, and how long it takes.
import { cpus } from 'node:os';
import { parseArgs } from 'node:util';
import { importSources } from './build/import-sources.mjs';

const { values } = parseArgs({
  options: {
    worlds: { type: 'string', default: '200' },
    seed: { type: 'string', default: '1' },
  },
});

const [count, seed] = [Number(values.worlds), Number(values.seed)];

const table = (heads, rows) => [heads, heads.map(() => '---'), ...rows].map((row) => `| ${row.join(' | ')} |`).join('\n');
const share = (part, all) => (all === 0 ? '-' : `${((100 * part) / all).toFixed(1)} %`);

const { countPathsFound, demands, measureSpeed, onlyNoise, spreadRows, tallyOf, worldsOf } = await importSources([
  'tests/diagnosis/simulated/index',
]);

function rowOf(demand) {
  const tally = tallyOf(worldsOf(demand, count, seed));
  process.stderr.write(`${demand.name}: ${share(tally.exact, tally.worlds)}\n`);
  return { demand, tally };
}

const rows = demands.map(rowOf);
const right = table(
  ['worlds', 'right', 'demanded', 'wrong but sure', 'at most', 'wrong, no alternative', 'sure', 'alternatives a world'],
  rows.map(({ demand, tally }) => [
    demand.name,
    share(tally.exact, tally.worlds),
    `${demand.exact} %`,
    share(tally.wrongButSure, tally.worlds),
    `${demand.wrongButSure} %`,
    share(tally.wrongWithoutAlternative, tally.worlds),
    share(tally.sure, tally.worlds),
    (tally.alternatives / tally.worlds).toFixed(1),
  ]),
);
const ofWhole = new Map(rows.map(({ demand, tally }) => [demand.name, tally]));
const spread = table(
  ['worlds', 'right', 'with every identity on every node', 'wrong but sure'],
  spreadRows.map(rowOf).map(({ demand: { name }, tally }) => {
    const whole = ofWhole.get(name);
    return [name, share(tally.exact, tally.worlds), share(whole.exact, whole.worlds), share(tally.wrongButSure, tally.worlds)];
  }),
);
const RATES = [1, 0.5, 0.2];
const paths = table(
  ['causes', ...RATES.map((rate) => `rate ${rate}`)],
  [1, 2, 3].map((causes) => [causes, ...RATES.map((rate) => share(countPathsFound(count, seed, causes, rate), count))]),
);
const noise = rowOf(onlyNoise).tally;
const named = noise.worlds - noise.exact;
const speeds = measureSpeed(seed, 3).map(({ observations, rate, seconds }) => [observations, rate, `${seconds.toFixed(2)} s`]);
const kinds = Object.entries(rows.at(-1).tally.kinds);
const findings = kinds.reduce((sum, [, found]) => sum + found, 0);
const text = `${count} worlds a row, seed ${seed}, ${new Date().toISOString().slice(0, 10)}.

${right}

Kinds of the ${findings} findings in the last row: ${kinds.map(([kind, found]) => `${kind} ${share(found, findings)}`).join(', ')}.

The same clusters with a small budget: only one identity calls each route on each node, and every identity calls its routes through the balancer.

${spread}

Clusters with links and stores, where each cause is named or among the alternatives, and nobody else is:

${paths}

Without a cause, only chance failures (${noise.worlds} worlds): somebody is named in ${share(named, noise.worlds)}, for certain in ${share(noise.wrongButSure, noise.worlds)}.

${table(['observations', 'rate of the two causes', 'CPU time to locate them'], speeds)}

Best of three runs on ${cpus().length} CPUs (${cpus()[0].model}), Node ${process.version}.
`;
console.log(text);
