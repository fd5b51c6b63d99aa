import type { Cluster } from '../cluster-file/cluster.js';
import { SPECS_CHECK, type Spec, type SpecStep } from '../model/spec.js';
import type { TestCase } from '../model/test-case.js';

/** The check `streaming` has one such test case for each target, if a spec streams. */
export const SPEC_STREAMS = { check: 'streaming', part: SPECS_CHECK } as const;

export const testsSpecStreams = ({ check, part }: TestCase): boolean => check === SPEC_STREAMS.check && part === SPEC_STREAMS.part;

const isStreamedChat = ({ action }: SpecStep): boolean => action.kind === 'chat' && action.fields['stream'] === true;

export const streamingSpecs = ({ specs = [] }: Cluster): readonly Spec[] =>
  specs.filter(({ skip, steps }) => skip === undefined && steps.some(isStreamedChat));
