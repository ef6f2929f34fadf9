// A key or a value, shown as what it is: JSON as a tree, text as text, anything else as bytes.
import { bytes, count, plural } from '../core/format.js';
import { Digits, download, hex, hexDump, integerOf } from '../core/payload.js';
import { html, useState } from '../core/view.js';
import { Badge } from './basics.js';

const PREVIEW_CHARS = 300;
const SHOWN_BYTES = 64 << 10;
const BRANCHES = 100;
const OPEN_DEPTH = 3;
const VIEWS = { json: ['Tree', 'Text', 'Hex'], text: ['Text', 'Hex'], number: ['Number', 'Hex'], binary: ['Hex'] };

const FORMATS = { AVRO: 'Avro', PROTOBUF: 'Protobuf', JSON: 'JSON Schema' };

const RIGHT_TO_LEFT = /[\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufefc]/;
const JSON_STRING = /("(?:[^"\\]|\\.)*"?)/;

/** JSON with the escapes of non-ASCII characters decoded, as the tree shows them and the search finds them. */
const readable = (json) => json.replace(/\\(?:u([0-9a-f]{4})|.)/gi, (escape, digits) => {
  const unit = parseInt(digits, 16);
  return unit >= 0xa0 ? String.fromCharCode(unit) : escape;
});

function marked(text, sought, ignoreCase) {
  if (!sought) return text;
  const pattern = new RegExp(`(${sought.replace(/[\\^$.*+?()[\]{}|/]/g, '\\$&')})`, ignoreCase ? 'iu' : 'u');
  return text.split(pattern).map((part, at) => (at % 2 ? html`<mark>${part}</mark>` : part));
}

/** JSON runs left to right, and each of its strings in its own direction. Otherwise a name and its value could swap places. */
const isolated = (json, show = (text) => text) => (RIGHT_TO_LEFT.test(json)
  ? json.split(JSON_STRING).map((part, at) => (at % 2 ? html`<bdi>${show(part)}</bdi>` : show(part)))
  : show(json));

/** The value of the attribute `dir` for an element that shows a payload. */
export const direction = (payload) => (payload.kind === 'text' ? 'auto' : 'ltr');

/** The beginning, in one line, with the `sought` text marked. */
export function Preview({ payload, sought, ignoreCase }) {
  if (!payload.bytes.length && !payload.text) return html`<i class="quiet">${payload.kind === 'null' ? 'null' : 'empty'}</i>`;
  if (payload.kind === 'number') return html`<span class="digits" title="Int${payload.bytes.length * 8}">${payload.number}</span>`;
  if (payload.kind === 'binary') return html`<${Badge}>binary<//> ${hex(payload.bytes.subarray(0, PREVIEW_CHARS / 3))}`;
  const text = payload.text.slice(0, PREVIEW_CHARS);
  const show = (part) => marked(part, sought, ignoreCase);
  return payload.kind === 'json' ? isolated(readable(text), show) : show(text);
}

/** Any 4 or 8 bytes may be an integer, also those that happen to be text. */
function viewsOf({ kind, bytes }) {
  const views = VIEWS[kind];
  return views && kind !== 'number' && kind !== 'json' && integerOf(bytes) ? [...views, 'Number'] : views;
}

function kindOf({ kind, schema }) {
  if (schema?.json === undefined) return kind;
  return `${[FORMATS[schema.schemaType], schema.typeName].filter(Boolean).join(' ')}, schema ${schema.schemaId}`;
}

export function Payload({ title, payload, file }) {
  const views = viewsOf(payload);
  const [view, setView] = useState(views?.[0]);
  if (!views) return html`<section class="payload"><h3>${title} <small>null</small></h3></section>`;
  const whole = view === 'Hex' ? payload.bytes : view === 'Number' ? integerOf(payload.bytes) : payload.text;
  const shown = whole.slice(0, SHOWN_BYTES);
  const copy = () => navigator.clipboard.writeText(view === 'Hex' ? hex(payload.bytes) : whole);
  return html`
    <section class="payload" aria-label=${title}>
      <header class="row">
        <h3>${title} <small>${kindOf(payload)}, ${bytes(payload.bytes.length)}</small></h3>
        ${views.map((name) => html`<button class="small" aria-pressed=${name === view} onClick=${() => setView(name)}>${name}</button>`)}
        ${navigator.clipboard && html`<button class="small" onClick=${copy}>Copy</button>`}
        <button class="small" onClick=${() => download(file, payload.bytes)}>Save</button>
      </header>
      ${payload.schema?.error && html`<p class="quiet">This cannot be decoded with schema ${payload.schema.schemaId}: ${payload.schema.error}</p>`}
      ${view === 'Tree'
        ? html`<div class="code tree"><${Branch} value=${payload.json} depth=${0} /></div>`
        : html`<pre class="code ${view === 'Hex' ? 'hex' : ''}" dir=${view === 'Text' ? direction(payload) : 'ltr'} tabindex="0">${
          view === 'Hex' ? hexDump(shown) : payload.kind === 'json' ? isolated(shown) : shown}</pre>`}
      ${view !== 'Tree' && shown.length < whole.length && html`<small>This is the beginning. Save it to see all.</small>`}
    </section>`;
}

/** What is closed is not rendered, so that a large document costs little. */
function Branch({ name, value, depth }) {
  const [isOpen, setOpen] = useState(depth < OPEN_DEPTH);
  const [limit, setLimit] = useState(BRANCHES);
  const label = name !== undefined && html`<span class="name"><bdi>${name}</bdi>: </span>`;
  if (value instanceof Digits) return html`<div>${label}<span class="digits">${value.text}</span></div>`;
  if (value === null || typeof value !== 'object') {
    return html`<div>${label}<bdi class=${typeof value === 'string' ? 'string' : 'word'}>${JSON.stringify(value)}</bdi></div>`;
  }
  const entries = Object.entries(value);
  const size = Array.isArray(value) ? `[${plural(entries.length, 'item')}]` : `{${plural(entries.length, 'field')}}`;
  const below = entries.length > 20 ? OPEN_DEPTH : depth + 1;
  return html`
    <details open=${isOpen} ontoggle=${(event) => setOpen(event.target.open)}>
      <summary>${label}<span class="quiet">${size}</span></summary>
      ${isOpen && html`
        <div class="branches">
          ${entries.slice(0, limit).map(([key, inner]) => html`<${Branch} name=${key} value=${inner} depth=${below} />`)}
          ${entries.length > limit && html`
            <button class="small" onClick=${() => setLimit(limit * 2)}>${count(entries.length - limit)} more</button>`}
        </div>`}
    </details>`;
}
