import { bytes, count, index, plural, time } from '../core/format.js';
import { pause, useListener, useTask } from '../core/hooks.js';
import { decode, decodeKey, download, hex, typedKey } from '../core/payload.js';
import { go, link } from '../core/place.js';
import { isUncommitted, KEY_ENCODINGS, prepend, search, Tail } from '../core/records.js';
import { html, useMemo, useRef, useState } from '../core/view.js';
import { Badge, Card, Empty, Field, Icon, Problem } from '../parts/basics.js';
import { open, valuesOf } from '../parts/dialog.js';
import { direction, Payload, Preview } from '../parts/payload.js';
import { Produce, Resend } from './produce.js';

const PAGE_RECORDS = 50;
const RECORDS_MAX = 3200;
const LIVE_RECORDS = 200;
const LOOK_EVERY_MS = 1000;
const IN_FIRST_ROW = ['text', 'case', 'isolation'];

export const searchLink = (topic, filter) =>
  `${link('topics', topic.name, 'messages')}?${new URLSearchParams(Object.entries(filter).filter(([, value]) => value !== ''))}`;

export function Messages({ topic, usage, filter }) {
  const [isLive, setLive] = useState(false);
  const [turn, setTurn] = useState(0);
  const again = () => setTurn(turn + 1);
  const mayFollow = filter.order !== 'oldest';
  useListener(window, 'refresh', () => !(isLive && mayFollow) && again());
  function find(event) {
    event.preventDefault();
    const to = searchLink(topic, valuesOf(event.target));
    if (to === searchLink(topic, filter)) again();
    else go(to);
  }
  function switchLive() {
    if (!isLive) again();
    setLive(!isLive);
  }
  return html`
    <${Card}>
      <${Search} topic=${topic} filter=${filter} onSubmit=${find}>
        <button type="button" class="live" aria-pressed=${isLive && mayFollow} disabled=${!mayFollow} onClick=${switchLive}>
          <i class="dot" />Live
        </button>
      <//>
      <${Results} key="${turn} ${JSON.stringify(filter)}" topic=${topic} usage=${usage} filter=${filter} isLive=${isLive && mayFollow} />
    <//>`;
}

function Search({ topic, filter, onSubmit, children }) {
  const form = useRef();
  const more = Object.keys(filter).filter((name) => !IN_FIRST_ROW.includes(name)).length;
  const [isWide, setWide] = useState(more > 0);
  useTask(() => {
    for (const field of form.current.querySelectorAll('[name]')) {
      if (field.type === 'checkbox') field.checked = filter[field.name] === field.value;
      else field.value = filter[field.name] ?? '';
    }
  }, [JSON.stringify(filter)]);
  return html`
    <form class="search" role="search" autocomplete="off" ref=${form} onSubmit=${onSubmit}>
      <div class="row">
        <input type="search" name="text" dir="auto" aria-label="Text in key or value" placeholder="Text in key or value" />
        <button>Search</button>
        <${Switch} name="case" value="ignore" label="Ignore case" />
        <${Switch} name="isolation" value="uncommitted" label="Uncommitted" title="Also records of open and aborted transactions" />
        <button type="button" aria-expanded=${isWide} onClick=${() => setWide(!isWide)}>Filters${more ? ` (${more})` : ''}</button>
        ${Object.keys(filter).length > 0 && html`<a href=${searchLink(topic, {})}>Clear</a>`}
        ${children}
      </div>
      <div class="fields" hidden=${!isWide}>
        <${Field} label="Key"><input name="key" dir="auto" placeholder="whole, or prefix*" /><//>
        <${Field} label="Key as">
          <select name="keyAs"><option value="">Text</option>${KEY_ENCODINGS.map((one) => html`<option value=${one}>${one}</option>`)}</select>
        <//>
        <${Field} label="Header"><input name="header" placeholder="name, or name=value" /><//>
        <${Field} label="Since"><input name="since" type="datetime-local" step="1" /><//>
        <${Field} label="Until"><input name="until" type="datetime-local" step="1" /><//>
        <${Field} label="Partition"><input name="partition" type="number" min="0" max=${topic.partitions.length - 1} placeholder="All" /><//>
        <${Field} label="From offset"><input name="offset" type="number" min="0" /><//>
        <${Field} label="Order"><select name="order"><option value="">Newest first</option><option value="oldest">Oldest first</option></select><//>
      </div>
    </form>`;
}

