/** The package's own declarations of this module lack the messages. */
declare module '@opentelemetry/otlp-transformer/build/src/generated/root.js' {
  interface Codec {
    encode(message: object): { finish(): Uint8Array };
    decode(bytes: Uint8Array): object;
    toObject(message: object, options: { readonly longs: StringConstructor }): object;
  }

  export const opentelemetry: {
    proto: { collector: { trace: { v1: { ExportTraceServiceRequest: Codec; ExportTraceServiceResponse: Codec } } } };
  };
}
