import { existsSync, statSync } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { messageOf } from '../../model/message-of.js';
import { docsFolder } from '../../model/package-info.js';
import { runnable } from '../../model/runnable.js';
import { UsageError } from '../../run/exit-codes.js';
import { filesOfEntry } from '../../specs/file/find-spec-files.js';
import { looksLikeSpecFile } from '../../specs/file/unnamed-files.js';
import { shortPath } from '../output/short-path.js';
import type { Io } from '../process/io.js';
import type { InitAnswers } from './answers.js';
import { callerOf } from './cluster-text.js';
import { relativeSchemaPath } from './schema-path.js';

/** The second is a fallback, because a project may use `specs/` for other files. */
const SPEC_FOLDERS = ['specs/', 'aisbf-specs/'];

const specCandidatesIn = (folder: string): readonly string[] => filesOfEntry('.', folder);

async function holdsOnlySpecs(folder: string): Promise<boolean> {
  if (!existsSync(folder)) return true;
  if (!statSync(folder).isDirectory()) return false;
  const isSpecByFile = await Promise.all(specCandidatesIn(folder).map(looksLikeSpecFile));
  return isSpecByFile.every(Boolean);
}

/** Returns undefined if no folder is free, or the file is a device such as /dev/stdout. */
export async function specsFolderFor(clusterFile: string): Promise<string | undefined> {
  if (existsSync(clusterFile) && !statSync(clusterFile).isFile()) return undefined;
  for (const folder of SPEC_FOLDERS) if (await holdsOnlySpecs(join(dirname(clusterFile), folder))) return folder;
  return undefined;
}

/** Only its first spec is active. That spec needs no token, so it passes on every healthy cluster. */
function firstSpecText(answers: InitAnswers, schema: string): string {
  const [model = 'autoselect/chat-default'] = answers.routes;
  return `# yaml-language-server: $schema=${schema}
# What your applications expect of the cluster. Each spec is one test on each node. \`aisbf-check explain specs\` has recipes.
- name: the node serves its index
  on: nodes
  request: GET /

# A chat needs --allow spends.
# - name: the model knows the capital of France
#   as: ${JSON.stringify(callerOf(model, answers) ?? 'ops')}
#   chat: { model: ${JSON.stringify(model)}, prompt: Name the capital of France. }
#   expect: { content: { contains: Paris }, maxLatencyMs: 5000 }
`;
}

async function writeNewFile(path: string, text: string, io: Io): Promise<void> {
  try {
    await mkdir(dirname(path), { recursive: true });
    await writeFile(path, text, { flag: 'wx' });
  } catch (cause) {
    throw new UsageError(`Failed to write ${shortPath(path, io.cwd)}: ${messageOf(cause)}. Please make its folder writable.`, { cause });
  }
}

export async function writeFirstSpec(folder: string, answers: InitAnswers, io: Io): Promise<void> {
  if (specCandidatesIn(folder).length > 0) return;
  const path = join(folder, 'cluster.yaml');
  await writeNewFile(path, runnable(firstSpecText(answers, relativeSchemaPath(folder, 'specs'))), io);
  io.stderr.write(`Wrote ${shortPath(path, io.cwd)}, with a first spec.\n`);
}

const EXAMPLE_ROUTE_LINE = /^ {2}- \{ route: .*$/m;

/** Copies the ready-made specs for the user's routes. They cost tokens, so no run reads the copy until the user renames it. */
export async function offerApplicationSpecs(folder: string, answers: InitAnswers, io: Io): Promise<void> {
  const routeLines = answers.routes.flatMap((route) => {
    const caller = callerOf(route, answers);
    return caller === undefined ? [] : `  - { route: ${JSON.stringify(route)}, caller: ${JSON.stringify(caller)}, words: *words }`;
  });
  const activePath = join(folder, 'applications.yaml');
  const path = `${activePath}.example`;
  if (routeLines.length === 0 || existsSync(activePath) || existsSync(path)) return;
  const example = await readFile(join(docsFolder(), '..', 'examples', 'specs', 'applications.yaml'), 'utf8');
  await writeNewFile(
    path,
    example.replace(EXAMPLE_ROUTE_LINE, () => routeLines.join('\n')),
    io,
  );
  io.stderr.write(
    `Wrote ${shortPath(path, io.cwd)}: specs for system messages, long prompts, tools and more. Remove .example to run them (about 6,000 tokens for each route and node).\n`,
  );
}
