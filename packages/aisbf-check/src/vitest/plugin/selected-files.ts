import { difference, sortBy } from 'es-toolkit';
import type { TestSpecification, Vitest, VitestPluginContext } from 'vitest/node';
import type { FileSelection, SelectedFile } from './protocol.js';

/** The id of a test is that of its file, `_` and its position. */
const positionOf = (testId: string): number => Number(testId.split('_').at(-1));

/** Tracks which spec files Vitest is about to run. A `TestSpecification` is Vitest's description of a test file, and no spec. */
export class SelectedFiles {
  announced: readonly TestSpecification[] = [];
  readonly #saved = new Set<TestSpecification>();
  readonly #ofOtherShards: TestSpecification[] = [];

  constructor(
    readonly context: VitestPluginContext,
    readonly specFiles: ReadonlySet<string>,
    readFilesWithChats: () => Promise<ReadonlySet<string>>,
  ) {
    // Vitest calls this filter after a change of a file, and not for a key or a button.
    context.vitest.onFilterWatchedSpecification((specification) => {
      this.#saved.add(specification);
      return true;
    });
    const { shard, sequence } = context.vitest.config;
    if (shard === undefined) return;
    const ofOtherShards = this.#ofOtherShards;
    // Vitest announces only the files of this shard, so only the sequencer sees those of the others.
    sequence.sequencer = class extends sequence.sequencer {
      constructor(vitest: Vitest) {
        super(vitest);
        const split = this.shard.bind(this);
        this.shard = async (files) => {
          // Each shard's guard sees only its own failures, so one shard gets all files that send chats.
          const withChats = await readFilesWithChats();
          const together = files.filter(({ project, moduleId }) => project === context.project && withChats.has(moduleId));
          const [leader, ...followers] = sortBy(together, ['moduleId']);
          const share = await split(difference(files, followers));
          const inShard = leader !== undefined && share.includes(leader) ? [...share, ...followers] : share;
          if (inShard.length === 0 && followers.length > 0) vitest.config.passWithNoTests = true;
          ofOtherShards.push(...difference(files, inShard));
          return inShard;
        };
      }
    };
  }

  clear(): void {
    this.announced = [];
    this.#saved.clear();
  }

  current(): FileSelection {
    return {
      files: this.#specFilesOf(this.announced),
      filesOfOtherShards: this.#specFilesOf(this.#ofOtherShards),
    };
  }

  #specFilesOf(specifications: readonly TestSpecification[]): readonly SelectedFile[] {
    const { project } = this.context;
    return specifications
      .filter((specification) => specification.project === project && this.specFiles.has(specification.moduleId))
      .map((specification) => ({
        file: specification.moduleId,
        namePattern: specification.testNamePattern ?? project.serializedConfig.testNamePattern,
        lines: specification.testLines,
        positions: specification.testIds?.map(positionOf),
        isSaved: this.#saved.has(specification) || undefined,
      }));
  }
}
