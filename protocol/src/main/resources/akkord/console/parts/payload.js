// A key or a value, shown as what it is: JSON as a tree, text as text, anything else as bytes.
import { bytes, count, plural } from '../core/format.js';
import { Digits, download, hex, hexDump } from '../core/payload.js';
import { html, useState } from '../core/view.js';
import { Badge } from './basics.js';

const PREVIEW_CHARS = 300;
const SHOWN_BYTES = 64 << 10;
const BRANCHES = 100;
const OPEN_DEPTH = 3;
const VIEWS = { json: ['Tree', 'Text', 'Hex'], text: ['Text', 'Hex'], binary: ['Hex'] };

/** The beginning, in one line, with the `sought` text marked. */
export function Preview({ payload, sought }) {
  if (!payload.bytes.length) return html`<i class="quiet">${payload.kind === 'null' ? 'null' : 'empty'}</i>`;
  if (payload.kind === 'binary') return html`<${Badge}>binary<//> ${hex(payload.bytes.subarray(0, PREVIEW_CHARS / 3))}`;
  const text = payload.text.slice(0, PREVIEW_CHARS);
  return sought ? text.split(sought).map((part, at) => html`${at > 0 && html`<mark>${sought}</mark>`}${part}`) : text;
}

export function Payload({ title, payload, file }) {
  const views = VIEWS[payload.kind];
  const [view, setView] = useState(views?.[0]);
  if (!views) return html`<section class="payload"><h3>${title} <small>null</small></h3></section>`;
  const whole = view === 'Hex' ? payload.bytes : payload.text;
  const shown = whole.slice(0, SHOWN_BYTES);
  const copy = () => navigator.clipboard.writeText(view === 'Hex' ? hex(payload.bytes) : payload.text);
  return html`
    <section class="payload" aria-label=${title}>
      <header class="row">
        <h3>${title} <small>${payload.kind}, ${bytes(payload.bytes.length)}</small></h3>
        ${views.map((name) => html`<button class="small" aria-pressed=${name === view} onClick=${() => setView(name)}>${name}</button>`)}
        ${navigator.clipboard && html`<button class="small" onClick=${copy}>Copy</button>`}
        <button class="small" onClick=${() => download(file, payload.bytes)}>Save</button>
      </header>
      ${view === 'Tree'
        ? html`<div class="code tree"><${Branch} value=${payload.json} depth=${0} /></div>`
        : html`<pre class="code ${view.toLowerCase()}" tabindex="0">${view === 'Hex' ? hexDump(shown) : shown}</pre>`}
      ${view !== 'Tree' && shown.length < whole.length && html`<small>This is the beginning. Save it to see all.</small>`}
    </section>`;
}

/** What is closed is not rendered, so that a large document costs little. */
function Branch({ name, value, depth }) {
  const [isOpen, setOpen] = useState(depth < OPEN_DEPTH);
  const [limit, setLimit] = useState(BRANCHES);
  const label = name !== undefined && html`<span class="name">${name}: </span>`;
  if (value instanceof Digits) return html`<div>${label}<span class="digits">${value.text}</span></div>`;
  if (value === null || typeof value !== 'object') {
    return html`<div>${label}<span class=${typeof value === 'string' ? 'string' : 'word'}>${JSON.stringify(value)}</span></div>`;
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
