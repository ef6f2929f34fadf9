// Has the node convert keys and values between JSON and the formats of the registry's schemas.
import { call } from './api.js';
import { fromText } from './payload.js';

/** In characters of base64. */
const REQUEST_CHARS = 512 << 10;
const RECORD_CHARS_MAX = 7 << 20;

export const ID_HEADERS = { key: '__key_schema_id', value: '__value_schema_id' };

const idHeaders = (record) => record.headers.filter(({ name }) => Object.values(ID_HEADERS).includes(name));
/** A schema id follows the byte 0, and a GUID the byte 1. */
const beginsLikeId = (base64 = '') => base64.length >= 8 && /^A[A-Za-f]/.test(base64);
const size = ({ key = '', value = '' }) => key.length + value.length;

/** Gives each record that names a schema the property `decoded`, a DecodedRecord. Returns the error if the node refuses. */
export async function addDecoded(topic, records, signal) {
  const waiting = records.filter((record) => size(record) <= RECORD_CHARS_MAX
    && (beginsLikeId(record.key) || beginsLikeId(record.value) || idHeaders(record).length > 0));
  try {
    while (waiting.length) {
      let chars = 0;
      const asked = waiting.filter((record, at) => (chars += size(record)) <= REQUEST_CHARS || at === 0);
      const request = { topic, records: asked.map((record) => ({ key: record.key, value: record.value, headers: idHeaders(record) })) };
      for (const decoded of (await call('Payloads/Decode', request, signal)).records) waiting.shift().decoded = decoded;
    }
    return undefined;
  } catch (error) {
    return { message: `Records are shown as they are stored: ${error.message}`, isLasting: error.status === 403 };
  }
}

/** The key or value in base64. `schema` is a subject, for its latest version, or an id. */
export async function encode(what, json, schema, messageName) {
  const named = /^\d{1,9}$/.test(schema) ? { schemaId: +schema } : { subject: schema };
  const answer = await call('Payloads/Encode', { ...named, messageName, json: [fromText(json)] });
  if (answer.error) throw new Error(`The ${what} does not match schema ${answer.schemaId}: ${answer.error}`);
  return answer.payloads[0];
}
