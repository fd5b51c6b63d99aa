// Tests import the package through this module, because only modules in this folder can resolve it.
export { default as S3rver } from 's3rver';
