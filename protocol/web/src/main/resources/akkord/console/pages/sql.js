// An editor for SQL, with its result as a table and a plot. The statement is in the address, so a link runs it.
import { stream } from '../core/api.js';
import { count, duration, plural } from '../core/format.js';
import { usePoll, useTask } from '../core/hooks.js';
import { go, link } from '../core/place.js';
import { html, useLayoutEffect, useRef, useState } from '../core/view.js';
import { Bar, Card, Figures, Heading } from '../parts/basics.js';
import { Export } from '../parts/export.js';
import { isNumber, Plot } from '../parts/plot.js';
import { Table } from '../parts/table.js';

const ROWS_MAX = 5000;
const LIVE_ROWS_MAX = 500;
const quoted = (name) => (/^[a-z_][a-z0-9_]*$/.test(name) ? name : `"${name}"`);

/** Runs the statement whenever `turn` changes. Of a live query it keeps the newest rows, of others the first. */
function useStatement(statement, lenient, turn, isStopped) {
  const [result, setResult] = useState();
  useTask(async (signal) => {
    if (isStopped || !statement) return setResult((before) => (statement ? before && { ...before, isRunning: false } : undefined));
    const started = performance.now();
    let state = { columns: [], rows: [], notices: [], received: 0, isRunning: true, lenient };
    const show = (change) => signal.aborted || setResult(state = { ...state, ...change, ms: performance.now() - started });
    show({});
    try {
      const timeZone = Intl.DateTimeFormat().resolvedOptions().timeZone;
      for await (const { columns, rows, progress, notice, done, error } of stream('Sql/Execute', { statement, timeZone, lenient }, signal)) {
        if (columns) show({ columns: columns.columns, isLive: columns.live, rows: [] });
        if (progress) show({ progress });
        if (notice) show({ notices: [...state.notices.slice(-9), notice.message] });
        if (done || error) return show({ command: done?.command, error, isRunning: false });
        if (!rows) continue;
        const all = [...state.rows, ...rows.rows.map((row, at) => ({ id: state.received + at, values: row.values.map((value) => value.text) }))];
        show({ rows: state.isLive ? all.slice(-LIVE_ROWS_MAX) : all.slice(0, ROWS_MAX), received: state.received + rows.rows.length });
        if (!state.isLive && all.length > ROWS_MAX) return show({ isCut: true, isRunning: false });
      }
      throw new Error('The node has ended the statement before its result was complete.');
    } catch (error) {
      return show({ error, isRunning: false });
    }
  }, [statement, lenient, turn, isStopped]);
  return result;
}

function Failure({ error, statement }) {
  const letters = [...statement];
  const before = letters.slice(0, error.position - 1).join('').split('\n');
  const [, word, after] = letters.slice(error.position - 1).join('').match(/^(\w+|.?)(.*)/);
  return html`
    <div class="notice bad stack" role="alert">
      <p>${error.message}${error.sqlstate && html` <small>SQLSTATE ${error.sqlstate}</small>`}</p>
      ${error.position > 0 && html`<pre class="code">Line ${before.length}: ${before.at(-1)}<mark>${word || ' '}</mark>${after}</pre>`}
      ${error.hint && html`<p>${error.hint}</p>`}
    </div>`;
}

function status({ isRunning, isLive, isCut, progress, received, ms, columns, command }) {
  if (isLive) return `${isRunning ? 'Live' : 'Stopped'}, ${plural(received, 'row')}`;
  if (isCut) return `The first ${count(ROWS_MAX)} rows`;
  if (command) return columns.length ? `${plural(received, 'row')} in ${duration(ms)}` : command;
  if (!isRunning) return 'Stopped';
  if (!progress) return 'Running…';
  return `${progress.findingColumns ? 'Finding the columns: ' : ''}${count(progress.offsetsDone)} of ${plural(progress.offsetsTotal, 'record')}`;
}

