import { seededRandom } from '../../packages/lab/src/spec/seeded-random.js';
import { takesAllCases } from './sample.js';

interface Group {
  /** The drawn files of the group cost at most this many seconds together. */
  readonly budgetSeconds: number;
  /** The usual duration of each file below `tests`, in seconds, on 2 slow cores. `npm test` ends with the slowest files. */
  readonly files: Readonly<Record<string, number>>;
}

/** Test files that run as a sample, to keep `.ci/run` within its time. All other files always run. */
export const HEAVY_FILES: Readonly<Record<string, Group>> = {
  catalogue: {
    budgetSeconds: 200,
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
  containers: {
    budgetSeconds: 200,
    files: {
      'lab/containers/choices': 70,
      'lab/containers/cleanup': 95,
      'lab/containers/exited-node': 35,
      'lab/containers/faults': 160,
      'lab/containers/grants': 50,
      'lab/containers/healthy': 80,
      'lab/containers/image': 40,
      'lab/containers/rootless': 150,
    },
  },
  labs: {
    budgetSeconds: 360,
    files: {
      'probe/bad-targets/every-check': 155,
      'cli/first-finding': 40,
      'cli/input-limits': 80,
      'cli/reports': 70,
      'diagnosis/corpus/first-finding': 270,
      'docs/shown-commands': 205,
      'docs/mutants/mutants': 60,
      'docs/examples/cluster': 100,
      'integrations/github/action': 110,
      'probe/grants': 105,
      'contract/outages': 70,
      'lab/command': 75,
      'lab/reproduce-specs': 60,
      'lab/init': 45,
      'lab/init-files': 100,
      'integrations/nightly/fleet': 40,
      'package/install/from-git': 50,
      'integrations/reports/allure-pages': 40,
      'diagnosis/clusters/auto-contract': 40,
      'diagnosis/clusters/database-causes': 45,
      'diagnosis/clusters/declarations': 45,
      'diagnosis/clusters/repeated-chats': 50,
      'diagnosis/clusters/silent-models': 50,
      'diagnosis/clusters/vantage-points': 110,
    },
  },
  released: {
    budgetSeconds: 185,
    files: {
      'lab/released/in-containers': 85,
      'lab/released/faults': 180,
      'lab/released/start': 50,
      'lab/released/upgrade': 160,
    },
  },
  endToEnd: {
    budgetSeconds: 205,
    files: {
      'package/new-user/new-user': 205,
      'package/install/pack': 100,
      'diagnosis/faults/healthy': 55,
      'lab/healthy': 40,
      'cli/run': 65,
      'cli/proxy': 40,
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
