import { count } from '../core/format.js';
import { html, useState } from '../core/view.js';
import { Empty } from './basics.js';

const PAGE_ROWS = 100;
const names = new Intl.Collator('en', { numeric: true });

/**
 * Rows that are sorted by a click and shown a hundred at a time; without `rows` they are on their way.
 * A column has a `title`, the value `of(row)` to sort by, and may have `show(value, row)`. One that is a `number` is set to the
 * right, one that is `minor` is left out on a phone. A column of buttons has only a `label` for screen readers, and `show(row)`.
 */
export function Table({ columns, rows, keyOf = columns[0].of, empty }) {
  const [order, setOrder] = useState({ by: -1 });
  const [limit, setLimit] = useState(PAGE_ROWS);
  if (!rows?.length) return html`<${Empty}>${rows ? empty : 'Loading…'}<//>`;

  const style = (column) => `${column.number ? 'number' : ''} ${column.minor ? 'minor' : ''}`;
  const head = (column, at) => (column.label ? html`<th aria-label=${column.label} />` : html`
    <th class=${style(column)} aria-sort=${order.by !== at ? 'none' : order.down ? 'descending' : 'ascending'}>
      <button type="button" onClick=${() => setOrder({ by: at, down: order.by === at ? !order.down : column.number })}>
        ${column.title}
      </button>
    </th>`);
  const cell = (column, row) => (column.label
    ? html`<td class="actions">${column.show(row)}</td>`
    : html`<td class=${style(column)}>${column.show ? column.show(column.of(row), row) : column.of(row)}</td>`);
  return html`
    <div class="scroll">
      <table>
        <thead><tr>${columns.map(head)}</tr></thead>
        <tbody>
          ${sorted(rows, columns[order.by], order.down).slice(0, limit)
            .map((row) => html`<tr key=${keyOf(row)}>${columns.map((column) => cell(column, row))}</tr>`)}
        </tbody>
      </table>
    </div>
    ${rows.length > limit && html`
      <footer>
        ${count(limit)} of ${count(rows.length)}
        <button type="button" onClick=${() => setLimit(limit * 2)}>Show more</button>
      </footer>`}`;
}

function sorted(rows, column, down) {
  if (!column) return rows;
  const compare = column.number ? (a, b) => (a ?? -1) - (b ?? -1) : (a, b) => names.compare(a ?? '', b ?? '');
  return [...rows].sort((a, b) => compare(column.of(a), column.of(b)) * (down ? -1 : 1));
}
