// TypeScript 7 has no compiler API. API Extractor, which stores the public types, bundles a version that has one.
export { default as ts } from '../../../../node_modules/@microsoft/api-extractor/node_modules/typescript/lib/typescript.js';
