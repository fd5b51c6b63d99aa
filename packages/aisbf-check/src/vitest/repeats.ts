export const REPEATS_WARNING =
  'specs are sent once, whatever Vitest\'s option repeats says, because each repeat would bill every chat again. To repeat a spec, give it "passes: 5 of 5".';

export const hasRepeats = (config: { readonly repeats?: number | undefined } | undefined): boolean => (config?.repeats ?? 0) > 0;
