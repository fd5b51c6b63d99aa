import { mkdir, writeFile } from 'node:fs/promises';
import { join, relative, resolve } from 'node:path';
import process from 'node:process';
import { inspect } from 'node:util';
import { allChecks, type Document, type Finding } from 'aisbf-check';
import { findUpSync } from 'find-up-simple';
import { withSuspects } from '../api/diagnose.js';
import type { LabSpec } from '../spec/spec.js';
import { LAB_FILE, type LabFile } from './lab-file.js';
import type { RecordedShape } from './recorded-shape.js';
import { trialName } from './result-text.js';
import { SPECS_CHECK } from './spec-failures.js';
import type { ReproductionTrial } from './trial.js';

const literal = (value: unknown): string => JSON.stringify(value);

function renderTest(finding: Finding, trial: ReproductionTrial, { specs }: LabSpec, checks: readonly string[] = []): string {
  const { id, title, suspects } = withSuspects(finding);
  // The recorded run may have included custom checks of the user. The lab has only the built-in checks.
  const builtIn = checks.filter((name) => allChecks.some((check) => check.id === name));
  const source = inspect(specs, { depth: null, maxArrayLength: null, maxStringLength: null, breakLength: 120 });
  const failedSpecs = builtIn.length === 0 || builtIn.includes(SPECS_CHECK) ? finding.specs : undefined;
  return `// ${trialName(trial)}, as \`aisbf-check reproduce\` found it. ${LAB_FILE} holds the cluster and the fault.
import { labFrom } from 'aisbf-check/lab/reproduce';
import { testWithLab } from 'aisbf-check/lab/vitest';
import { expect } from 'vitest';
${specs === undefined ? '' : `\nconst specs = ${source};\n`}
const test = testWithLab(await labFrom(import.meta.dirname${specs === undefined ? '' : ', specs'}));

test(${literal(title)}, async ({ lab }) => {
  const { findings } = await lab.diagnose(${builtIn.length === 0 ? '' : `{ checks: ${literal(builtIn)} }`});
  expect(findings).toContainEqual(expect.objectContaining(${literal({ id, suspects, specs: specs && failedSpecs })}));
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
    image: \${AISBF_CHECK_IMAGE_LAB:-node:22-bookworm}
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

function renderReadme({ title, firstCheck }: Finding, trial: ReproductionTrial, { madeUp }: RecordedShape): string {
  const { likeness } = trial;
  return `# ${title}

A lab that fails as a recorded cluster did: ${trialName(trial)}. It has ${likeness.same} of ${likeness.of} failures of the record.

    npx --no-install aisbf-check lab --from . -- aisbf-check diagnose    # shows it
    npx --no-install aisbf-check lab --from .                            # starts it and keeps it up
    npx vitest run repro.test.ts                                         # green as long as the fault is there
    docker compose up -d                                                 # the same in a container: see compose.yaml

It needs \`vitest\`, and aisbf-check with its lab (\`aisbf-check explain install\`). To see a healthy cluster of this shape, remove the fault and any \`nodeRoutes\` from \`${LAB_FILE}\`.

First check on the real cluster: ${firstCheck}
${madeUp.length === 0 ? '' : `\nNot in the record, so the lab's defaults apply: ${madeUp.join('; ')}.\n`}`;
}

/** No written file contains an address or a secret of the recorded cluster. Without `checks`, the test runs all. */
export async function writeReproduction(
  folder: string,
  shape: RecordedShape,
  trial: ReproductionTrial,
  { findings }: Pick<Document, 'findings'>,
  checks?: readonly string[],
): Promise<void> {
  const [first] = findings;
  if (first === undefined) return;
  const { spec, undeclared, upstreamHeader, script = [] } = shape;
  const lab: LabFile = {
    version: 1,
    faults: [...trial.faults],
    upstreamHeader,
    undeclared: [...undeclared],
    spec,
    ...(script.length > 0 && { script: [...script] }),
  };
  await mkdir(folder, { recursive: true });
  await writeFile(join(folder, LAB_FILE), `${JSON.stringify(lab, null, 2)}\n`);
  await writeFile(join(folder, 'repro.test.ts'), renderTest(first, trial, spec, checks));
  await writeFile(join(folder, 'compose.yaml'), renderCompose(folder, projectFolder(process.cwd())));
  await writeFile(join(folder, 'README.md'), renderReadme(first, trial, shape));
}
