/** The fields of a test case from which reports name one test of a spec. A spec is a test that the user wrote in YAML. */
interface NamedTest {
  readonly node?: string | undefined;
  /** It is `balancer` if the test went through the balancer, and `direct` otherwise. */
  readonly entry?: string | undefined;
  /** The name of the token that the test used. */
  readonly identity?: string | undefined;
  /** The name of the spec. */
  readonly part?: string | undefined;
  /** The name of the machine that sent the probes. */
  readonly vantage?: string | undefined;
}

/** Describes where and as whom a test ran, such as `on aisbf-1 as shop`. Returns an empty string for a spec that only reads MySQL or Redis. */
export function targetText({ node, entry, identity, vantage }: NamedTest): string {
  const target = entry === 'balancer' ? 'the balancer' : node;
  return [target && `on ${target}`, identity && `as ${identity}`, vantage && `from ${vantage}`].filter(Boolean).join(' ');
}

/** Returns a name such as `login works > on aisbf-1 as shop`. Reports show it in place of the test case id, which is percent-encoded. */
export const specTestName = (testCase: NamedTest): string => [testCase.part, targetText(testCase)].filter(Boolean).join(' > ');
