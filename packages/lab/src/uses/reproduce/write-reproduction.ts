import { mkdir } from 'node:fs/promises';
import { join, relative, resolve } from 'node:path';
import process from 'node:process';
import type { Finding } from 'aisbf-check/runs';
import { findUpSync } from 'find-up-simple';
import { withSuspects } from '../../api/diagnose/diagnose.js';
import type { Replay } from '../../components/replay/replay.js';
import type { RecordedShape } from '../../team-files/run-record/recorded-shape.js';
import { applicationTests } from './application/application-test.js';
import type { ApplicationRun } from './application/run-application.js';
import { howWellKnown, similarFaults, trialName } from './cause-text.js';
import { installedVersion, LAB_FILE, type LabFile } from './lab-file.js';
import { stringifyWithReferences } from './large-bodies.js';
import { writeNewFile } from './output-folder.js';
import { isSteadyPattern } from './recorded-findings.js';
import { describeMatch } from './result-text.js';
import type { SearchOptions } from './search.js';
import { sourceOf } from './source-of.js';
import { SPECS_CHECK } from './spec-failures.js';
import { testEngine } from './test-engine.js';
import { testCommand, writeTest } from './test-file.js';
import type { ReproductionTrial } from './trial.js';

export { sourceOf };

const literal = (value: unknown): string => JSON.stringify(value);

export interface Reproduction extends Pick<SearchOptions, 'nodeKind' | 'python'> {
  /** The value of `--engine`. Without it, the test chooses when it runs. */
  readonly engine?: SearchOptions['engine'] | undefined;
  readonly shape: RecordedShape;
  readonly trial: Pick<ReproductionTrial, 'faults' | 'causes' | 'replays' | 'outcome' | 'likeness' | 'checks'>;
  readonly replay?: Replay | undefined;
  /** The findings that the test expects of the lab. */
  readonly findings: readonly Finding[];
  readonly observeMs?: number | undefined;
  readonly application?: readonly ApplicationRun[];
}

const inAnyOrder = (names: readonly string[]): string => `expect.arrayContaining(${sourceOf(names)})`;

function testsOfApplication({ trial, findings, application = [] }: Reproduction) {
  // A replay returns its failures in a fixed order, but a fault may choose them at random.
  const isIntermittent = trial.faults.length > 0 && !findings.every(({ pattern }) => isSteadyPattern(pattern));
  return applicationTests(application, isIntermittent);
}

function renderTest(title: string, reproduction: Reproduction, ofApplication: ReturnType<typeof applicationTests>): string {
  const { trial, findings, observeMs, engine, nodeKind, python } = reproduction;
  const expectations = findings.map(withSuspects).map(({ id, suspects, specs: failedSpecs, pattern }) => {
    // Which specs meet an intermittent failure is chance.
    const isSteady = trial.checks?.includes(SPECS_CHECK) === true && isSteadyPattern(pattern);
    const suspectFields = Object.entries(suspects).map(([kind, names]) => `${sourceOf(kind)}: ${inAnyOrder(names)}`);
    const specsField = isSteady && failedSpecs !== undefined ? `\n    specs: ${inAnyOrder(failedSpecs)},` : '';
    return `  expect(findings).toContainEqual(
  expect.objectContaining({
    id: ${sourceOf(id)},
    suspects: { ${suspectFields.join(', ')} },${specsField}
  }),
);`;
  });
  const { needs, imports, option } = testEngine({ engine, nodeKind, python, faults: trial.faults });
  const importOfFs = ofApplication.files.length === 0 ? '' : "import { readFileSync } from 'node:fs';\n";
  return `// Written by \`aisbf-check reproduce\`. This test passes as long as the lab of ${LAB_FILE} shows the recorded failure.
${needs}
${importOfFs}import { ${['labFrom', ...imports, ...ofApplication.imports].toSorted().join(', ')} } from 'aisbf-check/lab/reproduce';
import { testWithLab } from 'aisbf-check/lab/vitest';
import { expect } from 'vitest';

const recorded = await labFrom(import.meta.dirname);
const test = testWithLab({ ...recorded, ${option}, nodeKind: '${nodeKind}' });

${ofApplication.source}test(${literal(title)}, async ({ lab }) => {
  const { findings } = await lab.diagnose(${sourceOf({ checks: trial.checks, observeMs }).replaceAll('\n', '\n  ')});
${expectations.map((lines) => lines.replaceAll('\n', '\n  ')).join('\n')}
});
`;
}

/** Returns the folder in which aisbf-check is installed. In a workspace it is above the working directory. */
function projectFolder(cwd: string): string {
  const installed = findUpSync(join('node_modules', 'aisbf-check'), { cwd, type: 'directory' });
  return installed === undefined ? cwd : resolve(installed, '../..');
}

