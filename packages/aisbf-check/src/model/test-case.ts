/** The part of the system that a check or a finding is about. */
export type Layer = 'balancer' | 'node' | 'database' | 'cache' | 'auth' | 'provider' | 'route' | 'network';
export type Severity = 'critical' | 'error' | 'warning';

/** One check, applied to one combination of node, identity and route. Each test case gets one result. Fields that do not apply are absent. */
export interface TestCase {
  readonly check: string;
  readonly node?: string;
  readonly identity?: string;
  readonly route?: string;
  /** Whether requests go directly to the node or through the balancer. */
  readonly entry?: 'direct' | 'balancer';
  /** A subdivision that the check defines, such as `read` or `write`. */
  readonly part?: string;
  /** The location that the probes were sent from, in a record that was merged from several locations. */
  readonly vantage?: string;
}
