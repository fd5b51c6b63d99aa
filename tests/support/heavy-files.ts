import { seededRandom } from '../../packages/lab/src/spec/seeded-random.js';
import { takesAllCases } from './sample.js';

interface Group {
  /** The drawn files of the group cost at most this many seconds together. */
  readonly budgetSeconds: number;
  /** The usual duration of each file below `tests`, in seconds, on 2 slow cores. `npm test` ends with the slowest files. */
  readonly files: Readonly<Record<string, number>>;
}

/** Catalogues of faults, records and inputs. They run as a sample, to keep `.ci/run` within its time. A user's path never belongs here. */
export const HEAVY_FILES: Readonly<Record<string, Group>> = {
  nativeFaults: {
    budgetSeconds: 150,
    files: {
      'diagnosis/faults/similar-faults': 150,
      'diagnosis/faults/closed-loop': 80,
      'diagnosis/faults/inject-and-revert-playbook': 45,
      'diagnosis/faults/faults-1': 85,
      'diagnosis/faults/faults-2': 55,
      'diagnosis/faults/slow-faults': 50,
      'diagnosis/faults/from-the-shell': 70,
      'diagnosis/faults/invented': 60,
      'diagnosis/faults/nights': 145,
      'diagnosis/faults/reproduce-elsewhere': 140,
      'diagnosis/faults/score': 100,
      'diagnosis/faults/variations': 75,
    },
  },
  others: {
    budgetSeconds: 270,
    files: {
      'contract/fake-node/quirks': 40,
      'contract/fake-node/stores': 40,
      'diagnosis/clusters/database-causes': 45,
      'diagnosis/clusters/repeated-chats': 45,
      'diagnosis/clusters/silent-models': 25,
      'diagnosis/faults/healthy': 65,
      'docs/mutants/mutants': 55,
      'lab/drill-cells': 35,
      'lab/containers/choices': 70,
      'lab/containers/faults': 160,
      'probe/bad-targets/every-check': 155,
      'diagnosis/corpus/first-finding': 270,
      'lab/init-files': 100,
      'package/install/peer-versions': 90,
      // Released nodes have the machine to themselves, so a second of theirs counts three times.
      'lab/released/config-files': 135,
      'lab/released/faults': 270,
      'lab/released/upgrade': 270,
    },
  },
};

export const pathOf = (file: string): string => `tests/${file}.test.ts`;

/** Returns the paths of the heavy files that a run with this seed does not take. A nightly run takes all of them. */
export function heavyFilesNotDrawn(seed: number): readonly string[] {
  if (takesAllCases()) return [];
  const random = seededRandom(seed);
  return Object.values(HEAVY_FILES).flatMap(({ budgetSeconds, files }) => {
    // The files take turns at going first. By chance alone, a long file would rarely fit into the budget.
    const shuffled = Object.entries(files)
      .map(([file, seconds], index, all) => ({ file, seconds, order: index === seed % all.length ? -1 : random() }))
      .toSorted((left, right) => left.order - right.order);
    const notDrawn: string[] = [];
    let secondsLeft = budgetSeconds;
    for (const { file, seconds } of shuffled) {
      if (seconds <= secondsLeft) secondsLeft -= seconds;
      else notDrawn.push(pathOf(file));
    }
    return notDrawn.toSorted();
  });
}