function Result({ result, statement }) {
  const { columns, rows, isLive, isRunning, progress } = result;
  const shown = columns.map((column, at) => ({
    title: column.name,
    number: isNumber(column),
    of: ({ values }) => (isNumber(column) && values[at] != null ? +values[at] : values[at]),
    show: (_, { values }) => (values[at] == null ? html`<span class="quiet">NULL</span>` : html`<span class="cell" title=${values[at].slice(0, 2000)}>${values[at].slice(0, 500)}</span>`),
  }));
  const aside = html`
    <div class="row">
      <span class="quiet" role="status">${status(result)}</span>
      ${columns.length > 0 && (isLive || result.isCut || result.command) && html`<${Export} statement=${statement} result=${result} />`}
    </div>`;
  const newest = isLive && rows.at(-1);
  const figures = newest ? columns.flatMap((column, at) => (isNumber(column) ? [[column.name, (+newest.values[at]).toLocaleString('en')]] : [])) : [];
  return html`
    ${result.notices.map((message) => html`<p class="notice warn">${message}</p>`)}
    ${figures.length > 0 && html`<${Figures} items=${figures} />`}
    <${Plot} columns=${columns} rows=${rows} />
    <${Card} title="Result" aside=${aside}>
      ${isRunning && !isLive && progress && html`<footer><${Bar} share=${progress.offsetsDone / progress.offsetsTotal} /></footer>`}
      ${columns.length > 0 && html`
        <${Table} key=${JSON.stringify(columns)} columns=${shown} rows=${isLive ? rows.toReversed() : rows} keyOf=${(row) => row.id}
            empty=${isRunning ? 'Waiting for rows…' : 'No rows.'} />`}
    <//>`;
}

export function Sql({ query }) {
  const statement = query.q ?? '';
  const lenient = query.lenient === 'on';
  const editor = useRef();
  const leniency = useRef();
  const [turn, setTurn] = useState(0);
  // A link must not change anything, so other statements wait for the button.
  const [asked, setAsked] = useState();
  const [stopped, setStopped] = useState();
  const mayRun = asked === statement || /^\s*(select|with|values|subscribe|show|describe)\b/i.test(statement);
  const result = useStatement(mayRun ? statement : '', lenient, turn, stopped === statement);
  const topics = usePoll('Topics/List', {}, 30000).data?.topics ?? [];
  // Before the paint: a later effect would overwrite text that has been entered meanwhile.
  useLayoutEffect(() => {
    editor.current.value = statement;
    leniency.current.checked = lenient;
  }, [statement, lenient]);

  function run(text, isLenient) {
    setAsked(text);
    setStopped();
    if (text === statement && isLenient === lenient) setTurn(turn + 1);
    else go(`${link('sql')}?${new URLSearchParams({ q: text, ...(isLenient && { lenient: 'on' }) })}`);
  }
  function submit(event) {
    event.preventDefault();
    run(editor.current.value.trim(), leniency.current.checked);
  }
  return html`
    <${Heading} title="SQL" note="Each topic is a table, and latest.NAME has the last value of each key." />
    <form class="stack" onSubmit=${submit}>
      <textarea ref=${editor} name="statement" aria-label="Statement" rows="7" spellcheck=${false} autofocus
          placeholder="SELECT _key, count(*) FROM orders GROUP BY 1 ORDER BY 2 DESC LIMIT 10"
          onKeyDown=${(event) => event.key === 'Enter' && (event.ctrlKey || event.metaKey) && submit(event)} />
      <div class="row">
        <button class="primary" aria-keyshortcuts="Control+Enter">Run</button>
        <button type="button" disabled=${!result?.isRunning} onClick=${() => setStopped(statement)}>Stop</button>
        <select aria-label="Look at a topic" value="" onChange=${(event) => run(`SELECT * FROM ${quoted(event.target.value)} LIMIT 100`, leniency.current.checked)}>
          <option value="" disabled>Look at a topic…</option>
          ${topics.slice(0, 1000).map(({ name }) => html`<option value=${name}>${name}</option>`)}
        </select>
        <label class="row" title="Reads a value that does not fit its column as NULL, instead of failing"><input ref=${leniency} type="checkbox" />Lenient</label>
        <small>Ctrl Enter runs the statement.</small>
      </div>
    </form>
    ${result?.error && html`<${Failure} error=${result.error} statement=${statement} />`}
    ${result && (!result.error || result.rows.length > 0) && html`<${Result} result=${result} statement=${statement} />`}`;
}
