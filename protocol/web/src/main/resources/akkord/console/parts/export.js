// Downloads the result of an SQL statement.
import { stream } from '../core/api.js';
import { plural } from '../core/format.js';
import { useLifetime } from '../core/hooks.js';
import { download } from '../core/payload.js';
import { html, useState } from '../core/view.js';
import { isNumber } from './plot.js';

const BYTES_MAX = 256 << 20;

/** As PostgreSQL's COPY writes it: NULL is nothing, and the empty text is "". */
const csvField = (text) => (text == null ? '' : /^$|[",\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text);
const csvLine = (texts) => `${texts.map(csvField).join(',')}\r\n`;

/** Numbers keep all their digits. */
function jsonValue(column, text) {
  if (text == null) return 'null';
  if (column.type === 'bool') return String(text.startsWith('t'));
  if (/^jsonb?$/.test(column.type)) return text.replace(/[\r\n]/g, ' ');
  return isNumber(column) && /^-?(0|[1-9]\d*)(\.\d+)?(e[+-]?\d+)?$/i.test(text) ? text : JSON.stringify(text);
}

const FORMATS = {
  CSV: { file: 'result.csv', head: (columns) => csvLine(columns.map(({ name }) => name)), line: (columns, values) => csvLine(values) },
  JSON: {
    file: 'result.jsonl',
    head: () => '',
    line: (columns, values) => `{${columns.map((column, at) => `${JSON.stringify(column.name)}:${jsonValue(column, values[at])}`).join(',')}}\n`,
  },
};

/** Runs the statement again, for the rows beyond those of the page. Gives no file unless it has them all. */
async function wholeResult(request, format, signal, onRows) {
  let [columns, parts, size, received] = [[], [], 0, 0];
  const timeZone = Intl.DateTimeFormat().resolvedOptions().timeZone;
  for await (const answer of stream('Sql/Execute', { ...request, timeZone }, signal)) {
    if (answer.error) throw new Error(answer.error.message);
    if (answer.done) return new Blob([format.head(columns), ...parts]);
    if (answer.columns) [columns, parts] = [answer.columns.columns, []];
    if (!answer.rows) continue;
    parts.push(new Blob([answer.rows.rows.map((row) => format.line(columns, row.values.map((value) => value.text))).join('')]));
    size += parts.at(-1).size;
    if (size > BYTES_MAX) throw new Error('The result has more than 256 MiB. Save it with the command akkord sql.');
    onRows(received += answer.rows.rows.length);
  }
  throw new Error('The node has ended the statement before its result was complete.');
}

export function Export({ statement, result: { columns, rows, isCut, lenient } }) {
  const [{ received, error }, setState] = useState({});
  const signal = useLifetime();
  async function save(format) {
    setState({ received: 0 });
    try {
      download(format.file, isCut
        ? await wholeResult({ statement, lenient }, format, signal, (count) => setState({ received: count }))
        : format.head(columns) + rows.map(({ values }) => format.line(columns, values)).join(''));
      setState({});
    } catch (failure) {
      setState({ error: failure });
    }
  }
  return html`
    ${error && html`<span class="notice bad" role="alert">${error.message}</span>`}
    ${received > 0 && html`<small>${plural(received, 'row')} read…</small>`}
    ${Object.entries(FORMATS).map(([name, format]) => html`
      <button class="small" disabled=${received !== undefined} onClick=${() => save(format)}>Download ${name}</button>`)}`;
}
