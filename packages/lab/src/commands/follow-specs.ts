import { rename, stat, writeFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { loadClusterWithoutSecrets, testFilesOf } from 'aisbf-check/runs';
import { isEqual, noop, pick } from 'es-toolkit';
import { loadExpectedReplies } from '../components/providers/expected-replies.js';
import { clearCachesUnlessFaulty } from '../faults/helpers/delete-redis-keys.js';
import type { Lab } from '../model/lab.js';
import { labShapeFromClusterFile } from '../team-files/cluster-file/declared-shape.js';
import { expectedResponses } from '../team-files/cluster-file/expected-responses.js';
import { labClusterText, type UserClusterFile } from '../team-files/cluster-file/lab-cluster-file.js';
import type { LabOrigin } from './lab-origin.js';

/** The new replies must be ready before a test runner in watch mode sends its first chat. */
const POLL_MS = 100;

interface FollowOptions {
  /** The path of the lab's copy of the cluster file. */
  readonly copy: string;
  readonly origin: LabOrigin;
  readonly log: (line: string) => void;
}

/** Polling, unlike `fs.watch`, finds every new file that a glob matches, and works on mounted folders. */
async function changeTimesOf(path: string, referenced: ReadonlySet<string>): Promise<ReadonlyMap<string, number | undefined>> {
  const { files = [] } = (await testFilesOf(path).catch(noop)) ?? {};
  const withTime = async (file: string) => [file, (await stat(file).catch(noop))?.ctimeMs] as const;
  return new Map(await Promise.all([path, ...files, ...referenced].map(withTime)));
}

/** Returns what only a new lab can change. With `--config`, the providers and rotations do not depend on the specs. */
function fixedPartsOf({ cluster }: UserClusterFile, lab: Lab): object {
  const { spec } = labShapeFromClusterFile(cluster);
  const madeUp = lab.spec.config === undefined ? (['providers', 'rotations', 'autoselects'] as const) : [];
  return pick(spec, ['nodes', 'identities', 'routes', ...madeUp]);
}

/** Derives the providers' replies again whenever the cluster file, a spec file or a file that a spec names is saved. */
export function followSpecs(lab: Lab, first: UserClusterFile, { copy, origin, log }: FollowOptions): AsyncDisposable {
  const { path } = first;
  const stopped = new AbortController();
  const referenced = new Set<string>();
  let current = first;

  async function update(): Promise<void> {
    // The command reports the mistakes of a broken file itself. Until they are corrected, the old replies stay.
    const loaded = await loadClusterWithoutSecrets(path, (file) => referenced.add(file)).catch(noop);
    if (loaded === undefined || isEqual(loaded.cluster, current.cluster)) return;
    current = { ...loaded, path };
    await loadExpectedReplies(lab, expectedResponses(current.cluster));
    await writeFile(`${copy}.new`, labClusterText(lab, current, { origin }), { mode: 0o600 });
    await rename(`${copy}.new`, copy);
    await clearCachesUnlessFaulty(lab);
    if (isEqual(fixedPartsOf(current, lab), fixedPartsOf(first, lab))) return;
    log('Your files now need other nodes, users or routes than this lab has. Please start the lab again.');
  }

  async function poll(): Promise<void> {
    let known: unknown;
    while (!stopped.signal.aborted) {
      const changeTimes = await changeTimesOf(path, referenced);
      if (!isEqual(changeTimes, known)) {
        await update().catch((error: unknown) => log(`Failed to follow your specs: ${String(error)}. Please start the lab again.`));
      }
      known = changeTimes;
      await sleep(POLL_MS, undefined, { signal: stopped.signal }).catch(noop);
    }
  }

  const polling = poll();
  return {
    async [Symbol.asyncDispose]() {
      stopped.abort();
      await polling;
    },
  };
}
