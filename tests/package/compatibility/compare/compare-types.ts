import { uniq } from 'es-toolkit';
import { ts } from './compiler.js';
import { isAnything, isForeign, isNever, isOfOneKind, isParameter, isReference, isUnknown, membersOf, propertiesOf } from './type-kinds.js';

/** `read` means that users get the value from us, and `filled` means that they create it for us. */
type Direction = 'read' | 'filled';

const opposite = (direction: Direction): Direction => (direction === 'read' ? 'filled' : 'read');

/** Users get these types from us and pass them back, but never create them, so a new field breaks nothing. */
const HANDED_BACK =
  /^(Assessment|CheckContext|Cluster|CommandKit|Contract|Document|Fault|Finding|Io|JudgedCell|Lab|LabNode|LabSpec|Observation|Responses|RunRecord|RunView|Secret|Seen|Site|Style)(_\d+)?$/;

/**
 * Finds the changes to a type that would break a program written against its released version. Additions are compatible: a new
 * result field, a new option, or a new value in a union of literals.
 */
export class TypeComparison {
  readonly #checker: ts.TypeChecker;
  /** Caches results by released type, current type and direction. Types can be recursive, so a pair in progress counts as equal. */
  readonly #found = new Map<ts.Type, Map<ts.Type, Partial<Record<Direction, readonly string[]>>>>();

  constructor(checker: ts.TypeChecker) {
    this.#checker = checker;
  }

