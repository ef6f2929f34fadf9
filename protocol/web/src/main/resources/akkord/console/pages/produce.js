import { call } from '../core/api.js';
import { usePoll } from '../core/hooks.js';
import { decode, ENCODINGS, headersOf, hex, typedKey } from '../core/payload.js';
import { encode, ID_HEADERS } from '../core/schemas.js';
import { html, useState } from '../core/view.js';
import { Field } from '../parts/basics.js';
import { Dialog } from '../parts/dialog.js';

/** `[encoding, text]` that give a value's bytes again. Fields drop carriage returns, so text with one is shown as hex. */
function editable(base64) {
  const { kind, text, bytes } = decode(base64);
  if (kind === 'null') return ['Null', ''];
  return kind === 'binary' || !text || text.includes('\r') ? ['Hex', hex(bytes)] : [kind === 'json' ? 'JSON' : 'Text', text];
}

/** The encoding of JSON that the node converts with a registered schema. */
const SCHEMA = 'Schema';

const Encoding = ({ name, label, chosen }) => html`
  <${Field} label=${label}>
    <select name=${name}>
      ${[...Object.keys(ENCODINGS), SCHEMA].map((one) => html`<option value=${one} defaultSelected=${one === chosen}>${one}</option>`)}
    </select>
  <//>`;

/** `like` is the DecodedPayload of the record that is copied. */
const SchemaChoice = ({ topic, part, label, like }) => html`
  <div class="fields">
    <${Field} label="${label} schema" hint="a subject or an id">
      <input name="${part}Schema" defaultValue=${like?.schemaId ?? `${topic.name}-${part}`} required />
    <//>
    <${Field} label="${label} message" hint="for Protobuf">
      <input name="${part}Message" placeholder="The first" defaultValue=${like?.schemaType === 'PROTOBUF' ? like.typeName : ''} />
    <//>
  </div>`;

/** The encoding that the topic's settings call for. */
function required(topic, part) {
  const setting = (vendor) => topic.config.find(({ name }) => name === `${vendor}.${part}.schema.validation`)?.value;
  if (setting('akkord') === 'json') return 'JSON';
  return ['id', 'content'].includes(setting('akkord')) || setting('confluent') === 'true' ? SCHEMA : 'Text';
}

/** `[encoding, text]` with which the form begins. */
function initial(topic, like, part, stored) {
  const json = like?.decoded?.[part]?.json;
  if (json !== undefined) return [SCHEMA, json];
  return like && (part === 'value' || like.key !== undefined) ? stored(like[part]) : [required(topic, part), ''];
}

const encoded = (form, part) => (form[`${part}As`] === SCHEMA
  ? encode(part, form[part], form[`${part}Schema`], form[`${part}Message`])
  : ENCODINGS[form[`${part}As`]](form[part]));

/** Writes one record; it begins as a copy of `like`, if that is given. */
export function Produce({ topic, like }) {
  const [keyAs, key] = initial(topic, like, 'key', typedKey);
  const [valueAs, value] = initial(topic, like, 'value', editable);
  const [chosen, setChosen] = useState({ keyAs, valueAs });
  async function produce(form) {
    // A header that names the original's schema would win over the id in front of the new bytes.
    const replaced = ['key', 'value'].filter((part) => form[`${part}As`] === SCHEMA).map((part) => ID_HEADERS[part]);
    const kept = form.keepHeaders ? like.headers.filter(({ name }) => !replaced.includes(name)) : [];
    const record = {
      key: form.key || !['Text', 'JSON', SCHEMA].includes(form.keyAs) ? await encoded(form, 'key') : undefined,
      value: await encoded(form, 'value'),
      headers: [...kept, ...headersOf(form.headers)],
    };
    return write({ topic: topic.name, partition: form.partition || undefined, records: [record] });
  }
  return html`
    <${Dialog} title="Produce to ${topic.name}" action="Produce" onSubmit=${produce} onValues=${setChosen}>
      <${Field} label="Key" hint="optional"><input class="mono" name="key" dir="auto" defaultValue=${key} /><//>
      <${Field} label="Value"><textarea name="value" dir="auto" rows="7" defaultValue=${value} /><//>
      <${Field} label="Headers" hint="one a line"><textarea name="headers" rows="2" placeholder="name=value" /><//>
      ${like?.headers.length > 0 && html`
        <label class="row"><input type="checkbox" name="keepHeaders" defaultChecked />Also the headers of the original</label>`}
      <div class="fields">
        <${Encoding} name="keyAs" label="Key as" chosen=${keyAs} />
        <${Encoding} name="valueAs" label="Value as" chosen=${valueAs} />
        <${Field} label="Partition"><input name="partition" type="number" min="0" max=${topic.partitions.length - 1} placeholder="By key" /><//>
      </div>
      ${chosen.keyAs === SCHEMA && html`<${SchemaChoice} topic=${topic} part="key" label="Key" like=${like?.decoded?.key} />`}
      ${chosen.valueAs === SCHEMA && html`<${SchemaChoice} topic=${topic} part="value" label="Value" like=${like?.decoded?.value} />`}
    <//>`;
}

/** A dead letter's headers begin with this; the header `topic` names the topic that it came from. */
const DEAD_LETTER = '__dlq.errors.';

/** Writes a record's bytes again, unchanged: to its own topic, to another one, or a dead letter to where it came from. */
export function Resend({ topic, record }) {
  const topics = usePoll('Topics/List').data?.topics ?? [];
  const origin = decode(record.headers.findLast((header) => header.name === `${DEAD_LETTER}topic`)?.value).text;
  const [target, setTarget] = useState(origin ?? topic.name);
  async function resend(form) {
    const headers = record.headers.filter((header) => !form.dropErrors || !header.name.startsWith(DEAD_LETTER));
    const again = { key: record.key, value: record.value, headers, timestampMs: form.keepTime ? record.timestampMs : undefined };
    return write({ topic: form.topic, partition: form.samePartition ? record.partition : undefined, records: [again], existingTopic: true });
  }
  return html`
    <${Dialog} title="Send again" action="Send" onSubmit=${resend} onValues=${(form) => setTarget(form.topic)}>
      <p>This writes the key, value and headers of <b>${topic.name}-${record.partition}</b> at offset ${record.offset} as a new record.</p>
      <${Field} label="To topic"><input name="topic" list="resend-topics" defaultValue=${origin ?? topic.name} required /><//>
      <datalist id="resend-topics">${topics.map(({ name }) => html`<option value=${name} />`)}</datalist>
      ${target === topic.name && html`
        <label class="row"><input type="checkbox" name="samePartition" defaultChecked />To the same partition, whatever its key</label>`}
      <label class="row"><input type="checkbox" name="keepTime" />Keep its timestamp</label>
      ${origin && html`<label class="row"><input type="checkbox" name="dropErrors" defaultChecked />Leave out the dead letter's headers</label>`}
    <//>`;
}

async function write(request) {
  const answer = await call('Producer/Produce', request);
  if (answer.error) throw new Error(answer.error.message);
  return `Written to ${request.topic}-${answer.positions[0].partition} at offset ${answer.positions[0].offset}.`;
}
