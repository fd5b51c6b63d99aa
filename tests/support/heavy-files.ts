import { seededRandom } from '../../packages/lab/src/spec/seeded-random.js';
import { isWhole } from './drawn.js';

interface Group {
  /** The drawn files of the group cost at most this many seconds together. */
  readonly budgetSeconds: number;
  /** The usual duration of each file below `tests`, in seconds, on 2 slow cores. `npm test` ends with the slowest files. */
  readonly files: Readonly<Record<string, number>>;
}

/** Test files that run as a sample, to keep `.ci/run` within its time. All other files always run. */
export const HEAVY_FILES: Readonly<Record<string, Group>> = {
  catalogue: {
    budgetSeconds: 260,
    files: {
      'fault-catalogue/alike': 150,
      'fault-catalogue/closed-loop': 80,
      'fault-catalogue/comes-and-goes-playbook': 45,
      'fault-catalogue/faults-1': 85,
      'fault-catalogue/faults-2': 55,
      'fault-catalogue/faults-waited-for': 50,
      'fault-catalogue/from-the-shell': 70,
      'fault-catalogue/invented': 60,
      'fault-catalogue/nights': 145,
      'fault-catalogue/reproduce-elsewhere': 140,
      'fault-catalogue/score': 100,
      'fault-catalogue/variations': 75,
    },
  },
  containers: {
    budgetSeconds: 200,
    files: {
      'docker/choices': 70,
      'docker/cleanup': 95,
      'docker/ended': 35,
      'docker/faults': 160,
      'docker/grants': 50,
      'docker/healthy': 80,
      'docker/image': 40,
      'docker/rootless': 50,
    },
  },
  labs: {
    budgetSeconds: 520,
    files: {
      'bad-targets/bad-targets': 155,
      'cli/first': 40,
      'cli/input-limits': 80,
      'cli/reports': 70,
      'corpus/first-word': 270,
      'docs/shown-commands': 205,
      'examples/cluster': 100,
      'github/action': 110,
      'grants/native': 105,
      'lab/command': 75,
      'lab/init': 45,
      'lab/init-files': 100,
      'nightly/fleet': 40,
      'pack/from-git': 50,
      'report/allure-pages': 40,
      'scenarios/auto-contract': 40,
      'scenarios/database-causes': 45,
      'scenarios/declarations': 45,
      'scenarios/repeated-chats': 50,
      'scenarios/silent-models': 50,
      'scenarios/vantage-points': 110,
    },
  },
  released: {
    budgetSeconds: 185,
    files: {
      'real-in-containers/containers': 85,
      'real/faults': 180,
      'real/start': 50,
      'real/upgrade': 160,
    },
  },
};

export const pathOf = (file: string): string => `tests/${file}.test.ts`;

/** Returns the paths of the heavy files that a run with this seed does not take. A nightly run takes all of them. */
export function heavyFilesNotDrawn(seed: number): readonly string[] {
  if (isWhole()) return [];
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
