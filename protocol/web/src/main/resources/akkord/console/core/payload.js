// Keys, values and headers: from base64 to what they look like, and back.

const utf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
const CONTROL = /[\x00-\x08\x0e-\x1a\x1c-\x1f]/;

/** A number of JSON as it was written: an id of 19 digits must not be shown rounded. */
export class Digits {
  constructor(text) {
    this.text = text;
  }
}

const exact = (key, value, context) => (typeof value === 'number' ? new Digits(context?.source ?? `${value}`) : value);

/**
 * `{kind, bytes, text, json, schema}`; the kind is null, binary, text or json. `schema` is the DecodedPayload of bytes that name a
 * schema; if it has JSON, `text` and `json` are that JSON.
 */
export function decode(base64, schema) {
  if (schema) {
    const stored = { ...decode(base64), schema };
    return schema.json === undefined ? stored : { ...stored, kind: 'json', text: schema.json, json: JSON.parse(schema.json, exact) };
  }
  if (base64 == null) return { kind: 'null', bytes: new Uint8Array() };
  const bytes = Uint8Array.from(atob(base64), (char) => char.charCodeAt(0));
  const text = attempt(() => utf8.decode(bytes));
  if (text === undefined || CONTROL.test(text)) return { kind: 'binary', bytes };
  const json = /^\s*[[{]/.test(text) && attempt(() => JSON.parse(text, exact));
  return { kind: json ? 'json' : 'text', bytes, text, json };
}

/** The big-endian integer in 4 or 8 bytes, as Kafka's IntegerSerializer and LongSerializer write it; else undefined. */
export function integerOf(bytes) {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  return bytes.length === 4 ? `${view.getInt32(0)}` : bytes.length === 8 ? `${view.getBigInt64(0)}` : undefined;
}

/** As `decode`. A key of 4 or 8 bytes that is not printable text has the kind number, and its digits in `number`. */
export function decodeKey(base64, schema) {
  if (schema?.json !== undefined) return decode(base64, schema);
  const key = decode(base64);
  const number = key.kind === 'binary' || /[\x00-\x1f]/.test(key.text ?? '') ? integerOf(key.bytes) : undefined;
  return number === undefined ? key : { kind: 'number', bytes: key.bytes, number };
}

/** `[encoding, text]` that give a key's bytes again when they are typed into a field of one line. */
export function typedKey(base64) {
  const { kind, bytes, text, number } = decodeKey(base64);
  if (kind === 'number') return [`Int${bytes.length * 8}`, number];
  return !text || /[\r\n]/.test(text) ? ['Hex', hex(bytes)] : ['Text', text];
}

function attempt(read) {
  try {
    return read();
  } catch {
    return undefined;
  }
}

const toBase64 = (bytes) => btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(''));

export const fromText = (text) => toBase64(new TextEncoder().encode(text));

const fromInteger = (bits) => (text) => {
  const value = /^\s*-?\d{1,19}\s*$/.test(text) ? BigInt(text) : undefined;
  if (value === undefined || BigInt.asIntN(bits, value) !== value) throw new Error(`Int${bits} is a whole number of at most ${bits} bits.`);
  const view = new DataView(new ArrayBuffer(8));
  view.setBigInt64(0, value);
  return toBase64(new Uint8Array(view.buffer, 8 - bits / 8));
};

/** From what somebody has typed to base64; each throws a sentence. */
export const ENCODINGS = {
  Text: fromText,
  JSON(text) {
    JSON.parse(text);
    return fromText(text);
  },
  Int32: fromInteger(32),
  Int64: fromInteger(64),
  Hex(text) {
    const plain = text.replace(/\s/g, '');
    if (plain.length % 2 || /[^0-9a-f]/i.test(plain)) throw new Error('Hex is pairs of the digits 0 to 9 and a to f.');
    return toBase64((plain.match(/../g) ?? []).map((pair) => parseInt(pair, 16)));
  },
  Base64(text) {
    const plain = attempt(() => atob(text));
    if (plain === undefined) throw new Error('That is not base64.');
    return btoa(plain);
  },
  Null: () => undefined,
};

export const hex = (bytes) => Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join(' ');

export function hexDump(bytes) {
  const lines = [];
  for (let at = 0; at < bytes.length; at += 16) {
    const row = bytes.subarray(at, at + 16);
    const letters = Array.from(row, (byte) => (byte >= 32 && byte < 127 ? String.fromCharCode(byte) : '·')).join('');
    lines.push(`${at.toString(16).padStart(6, '0')}  ${hex(row).padEnd(47)}  ${letters}`);
  }
  return lines.join('\n');
}

/** Lines of `name=value` as pairs; a line without = has no value. */
export function pairs(text) {
  return text.split(/\r?\n/).filter((line) => line.trim()).map((line) => {
    const at = line.indexOf('=');
    return at < 0 ? [line.trim()] : [line.slice(0, at).trim(), line.slice(at + 1)];
  });
}

export const headersOf = (text) => pairs(text).map(([name, value]) => ({ name, value: value && fromText(value) }));

export function download(name, content) {
  const href = URL.createObjectURL(new Blob([content], { type: 'application/octet-stream' }));
  Object.assign(document.createElement('a'), { href, download: name }).click();
  URL.revokeObjectURL(href);
}
