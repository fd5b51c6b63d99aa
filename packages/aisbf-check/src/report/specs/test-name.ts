/** The fields of a test case that name the test of a spec. */
type NamedTest = { readonly [Field in 'node' | 'entry' | 'identity' | 'part' | 'vantage']?: string | undefined };

/** Where and as whom a test of a spec ran: `on aisbf-1 as shop`. It is empty for a spec that only reads the stores. */
export function targetText({ node, entry, identity, vantage }: NamedTest): string {
  const target = entry === 'balancer' ? 'the balancer' : node;
  return [target && `on ${target}`, identity && `as ${identity}`, vantage && `from ${vantage}`].filter(Boolean).join(' ');
}

/** `the bot answers > on aisbf-1 as shop`. People read this in place of the test case id, in which the name is percent-encoded. */
export const specTestName = (testCase: NamedTest): string => [testCase.part, targetText(testCase)].filter(Boolean).join(' > ');
