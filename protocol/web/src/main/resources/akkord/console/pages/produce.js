import { call } from '../core/api.js';
import { usePoll } from '../core/hooks.js';
import { decode, ENCODINGS, headersOf, hex, typedKey } from '../core/payload.js';
import { html, useState } from '../core/view.js';
import { Field } from '../parts/basics.js';
import { Dialog } from '../parts/dialog.js';

/** `[encoding, text]` that give a value's bytes again. Fields drop carriage returns, so text with one is shown as hex. */
function editable(base64) {
  const { kind, text, bytes } = decode(base64);
  if (kind === 'null') return ['Null', ''];
  return kind === 'binary' || !text || text.includes('\r') ? ['Hex', hex(bytes)] : [kind === 'json' ? 'JSON' : 'Text', text];
}

const Encoding = ({ name, label, chosen }) => html`
  <${Field} label=${label}>
    <select name=${name}>
      ${Object.keys(ENCODINGS).map((one) => html`<option value=${one} defaultSelected=${one === chosen}>${one}</option>`)}
    </select>
  <//>`;

/** Writes one record; it begins as a copy of `like`, if that is given. */
export function Produce({ topic, like }) {
  const [keyAs, key] = like?.key === undefined ? ['Text', ''] : typedKey(like.key);
  const [valueAs, value] = like ? editable(like.value) : ['Text', ''];
  async function produce(form) {
    const record = {
      key: form.key || form.keyAs !== 'Text' ? ENCODINGS[form.keyAs](form.key) : undefined,
      value: ENCODINGS[form.valueAs](form.value),
      headers: [...(form.keepHeaders ? like.headers : []), ...headersOf(form.headers)],
    };
    return write({ topic: topic.name, partition: form.partition || undefined, records: [record] });
  }
  return html`
    <${Dialog} title="Produce to ${topic.name}" action="Produce" onSubmit=${produce}>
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