const Switch = ({ name, value, label, title }) => html`
  <label class="row" title=${title}>
    <input type="checkbox" name=${name} value=${value} onChange=${(event) => event.target.form.requestSubmit()} />${label}
  </label>`;

/** Searches, and follows for as long as it is live. `control.current` says what the page wants by now. */
function useRecords(topic, filter, limit, control) {
  const [found, setFound] = useState({ records: [], busy: true });
  const [news, setNews] = useState({ records: [], skipped: 0 });
  const [isStopped, setStopped] = useState(false);

  async function follow(tail, signal) {
    for (await pause(LOOK_EVERY_MS); control.current.isLive && !signal.aborted; await pause(LOOK_EVERY_MS)) {
      if (document.hidden || control.current.isHeld) continue;
      const { records = [], skipped = 0, error } = await tail.look(signal).catch((failure) => ({ error: failure }));
      if (signal.aborted) return;
      setNews((before) => ({ records: prepend(records, before.records, LIVE_RECORDS), skipped: before.skipped + skipped, error }));
      if (error?.status === 403) return;
    }
  }

  useTask(async (signal) => {
    const change = (part) => !signal.aborted && setFound((before) => ({ ...before, ...part }));
    change({ busy: !isStopped });
    if (isStopped) return;
    try {
      if (control.current.isLive) {
        // The ends are taken before the search begins, so that nothing falls between the two.
        const tail = new Tail(topic.name, filter);
        await tail.look(signal).finally(() => void follow(tail, signal));
      }
      for await (const soFar of search(topic.name, filter, limit, signal)) {
        // A longer search finds the same records first: the list does not shrink meanwhile.
        if (soFar.records.length >= found.records.length) change(soFar);
      }
      change({ busy: false });
    } catch (error) {
      change({ busy: false, error });
    }
  }, [limit, isStopped]);

  const records = news.records.length ? prepend(news.records, found.records, Math.max(limit, LIVE_RECORDS)) : found.records;
  return { ...found, records, skipped: news.skipped, error: news.error ?? found.error, isStopped, stop: () => setStopped(true) };
}

