export type { ClientOptions } from 'fake-aisbf';
export type { Behaviour, ScriptRule } from 'fake-aisbf/upstreams';
export { startLab } from './api/start-lab.js';
export { defineFault, type Fault } from './faults/define-fault.js';
export type { FaultContext, FaultDefinition, FaultEvidence } from './faults/fault-definition.js';
export type { FaultId } from './faults/fault-id.js';
export type { DiagnoseOptions, Diagnosis, LabFinding } from './model/diagnosis.js';
export type { Expected, InjectedFault, InjectOptions, Lab, Proof, TargetOptions } from './model/lab.js';
export type { LabOptions } from './model/lab-options.js';
