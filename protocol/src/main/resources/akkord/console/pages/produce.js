import { call } from '../core/api.js';
import { decode, ENCODINGS, headersOf, hex } from '../core/payload.js';
import { html } from '../core/view.js';
import { Field } from '../parts/basics.js';
import { Dialog } from '../parts/dialog.js';

/** `[encoding, text]` that give the same bytes again. Fields change line ends, so text with one of `lost` is shown as hex. */
function editable(base64, lost) {
  const { kind, text, bytes } = decode(base64);
  if (kind === 'null') return ['Null', ''];
  return kind === 'binary' || !text || lost.test(text) ? ['Hex', hex(bytes)] : [kind === 'json' ? 'JSON' : 'Text', text];
}

const Encoding = ({ name, label, chosen }) => html`
  <${Field} label=${label}>
    <select name=${name}>
      ${Object.keys(ENCODINGS).map((one) => html`<option value=${one} defaultSelected=${one === chosen}>${one}</option>`)}
    </select>
  <//>`;

/** Writes one record; it begins as a copy of `like`, if that is given. */
export function Produce({ topic, like }) {
  const [keyAs, key] = like?.key === undefined ? ['Text', ''] : editable(like.key, /[\r\n]/);
  const [valueAs, value] = like ? editable(like.value, /\r/) : ['Text', ''];
  async function produce(form) {
    const record = {
      key: form.key || form.keyAs !== 'Text' ? ENCODINGS[form.keyAs](form.key) : undefined,
      value: ENCODINGS[form.valueAs](form.value),
      headers: [...(form.keepHeaders ? like.headers : []), ...headersOf(form.headers)],
    };
    const answer = await call('Producer/Produce', { topic: topic.name, partition: form.partition || undefined, records: [record] });
    if (answer.error) throw new Error(answer.error.message);
    return `Written to partition ${answer.positions[0].partition} at offset ${answer.positions[0].offset}.`;
  }
  return html`
    <${Dialog} title="Produce to ${topic.name}" action="Produce" onSubmit=${produce}>
      <${Field} label="Key" hint="optional"><input class="mono" name="key" defaultValue=${key} /><//>
      <${Field} label="Value"><textarea name="value" rows="7" defaultValue=${value} /><//>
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
