// Finds the records of a topic and follows it. A record here is a FetchedRecord with its `partition` and an `id`.
import { call, stream } from './api.js';
import { index, sum } from './format.js';
import { ENCODINGS, fromText, headersOf } from './payload.js';
import { addDecoded } from './schemas.js';

/** What a page holds at most, in characters of base64. */
const HELD_MAX = 48 << 20;
/** One look at a topic that is followed takes no more than this, however busy the topic is. */
const LOOK_RECORDS = 100;
const LOOK_BYTES = 512 << 10;

const placed = (partition, record) => ({ ...record, partition, id: `${partition}/${record.offset}` });
const weight = ({ key = '', value = '', headers, decoded = {} }) =>
  key.length + value.length + sum(headers, (one) => one.value?.length) + sum(Object.values(decoded), (part) => part.json?.length);
const millis = (text) => (text ? new Date(text).getTime() : undefined);
const isSelective = (filter) => ['text', 'key', 'header', 'since', 'until', 'offset'].some((name) => filter[name]);

export const isUncommitted = (filter) => filter.isolation === 'uncommitted';

/** What a key in a filter can be besides text. */
export const KEY_ENCODINGS = ['Int32', 'Int64', 'Hex'];

function query(topic, filter) {
  const isPrefix = filter.key?.endsWith('*');
  const encodeKey = KEY_ENCODINGS.includes(filter.keyAs) ? ENCODINGS[filter.keyAs] : fromText;
  return {
    topics: [{ name: topic, partitions: filter.partition ? [filter.partition] : [] }],
    contains: filter.text ? [fromText(filter.text)] : [],
    ignoreCase: Boolean(filter.text) && filter.case === 'ignore',
    uncommitted: isUncommitted(filter),
    decoded: true,
    key: filter.key && !isPrefix ? encodeKey(filter.key) : undefined,
    keyPrefix: isPrefix ? encodeKey(filter.key.slice(0, -1)) : undefined,
    headers: headersOf(filter.header ?? ''),
    sinceMs: millis(filter.since),
    untilMs: millis(filter.until),
    fromOffset: filter.offset,
    newestFirst: filter.order !== 'oldest',
  };
}

/** A warning, if the node could not decode records for the search. */
function searchedAsStored(progress) {
  const reason = progress.find((part) => part.notDecodedReason)?.notDecodedReason;
  return reason ? { message: `Records are searched and shown as they are stored: ${reason}` } : undefined;
}

/** Gives all that has been found so far, again and again, with how far the search is. */
export async function* search(topic, filter, limit, signal) {
  let records = [];
  let undecoded;
  const progress = new Map();
  for await (const answer of stream('Query/Query', { ...query(topic, filter), maxRecords: limit }, signal)) {
    const fresh = answer.records.map((found) => placed(found.partition, found.record));
    undecoded ??= await addDecoded(topic, fresh, signal);
    records = records.concat(fresh);
    for (const part of answer.progress) progress.set(part.partition, part);
    const parts = [...progress.values()];
    const unreadable = sum(parts, (part) => part.unreadableBatches);
    undecoded ??= searchedAsStored(answer.progress);
    yield {
      records,
      searched: sum(parts, (part) => +part.bytesRead + +part.bytesSkipped),
      left: sum(parts, (part) => part.bytesLeft),
      error: parts.find((part) => part.error)?.error ?? (unreadable ? { message: `${unreadable} batches cannot be read.` } : undecoded),
    };
    if (sum(records, weight) > HELD_MAX) throw new Error('These records are too large to show more. Narrow the search.');
  }
}

/** `fresh` before `shown`, each record once, and no more than a page holds. */
export function prepend(fresh, shown, limit) {
  let held = 0;
  const all = [...index([...fresh, ...shown], (record) => record.id).values()];
  return all.slice(0, limit).filter((record, at) => (held += weight(record)) <= HELD_MAX || at === 0);
}

/** Follows a topic by looking at its ends. It stays at the newest records, and counts those that it passes over. */
export class Tail {
  #topic;
  #filter;
  #next = new Map();
  #undecoded;

  constructor(topic, filter) {
    this.#topic = topic;
    this.#filter = filter;
  }

  /** `{records, skipped, error}` since the look before, newest first. The first look only finds the ends. */
  async look(signal) {
    const { topics } = await call('Monitor/MeasureTopics', { topic: this.#topic }, signal);
    const grown = [];
    for (const { partition, logStartOffset, lastStableOffset, highWatermark } of topics[0].partitions) {
      if (this.#filter.partition && +this.#filter.partition !== partition) continue;
      const end = +(isUncommitted(this.#filter) ? highWatermark : lastStableOffset);
      const from = Math.min(end, Math.max(this.#next.get(partition) ?? end, +logStartOffset));
      this.#next.set(partition, from);
      if (from < end) grown.push({ partition, from, end });
    }
    if (!grown.length) return { records: [], skipped: 0 };
    const news = await (isSelective(this.#filter) ? this.#matching(grown, signal) : this.#newest(grown, signal));
    // Each refusal is a line in the audit log.
    if (!this.#undecoded?.isLasting) this.#undecoded = await addDecoded(this.#topic, news.records, signal);
    news.error ??= this.#undecoded;
    news.records.sort((a, b) => b.timestampMs - a.timestampMs || b.offset - a.offset);
    return news;
  }

  async #newest(grown, signal) {
    const all = sum(grown, ({ from, end }) => end - from);
    // At least two, since the last offset may be the marker of a transaction.
    const share = all <= LOOK_RECORDS ? all : Math.max(2, Math.floor(LOOK_RECORDS / grown.length));
    const starts = new Map(grown.map(({ partition, from, end }) => [partition, Math.max(from, end - share)]));
    // Who has waited longest comes first: the answer may be full before the last.
    const partitions = grown
      .sort((a, b) => b.end - b.from - (a.end - a.from))
      .map(({ partition }) => ({ topic: this.#topic, partition, start: { offset: starts.get(partition) } }));
    const news = { records: [], skipped: 0 };
    const request = { partitions, maxBytes: LOOK_BYTES, uncommitted: isUncommitted(this.#filter) };
    for (const read of (await call('Fetch/Fetch', request, signal)).partitions) {
      news.error ??= read.error;
      if (read.error) continue;
      news.records = news.records.concat(read.records.map((record) => placed(read.partition, record)));
      news.skipped += starts.get(read.partition) - this.#next.get(read.partition);
      this.#next.set(read.partition, +read.nextOffset);
    }
    return news;
  }

  /** The node looks through all that is new, so that a rare match is not passed over. */
  async #matching(grown, signal) {
    const news = { records: [], skipped: 0 };
    const searched = [];
    for (const { partition, from, end } of grown) {
      const offset = Math.min(end, Math.max(from, this.#filter.offset ?? 0));
      const filter = { ...this.#filter, partition: `${partition}`, offset };
      let error;
      const request = { ...query(this.#topic, filter), belowOffset: end, maxRecords: LOOK_RECORDS };
      for await (const answer of stream('Query/Query', request, signal)) {
        news.records.push(...answer.records.map((found) => placed(partition, found.record)));
        error ??= answer.progress.find((part) => part.error)?.error;
        news.error ??= searchedAsStored(answer.progress);
      }
      if (error) news.error = error;
      else searched.push([partition, end]);
    }
    for (const [partition, end] of searched) this.#next.set(partition, end);
    return news;
  }
}
