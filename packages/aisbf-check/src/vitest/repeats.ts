export const REPEATS_WARNING =
  'specs are sent once, whatever Vitest\'s option repeats says, because each repeat would bill every chat again. To repeat a spec, give it "passes: 5 of 5".';

/** Vitest 5 has this option in its configuration, and earlier versions only on a test. */
export const hasRepeats = (config: object | undefined): boolean => config !== undefined && Number(Reflect.get(config, 'repeats')) > 0;
