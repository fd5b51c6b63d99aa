/** The fields of a test case that name the test of a spec. `part` holds the name of the spec. */
type NamedTest = { readonly [Field in 'node' | 'entry' | 'identity' | 'part' | 'vantage']?: string | undefined };

/** Describes where and as whom a test ran, such as `on aisbf-1 as shop`. Returns an empty string for a spec that only reads the stores. */
export function targetText({ node, entry, identity, vantage }: NamedTest): string {
  const target = entry === 'balancer' ? 'the balancer' : node;
  return [target && `on ${target}`, identity && `as ${identity}`, vantage && `from ${vantage}`].filter(Boolean).join(' ');
}

/** Returns a name such as `the bot answers > on aisbf-1 as shop`. Reports show it in place of the test case id, which is percent-encoded. */
export const specTestName = (testCase: NamedTest): string => [testCase.part, targetText(testCase)].filter(Boolean).join(' > ');