/** Generates a Compose file that runs the whole lab in one container, so that the host needs no database and no access to its network. */
function renderCompose(folder: string, project: string): string {
  return `# The same lab in one container, for a machine without MariaDB and Redis. A rootless engine or Docker Desktop will do.
#
#   docker compose up -d && docker compose logs -f        # it is ready when the log names its cluster file
#   docker compose exec lab sh -c '. /tmp/aisbf-lab-*/lab.env && node_modules/.bin/aisbf-check diagnose'
#   docker compose down
services:
  lab:
    image: \${AISBF_CHECK_IMAGE_LAB:-node:26-bookworm}
    init: true
    working_dir: /project
    volumes: [${literal(`${relative(folder, project) || '.'}:/project:ro`)}]
    command:
      - sh
      - -c
      - |
        command -v mariadbd >/dev/null && command -v redis-server >/dev/null ||
          { apt-get update -q && apt-get install -q -y --no-install-recommends mariadb-server redis-server; } &&
          exec node_modules/.bin/aisbf-check lab --engine native --from ${literal(relative(project, folder) || '.')}
`;
}

/** The diagnosis of a replay is about the lab. It may name a component that is healthy in the cluster. */
const REPLAY_TEXTS = {
  title: 'The recorded responses give the recorded failures',
  firstCheck: 'See what `aisbf-check judge` says about the record. The findings of this lab may name other components.',
};

const SIMILAR_TITLE = 'A fault gives failures that are similar to the recorded ones';

function describeCause(trial: Reproduction['trial']): string {
  if (trial.replays) return 'Recorded responses show the symptom. The cause is not known.';
  const similar = similarFaults(trial);
  if (similar.length === 0) return 'This is one cause that gives these failures.';
  return `The cause is ${howWellKnown(trial)}: with ${similar.join(', ')} the lab has similar failures, which does not prove a cause.`;
}

function renderReadme({ title, firstCheck }: Pick<Finding, 'title' | 'firstCheck'>, { trial, shape: { madeUp } }: Reproduction): string {
  return `# ${title}

A lab that fails as a recorded cluster did, with ${trialName(trial)}. It shows ${describeMatch(trial)}.
${describeCause(trial)}

    npx --no-install aisbf-check lab --from . -- aisbf-check diagnose    # shows it
    npx --no-install aisbf-check lab --from .                            # starts it and keeps it up
    ${testCommand('repro.test.ts')}                             # green as long as the failure is there
    docker compose up -d                                                 # the same in a container: see compose.yaml

It needs \`vitest\`, and aisbf-check with its lab (\`aisbf-check explain install\`). To see a healthy cluster of this shape, empty \`faults\` and remove any \`replay\` and \`nodeRoutes\` in \`${LAB_FILE}\`.

First check on the real cluster: ${firstCheck}
${madeUp.length === 0 ? '' : `\n${madeUp.join(' ')}\n`}`;
}

export function labFileOf({ shape, trial, replay }: Pick<Reproduction, 'shape' | 'trial' | 'replay'>): LabFile {
  const { spec, undeclared, upstreamHeader, script = [] } = shape;
  return {
    version: 1,
    toolVersion: installedVersion(),
    faults: [...trial.faults],
    upstreamHeader,
    undeclared: [...undeclared],
    spec,
    ...(script.length > 0 && { script: [...script] }),
    ...(replay && { replay }),
  };
}

/** No written file contains an address or a secret of the recorded cluster. */
export async function writeReproduction(folder: string, reproduction: Reproduction): Promise<void> {
  const { trial, findings } = reproduction;
  const [first] = findings;
  if (first === undefined) return;
  const texts = trial.replays ? REPLAY_TEXTS : similarFaults(trial).length > 0 ? { ...REPLAY_TEXTS, title: SIMILAR_TITLE } : first;
  await mkdir(folder, { recursive: true });
  const ofApplication = testsOfApplication(reproduction);
  for (const { name, text } of ofApplication.files) await writeNewFile(join(folder, name), text);
  await writeNewFile(join(folder, LAB_FILE), `${stringifyWithReferences(labFileOf(reproduction), ofApplication.files)}\n`);
  await writeTest(join(folder, 'repro.test.ts'), renderTest(texts.title, reproduction, ofApplication));
  await writeNewFile(join(folder, 'compose.yaml'), renderCompose(folder, projectFolder(process.cwd())));
  await writeNewFile(join(folder, 'README.md'), renderReadme(texts, reproduction));
}
