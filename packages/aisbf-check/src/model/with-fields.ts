/**
 * Returns `{ ...object, ...fields }`. V8 gives each result of such a spread a hidden class of its own, which costs memory and slows every
 * later read. So use this function for the objects that a run keeps for each test case.
 */
export const withFields = <T extends object, const Fields extends object>(object: T, fields: Fields): T & Fields =>
  Object.assign({}, object, fields);
