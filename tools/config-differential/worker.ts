import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { z } from 'zod';
import { DEFAULT_RELEASE } from '../../packages/fake-aisbf/src/releases.js';
import { addressesIn } from '../../packages/lab/src/team-files/aisbf-config/lab-copy.js';
import { fieldsOf } from '../../packages/lab/src/team-files/aisbf-config/loader-rules.js';
import { modelsOf } from '../../packages/lab/src/team-files/aisbf-config/release-models.js';
import { drawFiles, PROVIDER_IDS } from './draw-files.js';
import { Draw } from './draw-values.js';
import { outcomesOfLab, routesWithoutStub } from './lab-outcomes.js';
import { startStrictProvider } from './strict-provider.js';
import { outcomesOfRelease } from './unchanged-release.js';

const HELP = `Usage: npm run bench -- config-differential [options]

Generates AISBF files from a release's own models, and starts the release on them without the lab.
Compares its start and its first chats with those of labs on the same files. Exits 1 if any differs.

  --seed N           the seed of the first folder; each next folder has the next number (default: 1)
  --count N          the number of folders (default: 200)
  --kinds LIST       the kinds of lab (default: fake,real)
  --release VERSION  default: ${DEFAULT_RELEASE}
  --keep DIR         copy the folders that differ there, with the release's log
`;

const TEXT = { type: 'string' } as const;
const OPTIONS = { seed: TEXT, count: TEXT, kinds: TEXT, release: TEXT, keep: TEXT, help: { type: 'boolean' } } as const;

const optionsSchema = z.object({
  seed: z.coerce.number().int().default(1),
  count: z.coerce.number().int().positive().default(200),
  kinds: z
    .string()
    .default('fake,real')
    .transform((list) => list.split(','))
    .pipe(z.array(z.enum(['fake', 'real']))),
  release: z.string().default(DEFAULT_RELEASE),
  keep: z.string().optional(),
});
type Options = z.infer<typeof optionsSchema>;

interface Comparison {
  readonly hasStarted: boolean;
  readonly compared: number;
  readonly differences: readonly string[];
}

const print = (line: string): void => void process.stdout.write(`${line}\n`);

async function compare(seed: number, { kinds, release, keep }: Options, urlOf: (provider: string) => string): Promise<Comparison> {
  const { files, routes: drawn } = drawFiles(new Draw(seed, modelsOf(release)), urlOf);
  const folder = mkdtempSync(join(tmpdir(), 'aisbf-files-'));
  try {
    for (const [name, content] of Object.entries(files)) writeFileSync(join(folder, name), JSON.stringify(content, null, 1));
    const routes = routesWithoutStub(folder, drawn, release);
    const google = addressesIn({ 'providers.json': fieldsOf(files['providers.json']) }).find(({ type }) => type === 'google');
    const geminiUrl = urlOf(google?.id ?? 'alpha');
    const expected = await outcomesOfRelease({ release, folder, routes, geminiUrl });
    const results = [];
    for (const kind of kinds) {
      results.push(...Object.entries(await outcomesOfLab(folder, routes, kind, release)).map(([name, got]) => ({ kind, name, got })));
    }
    const differences = results
      .filter(({ name, got }) => name in expected && got !== expected[name])
      .map(({ kind, name, got }) => `seed ${seed}, ${kind} lab, ${name}: ${got}; the release: ${expected[name]}`);
    if (keep !== undefined && differences.length > 0) cpSync(folder, join(keep, String(seed)), { recursive: true });
    return { hasStarted: expected['start'] === 'started', compared: results.length, differences };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

async function run(options: Options): Promise<number> {
  const urls = new Map(await Promise.all(PROVIDER_IDS.map(async (id) => [id, await startStrictProvider(id)] as const)));
  const urlOf = (provider: string): string => urls.get(provider) ?? '';
  const totals = { agreed: 0, started: 0, compared: 0 };
  for (let seed = options.seed; seed < options.seed + options.count; seed += 1) {
    const { hasStarted, compared, differences } = await compare(seed, options, urlOf);
    print(differences.join('\n') || `seed ${seed} agrees`);
    totals.agreed += Number(differences.length === 0);
    totals.started += Number(hasStarted);
    totals.compared += compared;
  }
  print(
    `${totals.agreed} of ${options.count} folders agree. The release started on ${totals.started}; ${totals.compared} results were compared.`,
  );
  return totals.agreed === options.count ? 0 : 1;
}

const { values } = parseArgs({ options: OPTIONS });
if (values.help) print(HELP);
// The providers' servers would keep the process alive.
process.exit(values.help ? 0 : await run(optionsSchema.parse(values)));