function Results({ topic, usage, filter, isLive }) {
  const [limit, setLimit] = useState(PAGE_RECORDS);
  const [opened, setOpened] = useState([]);
  const control = useRef();
  const { records, busy, searched, left, skipped, error, isStopped, stop } = useRecords(topic, filter, limit, control);
  const isHeld = records.some((record) => opened.includes(record.id));
  control.current = { isLive, isHeld };
  const ends = index(usage?.partitions, (one) => one.partition);
  const isWaiting = ({ partition, offset }) =>
    isUncommitted(filter) && +offset >= ends.get(partition)?.lastStableOffset && +offset < ends.get(partition).highWatermark;
  const isFiltered = Object.keys(filter).some((name) => name !== 'case' && name !== 'isolation');
  const nothing = isFiltered ? 'No record matches.'
    : usage?.offsets > 0 && !isUncommitted(filter) ? 'This topic has no committed records.' : 'This topic has no records.';

  const toggle = (id) => setOpened(opened.includes(id) ? opened.filter((other) => other !== id) : [...opened, id]);
  const save = () => download(`${topic.name}.jsonl`, records.map((record) => `${JSON.stringify(exported(record))}\n`).join(''));
  const status = [
    plural(records.length, 'record'),
    isUncommitted(filter) && 'open and aborted transactions included',
    searched > 0 && !isLive && `${bytes(searched)} searched`,
    busy && (left > 0 ? `${bytes(left)} left…` : 'searching…'),
    isStopped && 'stopped',
    isLive && !busy && (isHeld ? 'held while a record is open' : 'following'),
    skipped > 0 && `${count(skipped)} passed over to keep up`,
  ];
  return html`
    <div class="row status">
      <span>${status.filter(Boolean).join(' · ')}</span>
      ${busy && !isLive && html`<button class="small" onClick=${stop}>Stop</button>`}
      ${records.length > 0 && html`<button class="small" onClick=${save}>Export</button>`}
    </div>
    <${Problem} error=${error} />
    ${records.length > 0 && html`
      <div class="record-line head" aria-hidden="true"><i /><span>Time</span><span>Partition / offset</span><span>Key</span><span>Value</span></div>`}
    <ol class="records" aria-label="Records" onKeyDown=${step}>
      ${records.map((record) => html`
        <${Entry} key=${record.id} topic=${topic} record=${record} filter=${filter} isWaiting=${isWaiting(record)}
            isOpen=${opened.includes(record.id)} onToggle=${() => toggle(record.id)} />`)}
    </ol>
    ${!records.length && !busy && !error && !isStopped && html`
      <${Empty}>${isLive ? 'Waiting for records…' : nothing}<//>`}
    ${!isLive && !isStopped && records.length >= limit && html`
      <footer>
        ${limit < RECORDS_MAX
          ? html`<button onClick=${() => setLimit(limit * 2)}>Show more</button>`
          : 'To go further, give a time or an offset in the filters.'}
      </footer>`}`;
}

function step(event) {
  const neighbour = { ArrowDown: 'nextElementSibling', ArrowUp: 'previousElementSibling' }[event.key];
  if (!neighbour || !event.target.matches('.record-line')) return;
  event.preventDefault();
  event.target.parentElement[neighbour]?.firstElementChild.focus();
}

function exported({ partition, offset, timestampMs, key, value, headers, decoded }) {
  const plain = (base64) => (base64 === undefined ? null : (decode(base64).text ?? { base64 }));
  const named = headers.map((header) => ({ name: header.name, value: plain(header.value) }));
  const [keyText, valueText] = [decoded?.key?.json ?? plain(key), decoded?.value?.json ?? plain(value)];
  return { partition, offset: +offset, timestamp: +timestampMs, key: keyText, value: valueText, headers: named };
}

function Entry({ topic, record, filter, isWaiting, isOpen, onToggle }) {
  const [key, value] = useMemo(
    () => [decodeKey(record.key, record.decoded?.key), decode(record.value, record.decoded?.value)], [record.id]);
  const { partition, offset, headers } = record;
  const file = `${topic.name}-${partition}-${offset}`;
  const preview = (payload) => html`<${Preview} payload=${payload} sought=${filter.text} ignoreCase=${filter.case === 'ignore'} />`;
  const alike = (conditions) => searchLink(topic, { ...conditions, isolation: filter.isolation ?? '' });
  return html`
    <li>
      <button class="record-line" aria-expanded=${isOpen} onClick=${onToggle}>
        <${Icon} name="next" />
        <time>${time(record.timestampMs)}</time>
        <span class="quiet">${partition} / ${offset} ${isWaiting && html`<${Badge} tone="warn">waiting<//>`}</span>
        <span class="mono key" dir=${direction(key)}>${preview(key)}</span>
        <span class="mono value" dir=${direction(value)}>${preview(value)}</span>
      </button>
      ${isOpen && html`
        <div class="record">
          <${Payload} title="Value" payload=${value} file="${file}.value" />
          <div class="stack">
            <${Payload} title="Key" payload=${key} file="${file}.key" />
            ${headers.length > 0 && html`
              <section class="payload" aria-label="Headers">
                <h3>Headers</h3>
                <div class="code">${headers.map((header) => html`<${Header} ...${header} />`)}</div>
              </section>`}
            <div class="row">
              <button class="small" onClick=${() => open(html`<${Resend} topic=${topic} record=${record} />`)}>Send again</button>
              <button class="small" onClick=${() => open(html`<${Produce} topic=${topic} like=${record} />`)}>Produce a copy</button>
              ${key.bytes.length > 0 && html`<a class="small" href=${alike(keyFilter(record.key))}>All of this key</a>`}
              <a class="small" href=${alike({ partition, offset, order: 'oldest' })}>Read on from here</a>
            </div>
          </div>
        </div>`}
    </li>`;
}

/** The filter for exactly this key. Text that ends with a star would be taken for a prefix. */
function keyFilter(base64) {
  const [keyAs, key] = typedKey(base64);
  if (keyAs !== 'Text') return { key, keyAs };
  return key.endsWith('*') ? { key: hex(decode(base64).bytes), keyAs: 'Hex' } : { key };
}

export function Header({ name, value }) {
  const payload = decode(value);
  return html`<div><span class="name"><bdi>${name}</bdi>: </span><bdi>${payload.text || html`<${Preview} payload=${payload} />`}</bdi></div>`;
}
