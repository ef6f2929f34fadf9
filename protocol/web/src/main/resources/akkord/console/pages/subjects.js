// The subjects of the schema registry, and the dialogs that the page of one subject shares with them.
import { call, stream } from '../core/api.js';
import { count, plural } from '../core/format.js';
import { useListener, usePoll, useTask } from '../core/hooks.js';
import { go, link } from '../core/place.js';
import { html, useState } from '../core/view.js';
import { Badge, Card, Field, Filter, Heading, Icon, matches, Problem } from '../parts/basics.js';
import { Dialog, open } from '../parts/dialog.js';
import { Table } from '../parts/table.js';

export const TYPES = { AVRO: 'Avro', PROTOBUF: 'Protobuf', JSON: 'JSON Schema' };
const LEVELS = ['BACKWARD', 'BACKWARD_TRANSITIVE', 'FORWARD', 'FORWARD_TRANSITIVE', 'FULL', 'FULL_TRANSITIVE', 'NONE'];

export const levelText = (level) => level.toLowerCase().replace('_', ', ');

/** `{rows, error}`: the entries `field` of all pages of a streaming method. They are read again after each change. */
export function useList(method, request, field) {
  const [state, setState] = useState({});
  const [turn, setTurn] = useState(0);
  useListener(window, 'refresh', () => setTurn(turn + 1));
  useTask(async (signal) => {
    try {
      const pages = [];
      for await (const page of stream(method, request, signal)) pages.push(page[field]);
      setState({ rows: pages.flat() });
    } catch (error) {
      if (!signal.aborted) setState({ error });
    }
  }, [method, JSON.stringify(request), turn]);
  return state;
}

export const referenceText = ({ name, subject, version }) => `${name}=${subject}:${version}`;

function referenceOf(line) {
  const [, name, subject, version = -1] = line.trim().match(/^([^=]+)=(.+?)(?::(\d+))?$/) ?? [];
  if (!name) throw new Error(`A reference is written name=subject or name=subject:version, not "${line}".`);
  return { name, subject, version };
}

/** Without a `subject` it asks for one. `from` is the schema to begin with. */
export function Registration({ subject, from }) {
  async function submit(values) {
    const references = values.references.split('\n').filter((line) => line.trim()).map(referenceOf);
    const added = await call('Schemas/Register', {
      subject: subject ?? values.subject,
      schema: { type: values.type, text: values.schema, references },
    });
    go(link('schemas', added.subject, added.version));
    return `The schema is version ${added.version} of ${added.subject}, with id ${added.id}.`;
  }
  return html`
    <${Dialog} title=${subject ? 'New version' : 'Register schema'} action="Register" onSubmit=${submit}>
      <div class="fields">
        ${!subject && html`<${Field} label="Subject"><input name="subject" dir="auto" placeholder="orders-value" required /><//>`}
        <${Field} label="Type">
          <select name="type">
            ${Object.entries(TYPES).map(([type, title]) => html`<option value=${type} selected=${type === from?.type}>${title}</option>`)}
          </select>
        <//>
      </div>
      <${Field} label="Schema"><textarea name="schema" rows="9" spellcheck="false" required defaultValue=${from?.text} /><//>
      <${Field} label="References" hint="name=subject:version, one a line">
        <textarea name="references" rows="2" spellcheck="false" defaultValue=${from?.references.map(referenceText).join('\n')} />
      <//>
    <//>`;
}

/** For a subject, or without one for the whole registry. */
export function Compatibility({ subject = '', own }) {
  async function submit({ level }) {
    const set = { ...(level && { compatibility: level }), ...('normalize' in own && { normalize: own.normalize }) };
    await call('Schemas/UpdateSettings', { subject, set, clearConfig: true });
    return level ? `The level is now ${levelText(level)}.` : 'The level is now inherited.';
  }
  return html`
    <${Dialog} title="Compatibility" action="Save" onSubmit=${submit}>
      <p>
        Backward: a new schema reads records of the latest one. Forward: the latest schema reads records of the new one. Full: both.
        Transitive: with all versions, instead of only the latest.
      </p>
      <${Field} label="Level">
        <select name="level">
          <option value="">${subject ? 'as the registry' : 'the default (backward)'}</option>
          ${LEVELS.map((level) => html`<option value=${level} selected=${level === own.compatibility}>${levelText(level)}</option>`)}
        </select>
      <//>
    <//>`;
}

const COLUMNS = [
  {
    title: 'Subject',
    of: (subject) => subject.name,
    show: (name, { deleted }) => html`
      <a class="title" href=${link('schemas', name)}><bdi>${name}</bdi></a> ${deleted && html`<${Badge}>deleted<//>`}`,
  },
  { title: 'Type', of: (subject) => TYPES[subject.type] },
  { title: 'Versions', number: true, of: (subject) => subject.versions, show: count },
  { title: 'Latest id', number: true, minor: true, of: (subject) => subject.latestId },
  { title: 'Compatibility', minor: true, of: (subject) => levelText(subject.compatibility) },
];

export function Subjects() {
  const [text, setText] = useState('');
  const [withDeleted, setWithDeleted] = useState(false);
  const { rows, error } = useList('Schemas/ListSubjects', withDeleted ? { deleted: 'DELETED_SCHEMAS_INCLUDE' } : {}, 'subjects');
  const settings = usePoll('Schemas/GetSettings', {}, 30000).data;
  const mode = settings?.effective.mode ?? 'READWRITE';
  const note = rows && html`
    <span>${plural(rows.length, 'subject')}</span>${mode !== 'READWRITE' && html`<${Badge} tone="warn">${mode.toLowerCase()}<//>`}`;
  return html`
    <${Heading} title="Schemas" note=${note}>
      ${settings && html`<button onClick=${() => open(html`<${Compatibility} own=${settings.own} />`)}>Compatibility</button>`}
      <button class="primary" onClick=${() => open(html`<${Registration} />`)}><${Icon} name="plus" />Register schema</button>
    <//>
    <${Problem} error=${error} />
    ${!error && html`
      <${Card}>
        <header>
          <${Filter} label="Filter subjects" onText=${setText} />
          <button class="small" aria-pressed=${String(withDeleted)} onClick=${() => setWithDeleted(!withDeleted)}>Deleted too</button>
        </header>
        <${Table} columns=${COLUMNS} rows=${rows?.filter(({ name }) => matches(name, text))}
            empty=${text ? 'No subject matches.' : 'No schema is registered. Serializers register theirs at this address.'} />
      <//>`}`;
}
