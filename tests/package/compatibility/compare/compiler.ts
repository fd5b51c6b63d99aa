// TypeScript 7 has no interface for programs. API Extractor, which stores the surfaces, comes with a version that has one.
export { default as ts } from '../../../../node_modules/@microsoft/api-extractor/node_modules/typescript/lib/typescript.js';
