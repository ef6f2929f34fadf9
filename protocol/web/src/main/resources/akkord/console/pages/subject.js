// One subject: its versions, and one version's schema with its differences from another.
import { call } from '../core/api.js';
import { difference, linesOf } from '../core/diff.js';
import { plural } from '../core/format.js';
import { usePoll } from '../core/hooks.js';
import { go, link } from '../core/place.js';
import { html, useMemo } from '../core/view.js';
import { Badge, Card, Heading, Problem } from '../parts/basics.js';
import { Confirmation, Deletion, open } from '../parts/dialog.js';
import { Table } from '../parts/table.js';
import { Compatibility, levelText, referenceText, Registration, TYPES, useList } from './subjects.js';

const SCHEMA_EVERY_MS = 60000;
const TAGS = { same: 'span', added: 'ins', removed: 'del' };

const useVersion = (subject, version) => {
  const { data, error } = usePoll('Schemas/GetVersion', { subject, version, includeDeleted: true }, SCHEMA_EVERY_MS);
  return { found: data?.version === version ? data : undefined, error };
};

/** References are compared as lines of their own, because a new version may change nothing else. */
const comparedLines = ({ schema }) => [...schema.references.map((one) => `// reference ${referenceText(one)}`), ...linesOf(schema)];

function Text({ subject, shown, base }) {
  const other = useVersion(subject, base || shown.version);
  const lines = useMemo(
    () => difference(comparedLines(other.found ?? shown), comparedLines(shown)),
    [shown.id, other.found?.id],
  );
  const changed = (change) => lines.filter((line) => line.change === change).length;
  return html`
    <${Problem} error=${other.error} />
    ${base > 0 && other.found && html`
      <p class="status row">${plural(changed('added'), 'line')} added and ${changed('removed')} removed since version ${base}</p>`}
    <pre class="code diff" tabindex="0">${lines.map(({ change, text }) => html`<${TAGS[change]}>${text}<//>`)}</pre>`;
}

function Version({ subject, shown, versions, base }) {
  const { version, id, schema } = shown;
  const compare = (event) => go(`${link('schemas', subject, version)}?since=${event.target.value}`);
  const choice = html`
    <select aria-label="Compare with" value=${String(base)} onChange=${compare}>
      <option value="0">No comparison</option>
      ${versions.filter((one) => one.version !== version).map((one) => html`<option value=${String(one.version)}>Changes since version ${one.version}</option>`)}
    </select>`;
  return html`
    <${Card} title="Version ${version}" aside=${versions.length > 1 && choice}>
      <p class="status row">
        <${Badge} tone="accent">${TYPES[schema.type]}<//><${Badge}>id ${id}<//>
        ${schema.references.map((one) => html`<a href=${link('schemas', one.subject, one.version)}><bdi>${one.name}</bdi></a>`)}
      </p>
      <${Text} subject=${subject} shown=${shown} base=${base} />
    <//>`;
}

function deleteVersion({ subject, version, deleted: permanent }) {
  const remove = () => call('Schemas/Delete', { subject, version, permanent }).then(() => go(link('schemas', subject)));
  open(html`
    <${Confirmation} title="Delete version ${version}" action="Delete" done="Version ${version} is deleted." onConfirm=${remove}>
      ${permanent
        ? 'This removes the version for good. Unless another version has its schema, records with its id can no longer be decoded.'
        : 'New schemas are no longer compared with this version. Records with its id can still be decoded.'}
    <//>`);
}

function deleteSubject(subject, permanent) {
  const loss = permanent
    ? 'the schemas that no other subject has, so that their records can no longer be decoded'
    : 'all its versions. Their records can still be decoded';
  const remove = () => call('Schemas/Delete', { subject, permanent }).then(() => go(link('schemas')));
  open(html`<${Deletion} noun="subject" name=${subject} loss=${loss} onDelete=${remove} />`);
}

function Versions({ subject, versions, tab, query }) {
  const active = versions.filter((one) => !one.deleted);
  const latest = (active.at(-1) ?? versions.at(-1)).version;
  const version = versions.find((one) => one.version === Number(tab))?.version ?? latest;
  const previous = versions.findLast((one) => one.version < version)?.version ?? 0;
  const { found, error } = useVersion(subject, version);
  const settings = usePoll('Schemas/GetSettings', { subject }, 30000).data;
  const from = found && { ...found.schema, text: linesOf(found.schema).join('\n') };
  const columns = [
    {
      title: 'Version',
      of: (one) => String(one.version),
      show: (number, one) => html`
        <a class="title" href=${link('schemas', subject, number)} aria-current=${one.version === version && 'page'}>Version ${number}</a>
        ${' '}${one.deleted && html`<${Badge}>deleted<//>`}`,
    },
    { title: 'Id', number: true, of: (one) => one.id },
    {
      label: 'Actions',
      show: (one) => html`
        <button class="small danger" aria-label="Delete version ${one.version}" onClick=${() => deleteVersion(one)}>Delete</button>`,
    },
  ];
  const note = html`
    ${active.length ? html`<span>${plural(active.length, 'version')}</span>` : html`<${Badge}>deleted<//>`}
    ${settings && html`<span>compatibility: ${levelText(settings.effective.compatibility)}</span>`}
    ${settings && settings.effective.mode !== 'READWRITE' && html`<${Badge} tone="warn">${settings.effective.mode.toLowerCase()}<//>`}`;
  return html`
    <${Heading} title=${subject} within="Schemas" note=${note}>
      <button class="danger" onClick=${() => deleteSubject(subject, !active.length)}>${active.length ? 'Delete' : 'Delete permanently'}</button>
      ${settings && html`<button onClick=${() => open(html`<${Compatibility} subject=${subject} own=${settings.own} />`)}>Compatibility</button>`}
      <button class="primary" onClick=${() => open(html`<${Registration} subject=${subject} from=${from} />`)}>New version</button>
    <//>
    <${Problem} error=${error} />
    <div class="subject">
      <${Card} title="Versions"><${Table} columns=${columns} rows=${versions.toReversed()} /><//>
      ${found && html`<${Version} subject=${subject} shown=${found} versions=${versions} base=${Number(query.since ?? previous)} />`}
    </div>`;
}

export function Subject({ name, tab, query }) {
  const { rows, error } = useList('Schemas/ListVersions', { subject: name, deleted: 'DELETED_SCHEMAS_INCLUDE' }, 'versions');
  if (!rows?.length) return html`<${Heading} title=${name} within="Schemas" /><${Problem} error=${error} />`;
  return html`<${Versions} subject=${name} versions=${rows} tab=${tab} query=${query} />`;
}
