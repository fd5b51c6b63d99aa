import { difference } from 'es-toolkit';
import type { TestSpecification, Vitest, VitestPluginContext } from 'vitest/node';
import type { FileSelection, SelectedFile } from './protocol.js';

/** Tracks which spec files Vitest is about to run. A `TestSpecification` is Vitest's description of a test file, and no spec. */
export class SelectedFiles {
  announced: readonly TestSpecification[] = [];
  readonly #ofOtherShards: TestSpecification[] = [];

  constructor(
    readonly context: VitestPluginContext,
    readonly specFiles: ReadonlySet<string>,
  ) {
    const { shard, sequence } = context.vitest.config;
    if (shard === undefined) return;
    const ofOtherShards = this.#ofOtherShards;
    // Vitest 5 splits the files before it announces them, and earlier versions afterwards. Only the sequencer sees both sides in all versions.
    sequence.sequencer = class extends sequence.sequencer {
      constructor(vitest: Vitest) {
        super(vitest);
        const split = this.shard.bind(this);
        this.shard = async (files) => {
          const inShard = await split([...files]);
          ofOtherShards.push(...difference(files, inShard));
          return inShard;
        };
      }
    };
  }

  current(): FileSelection {
    return {
      files: this.#specFilesOf(difference(this.announced, this.#ofOtherShards)),
      filesOfOtherShards: this.#specFilesOf(this.#ofOtherShards),
      nameSeparator: Number.parseInt(this.context.vitest.version, 10) >= 5 ? ' > ' : ' ',
    };
  }

  #specFilesOf(specifications: readonly TestSpecification[]): readonly SelectedFile[] {
    const { project } = this.context;
    return specifications
      .filter((specification) => specification.project === project && this.specFiles.has(specification.moduleId))
      .map(({ moduleId, testNamePattern, testLines }) => ({
        file: moduleId,
        namePattern: testNamePattern ?? project.serializedConfig.testNamePattern,
        lines: testLines,
      }));
  }
}
