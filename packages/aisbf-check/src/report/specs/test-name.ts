interface NamedTest {
  readonly node?: string | undefined;
  readonly entry?: string | undefined;
  readonly identity?: string | undefined;
  /** The name of the spec. */
  readonly part?: string | undefined;
  readonly vantage?: string | undefined;
}

/** Describes where and as whom a test ran, such as `on aisbf-1 as shop`. Returns an empty string for a spec that only reads MySQL or Redis. */
export function targetText({ node, entry, identity, vantage }: NamedTest): string {
  const target = entry === 'balancer' ? 'the balancer' : node;
  return [target && `on ${target}`, identity && `as ${identity}`, vantage && `from ${vantage}`].filter(Boolean).join(' ');
}

export const specTestName = (testCase: NamedTest): string => [testCase.part, targetText(testCase)].filter(Boolean).join(' > ');
