export type { ClientOptions } from 'fake-aisbf';
export type { Behaviour, ScriptRule } from 'fake-aisbf/upstreams';
export type { DiagnoseOptions, Diagnosis, LabFinding } from './api/diagnosis.js';
export { defineFault, type Fault } from './faults/define-fault.js';
export type { FaultContext, FaultDefinition, FaultEvidence } from './faults/fault-definition.js';
export type { FaultId } from './faults/fault-id.js';
export type { Expected, InjectedFault, Lab, Proof, TargetOptions } from './lab.js';
export type { LabOptions } from './lab-options.js';
export { startLab } from './start-lab.js';