  /** Lists what was removed or narrowed, each with its path. */
  compare(released: ts.Type, today: ts.Type, direction: Direction, path: string): readonly string[] {
    if (released === today) return [];
    const others = this.#found.get(released) ?? new Map<ts.Type, Partial<Record<Direction, readonly string[]>>>();
    this.#found.set(released, others);
    const known = others.get(today) ?? {};
    others.set(today, known);
    known[direction] ??= this.#compareAnew(released, today, direction, path, () => {
      known[direction] = [];
    });
    return known[direction];
  }

  #compareAnew(released: ts.Type, today: ts.Type, direction: Direction, path: string, begin: () => void): readonly string[] {
    begin();
    if (isParameter(released) || isParameter(today)) return this.#compareParameters(released, today, direction, path);
    if (isAnything(released) || isAnything(today)) return this.#compareAnything(released, today, direction, path);
    // A type that is reached in many ways reports the same difference each time.
    return uniq([...this.#comparePlain(released, today, direction, path), ...this.#compareObjects(released, today, direction, path)]);
  }

  #compareAnything(released: ts.Type, today: ts.Type, direction: Direction, path: string): readonly string[] {
    const isNarrower = direction === 'read' ? !isAnything(released) && isUnknown(today) : !isAnything(today);
    return isNarrower ? [`${path}: ${this.#show(today)} instead of ${this.#show(released)}`] : [];
  }

  #show(type: ts.Type): string {
    const text = this.#checker.typeToString(type, undefined, ts.TypeFormatFlags.NoTruncation);
    return text.length > 120 ? `${text.slice(0, 117)}...` : text;
  }

  /** Compares the constraints of type parameters. A parameter without a constraint accepts anything. */
  #compareParameters(released: ts.Type, today: ts.Type, direction: Direction, path: string): readonly string[] {
    const bound = (type: ts.Type): ts.Type | undefined => (isParameter(type) ? this.#checker.getBaseConstraintOfType(type) : type);
    const [before, now] = [bound(released), bound(today)];
    if (now === undefined || isAnything(now)) return [];
    if (before === undefined) return direction === 'filled' ? [`${path}: only ${this.#show(now)}`] : [];
    return this.compare(before, now, direction, path);
  }

  #comparePlain(released: ts.Type, today: ts.Type, direction: Direction, path: string): readonly string[] {
    const before = membersOf(released).plain.filter((type) => !isNever(type));
    const now = membersOf(today).plain.filter((type) => !isNever(type));
    const fits = (type: ts.Type, into: ts.Type): boolean =>
      this.#checker.isTypeAssignableTo(type, into) || (isParameter(type) && membersOf(into).plain.some(isParameter));
    if (direction === 'filled')
      return before.filter((type) => !fits(type, today)).map((type) => `${path}: ${this.#show(type)} is not accepted`);
    const newTypes = now.filter((type) => !fits(type, released) && !before.some((other) => isOfOneKind(type, other)));
    return newTypes.map((type) => `${path}: may be ${this.#show(type)}`);
  }

  #compareObjects(released: ts.Type, today: ts.Type, direction: Direction, path: string): readonly string[] {
    const before = membersOf(released).objects;
    const now = membersOf(today).objects;
    if (before.length === 0) {
      const isNew = direction === 'read' && now.some((type) => !this.#checker.isTypeAssignableTo(type, released));
      return isNew ? [`${path}: may be ${this.#show(now[0] ?? today)}`] : [];
    }
    const kept = before.flatMap((type) => this.#compareWithBest(type, now, direction, path, today));
    if (direction === 'filled') return kept;
    // A new member of a tagged union is a compatible addition. Without tags, every current member must match a released one.
    if (before.some((type) => this.#tag(type) !== undefined)) return kept;
    return [
      ...kept,
      ...now.flatMap((type) => closestMatch(before.map((other) => this.#compareObject(other, type, direction, path))) ?? []),
    ];
  }

  /** Returns the discriminant of a union member, such as `kind=http`. */
  #tag(type: ts.Type): string | undefined {
    const tags = propertiesOf(this.#checker, type).flatMap((property) => {
      const value = this.#checker.getTypeOfSymbol(property);
      return value.isStringLiteral() ? [`${property.name}=${value.value}`] : [];
    });
    return tags.length === 0 ? undefined : tags.sort().join();
  }

  #compareWithBest(
    released: ts.Type,
    candidates: readonly ts.Type[],
    direction: Direction,
    path: string,
    today: ts.Type,
  ): readonly string[] {
    const tag = this.#tag(released);
    // Without a tag, a value that users create is matched to the member that has all of its fields.
    const hasFields = (type: ts.Type): boolean =>
      propertiesOf(this.#checker, released).every(({ name }) => type.getProperty(name) !== undefined);
    const alike = candidates.filter((type) => (tag === undefined ? direction === 'filled' && hasFields(type) : this.#tag(type) === tag));
    const results = (alike.length > 0 ? alike : candidates).map((type) =>
      this.#compareObject(released, type, direction, tag === undefined || candidates.length === 1 ? path : `${path}(${tag})`),
    );
    const best = closestMatch(results);
    if (best !== undefined) return best;
    return this.#checker.isTypeAssignableTo(released, today)
      ? []
      : [`${path}: ${direction === 'read' ? 'never' : 'does not accept'} ${this.#show(released)}`];
  }

  #compareObject(released: ts.Type, today: ts.Type, direction: Direction, path: string): readonly string[] {
    if (released === today) return [];
    const name = (released.aliasSymbol ?? released.symbol)?.name ?? '';
    if (direction === 'filled' && HANDED_BACK.test(name)) return this.compare(released, today, 'read', path);
    if (released.symbol !== undefined && released.symbol === today.symbol && isForeign(released))
      return this.#compareArguments(released, today, direction, path);
    if (isForeign(released) || isForeign(today)) {
      const fits =
        direction === 'read' ? this.#checker.isTypeAssignableTo(today, released) : this.#checker.isTypeAssignableTo(released, today);
      return fits ? [] : [`${path}: ${this.#show(today)} instead of ${this.#show(released)}`];
    }
    return [
      ...this.#compareProperties(released, today, direction, path),
      ...this.#compareCalls(released, today, direction, path, ts.SignatureKind.Call),
      ...this.#compareCalls(released, today, direction, path, ts.SignatureKind.Construct),
      ...this.#compareIndexes(released, today, direction, path),
    ];
  }

  #compareArguments(released: ts.Type, today: ts.Type, direction: Direction, path: string): readonly string[] {
    const argumentsOf = (type: ts.Type): readonly ts.Type[] =>
      isReference(type) ? this.#checker.getTypeArguments(type) : (type.aliasTypeArguments ?? []);
    const now = argumentsOf(today);
    // The value that a generator is resumed with flows in the opposite direction.
    const directionOf = (index: number): Direction =>
      index === 2 && /Generator$/.test(released.symbol.name) ? opposite(direction) : direction;
    return argumentsOf(released).flatMap((type, index) => {
      const other = now[index];
      return other === undefined ? [] : this.compare(type, other, directionOf(index), `${path}<${index}>`);
    });
  }

  #compareProperties(released: ts.Type, today: ts.Type, direction: Direction, path: string): readonly string[] {
    const before = propertiesOf(this.#checker, released);
    const now = new Map(propertiesOf(this.#checker, today).map((property) => [property.name, property]));
    const hasAny = this.#checker.getIndexInfosOfType(today).length > 0;
    const kept = before.flatMap((property) => {
      const other = now.get(property.name);
      const propertyPath = `${path}.${property.name.replace(/^__@(\w+)@\d+$/, '[$1]')}`;
      if (other === undefined) return hasAny ? [] : [`${propertyPath} is gone`];
      if (direction === 'filled' && isOptional(property) && !isOptional(other)) return [`${propertyPath} is required`];
      return this.compare(this.#checker.getTypeOfSymbol(property), this.#checker.getTypeOfSymbol(other), direction, propertyPath);
    });
    if (direction === 'read') return kept;
    const known = new Set(before.map(({ name }) => name));
    return [
      ...kept,
      ...[...now.values()].filter((one) => !isOptional(one) && !known.has(one.name)).map(({ name }) => `${path}.${name} is required`),
    ];
  }

  #compareIndexes(released: ts.Type, today: ts.Type, direction: Direction, path: string): readonly string[] {
    return this.#checker.getIndexInfosOfType(released).flatMap(({ keyType, type }) => {
      const other = this.#checker.getIndexInfoOfType(
        today,
        keyType === this.#checker.getNumberType() ? ts.IndexKind.Number : ts.IndexKind.String,
      );
      return other === undefined ? [`${path}[...] is gone`] : this.compare(type, other.type, direction, `${path}[...]`);
    });
  }

  #compareCalls(released: ts.Type, today: ts.Type, direction: Direction, path: string, kind: ts.SignatureKind): readonly string[] {
    const now = this.#checker.getSignaturesOfType(today, kind);
    return this.#checker.getSignaturesOfType(released, kind).flatMap((signature) => {
      const before = this.#parametersOf(signature);
      // An optional parameter may now be covered by a separate overload.
      const least = before.filter(({ isRequired }) => isRequired).length;
      const counts = direction === 'read' ? before.map((_, index) => index + 1).filter((count) => count > least) : [];
      return [direction === 'read' ? least : before.length, ...counts].flatMap(
        (count) =>
          closestMatch(now.map((other) => this.#compareCall(signature, count, other, direction, path))) ?? [`${path} cannot be called`],
      );
    });
  }

  /** @param count the number of arguments of the released signature to compare */
  #compareCall(released: ts.Signature, count: number, today: ts.Signature, direction: Direction, path: string): readonly string[] {
    const before = this.#parametersOf(released).slice(0, count);
    const now = this.#parametersOf(today);
    const required = (list: readonly Parameter[]): number => list.filter(({ isRequired }) => isRequired).length;
    const counts =
      direction === 'read'
        ? [
            ...(required(now) > count ? [`${path}() needs ${required(now)} arguments`] : []),
            ...(!takes(now, count) ? [`${path}() takes ${now.length} arguments`] : []),
          ]
        : takes(now, required(before))
          ? []
          : [`${path}() is given ${now.length} arguments`];
    const parameters = before.flatMap(({ name, type }, index) => {
      const other = now[index] ?? now.findLast(({ isRest }) => isRest);
      return other === undefined ? [] : this.compare(type, other.type, opposite(direction), `${path}(${name})`);
    });
    return [...counts, ...parameters, ...this.compare(released.getReturnType(), today.getReturnType(), direction, `${path}()`)];
  }

  #parametersOf(signature: ts.Signature): readonly Parameter[] {
    return signature.parameters.map((parameter) => {
      const declaration = parameter.valueDeclaration;
      const isRest = declaration !== undefined && ts.isParameter(declaration) && declaration.dotDotDotToken !== undefined;
      const isOptionalParameter =
        declaration !== undefined && ts.isParameter(declaration) && this.#checker.isOptionalParameter(declaration);
      const type = this.#checker.getTypeOfSymbol(parameter);
      const element = isRest ? this.#checker.getIndexTypeOfType(type, ts.IndexKind.Number) : undefined;
      return {
        name: parameter.name,
        type: element ?? (isOptionalParameter ? this.#checker.getNonNullableType(type) : type),
        isRest,
        isRequired: !isRest && !isOptionalParameter,
      };
    });
  }
}

interface Parameter {
  readonly name: string;
  readonly type: ts.Type;
  readonly isRest: boolean;
  readonly isRequired: boolean;
}

const takes = (parameters: readonly Parameter[], count: number): boolean =>
  parameters.length >= count || parameters.some(({ isRest }) => isRest);

const isOptional = (property: ts.Symbol): boolean => (property.flags & ts.SymbolFlags.Optional) !== 0;

/** Returns how deeply a difference is nested in its type. */
const depthOf = (difference: string): number => difference.split(' ')[0]?.match(/[.(<[]/g)?.length ?? 0;

/** Picks the result of the most similar candidate type. A difference near the top level suggests an unrelated type. */
const closestMatch = (results: readonly (readonly string[])[]): readonly string[] | undefined =>
  results.toSorted((one, other) => Math.min(...other.map(depthOf)) - Math.min(...one.map(depthOf)) || one.length - other.length)[0];
